using System.Globalization;
using Google.Protobuf;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Reminders.Wire;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Reminders;

/// <summary>Keeps the reminders of all grains on a quorum of regions, in 256 registers by the first bits of the grains' hashes.</summary>
/// <remarks>A reminder that cannot be read is never a missing one: then every call fails, and Orleans asks again. Thread-safe.</remarks>
/// <param name="service">The application's service id.</param>
/// <param name="documents">The registers.</param>
internal sealed class QuorumReminderTable(string service, DocumentPool documents) : IReminderTable
{
    /// <summary>How many registers there are; part of the stored format.</summary>
    public const int Shares = 256;

    private const uint Reader = 1;
    private const int ShareBits = 24;
    private const int AtOnce = 16;
    private const int MaximumRaces = 20;

    // Changes of one silo follow one another: an application that starts sets all its reminders at once, and they would only overtake each other.
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, Shares).Select(_ => new SemaphoreSlim(1, 1))];

    /// <inheritdoc/>
    public async Task<ReminderTableData> ReadRows(GrainId grainId) =>
        new((await ReadAsync(ShareOf(grainId.GetUniformHashCode()))).Message.Rows.Where(row => row.Grain == grainId.ToString()).Select(Read));

    /// <inheritdoc/>
    public async Task<ReminderTableData> ReadRows(uint begin, uint end)
    {
        // Above the beginning up to the end; where the end is not above it, all around.
        var isAround = begin >= end;
        var shares = Enumerable.Range(0, Shares).Where(share => isAround
            ? share >= ShareOf(begin) || share <= ShareOf(end)
            : share >= ShareOf(begin) && share <= ShareOf(end));
        var found = new List<ReminderEntry>();
        foreach (var group in shares.Chunk(AtOnce))
            found.AddRange((await Task.WhenAll(group.Select(ReadAsync))).SelectMany(share => share.Message.Rows).Select(Read));
        return new ReminderTableData(found.Where(entry => entry.GrainId.GetUniformHashCode() is var hash && (isAround ? hash > begin || hash <= end : hash > begin && hash <= end)));
    }

    /// <inheritdoc/>
    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        Find((await ReadAsync(ShareOf(grainId.GetUniformHashCode()))).Message, grainId, reminderName) is { } row ? Read(row) : null;

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">May or may not be done; the same may be tried again.</exception>
    public Task<string?> UpsertRow(ReminderEntry entry) => ChangeAsync(ShareOf(entry.GrainId.GetUniformHashCode()), share =>
    {
        if (Find(share, entry.GrainId, entry.ReminderName) is { } before)
            share.Rows.Remove(before);
        share.Rows.Add(new ReminderMessage
        {
            Grain = entry.GrainId.ToString(),
            Name = entry.ReminderName,
            StartAt = (entry.StartAt.Kind == DateTimeKind.Local ? entry.StartAt.ToUniversalTime() : entry.StartAt).Ticks,
            Period = entry.Period.Ticks,
            Change = share.Change,
        });
        return (true, (string?)TagOf(share.Change));
    });

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">May or may not be done; the same may be tried again.</exception>
    public Task<bool> RemoveRow(GrainId grainId, string reminderName, string eTag) => ChangeAsync(ShareOf(grainId.GetUniformHashCode()), share =>
    {
        var isThere = Find(share, grainId, reminderName) is { } row && TagOf(row.Change) == eTag && share.Rows.Remove(row);
        return (isThere, isThere);
    });

    /// <inheritdoc/>
    public async Task TestOnlyClearTable()
    {
        foreach (var share in Enumerable.Range(0, Shares))
        {
            await ChangeAsync(share, message =>
            {
                var had = message.Rows.Count > 0;
                message.Rows.Clear();
                return (had, had);
            });
        }
    }

    private static int ShareOf(uint hash) => (int)(hash >> ShareBits);

    private static string TagOf(long change) => change.ToString(CultureInfo.InvariantCulture);

    private static ReminderMessage? Find(ShareMessage share, GrainId grainId, string name) =>
        share.Rows.FirstOrDefault(row => row.Name == name && row.Grain == grainId.ToString());

    private static ReminderEntry Read(ReminderMessage row) => new()
    {
        GrainId = GrainId.TryParse(row.Grain, out var grain) ? grain : throw new CorruptReplicasException(
            $"A reminder has the invalid grain id '{row.Grain}'."),
        ReminderName = row.Name,
        StartAt = new DateTime(row.StartAt, DateTimeKind.Utc),
        Period = new TimeSpan(row.Period),
        ETag = TagOf(row.Change),
    };

    /// <summary>Changes one register, again from what is there now if somebody else was faster.</summary>
    private async Task<T> ChangeAsync<T>(int share, Func<ShareMessage, (bool IsChanged, T Result)> change)
    {
        await _turns[share].WaitAsync();
        try
        {
            return await ChangeInTurnAsync(share, change);
        }
        finally
        {
            _turns[share].Release();
        }
    }

    private async Task<T> ChangeInTurnAsync<T>(int share, Func<ShareMessage, (bool IsChanged, T Result)> change)
    {
        for (var race = 0; race < MaximumRaces; race++)
        {
            var (version, message) = await ReadAsync(share);
            message.Change++;
            message.MinimumReader = Reader;
            var (isChanged, result) = change(message);
            if (!isChanged || (await documents.TryWriteAsync(NameOf(share), version, message.ToByteArray(), CancellationToken.None)).IsDone)
                return result;
        }

        throw new QuorumUnavailableException($"Register {NameOf(share)}: the write lost to concurrent writers {MaximumRaces} times.");
    }

    private async Task<(long Version, ShareMessage Message)> ReadAsync(int share)
    {
        if (await documents.ReadAsync(NameOf(share), CancellationToken.None) is not { } value)
            return (0, new ShareMessage());
        try
        {
            var message = ShareMessage.Parser.ParseFrom(value.Payload.Span);
            return message.MinimumReader <= Reader
                ? (value.Version, message)
                : throw new CorruptReplicasException($"Register {NameOf(share)} was written by a newer version. Upgrade to read it.") { IsTooNew = true };
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"Register {NameOf(share)} does not contain valid reminder data.", exception);
        }
    }

    private RegisterName NameOf(int share) => new(new BlobKey($"reminders/{KeyText.Of(service)}/{share.ToString("x2", CultureInfo.InvariantCulture)}"));
}
