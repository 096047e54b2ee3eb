using System.Globalization;
using Google.Protobuf;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Reminders.Wire;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Clustering.Reminders;

/// <summary>Keeps the reminders of all grains on a quorum of regions, in 256 registers by the first bits of the grains' hashes.</summary>
/// <remarks>A reminder that cannot be read is never treated as missing: the call fails, and Orleans retries it. Thread-safe.</remarks>
/// <param name="service">The application's service id.</param>
/// <param name="documents">The registers.</param>
internal sealed class QuorumReminderTable(string service, DocumentPool documents) : IReminderTable
{
    /// <summary>The number of registers, each of which holds one share (shard) of the reminders; part of the stored format.</summary>
    public const int Shares = 256;

    private const uint Reader = 1;
    private const int ShareBits = 24;
    private const int AtOnce = 16;

    private static readonly UpdateLoop Loop = UpdateLoop.AtMostOnce(attempts: 20);

    // A silo changes each register one call at a time. A starting application sets all its reminders at once, and those writes would race.
    private readonly SemaphoreSlim[] _turns = [.. Enumerable.Range(0, Shares).Select(_ => new SemaphoreSlim(1, 1))];

    /// <inheritdoc/>
    public async Task<ReminderTableData> ReadRows(GrainId grainId) =>
        new((await ReadAsync(ShareOf(grainId.GetUniformHashCode()))).Rows.Where(row => row.Grain == grainId.ToString()).Select(Read));

    /// <inheritdoc/>
    public async Task<ReminderTableData> ReadRows(uint begin, uint end)
    {
        // The range excludes its beginning and includes its end. It wraps around unless the end is above the beginning.
        var isAround = begin >= end;
        var shares = Enumerable.Range(0, Shares).Where(share => isAround
            ? share >= ShareOf(begin) || share <= ShareOf(end)
            : share >= ShareOf(begin) && share <= ShareOf(end));
        var found = new List<ReminderEntry>();
        foreach (var group in shares.Chunk(AtOnce))
            found.AddRange((await Task.WhenAll(group.Select(ReadAsync))).SelectMany(share => share.Rows).Select(Read));
        return new ReminderTableData(found.Where(entry => entry.GrainId.GetUniformHashCode() is var hash && (isAround ? hash > begin || hash <= end : hash > begin && hash <= end)));
    }

    /// <inheritdoc/>
    public async Task<ReminderEntry?> ReadRow(GrainId grainId, string reminderName) =>
        Find(await ReadAsync(ShareOf(grainId.GetUniformHashCode())), grainId, reminderName) is { } row ? Read(row) : null;

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">The change may or may not be stored; repeat the call.</exception>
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
    /// <exception cref="ReplicationException">The change may or may not be stored; repeat the call.</exception>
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

    private async Task<T> ChangeAsync<T>(int share, Func<ShareMessage, (bool IsChanged, T Result)> change)
    {
        await _turns[share].WaitAsync();
        try
        {
            return await documents.ChangeAsync(NameOf(share), Loop, value => Apply(Parse(share, value)), CancellationToken.None);
        }
        finally
        {
            _turns[share].Release();
        }

        (byte[]?, T) Apply(ShareMessage message)
        {
            message.Change++;
            message.MinimumReader = Reader;
            var (isChanged, result) = change(message);
            return (isChanged ? message.ToByteArray() : null, result);
        }
    }

    private async Task<ShareMessage> ReadAsync(int share) => Parse(share, await documents.ReadAsync(NameOf(share), CancellationToken.None));

    private ShareMessage Parse(int share, RegisterValue? value)
    {
        if (value is null)
            return new ShareMessage();
        try
        {
            var message = ShareMessage.Parser.ParseFrom(value.Payload.Span);
            return message.MinimumReader <= Reader
                ? message
                : throw new CorruptReplicasException($"Register {NameOf(share)} was written by a newer version. Upgrade to read it.") { IsTooNew = true };
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"Register {NameOf(share)} does not contain valid reminder data.", exception);
        }
    }

    private RegisterName NameOf(int share) => new(new BlobKey($"reminders/{KeyText.Of(service)}/{share.ToString("x2", CultureInfo.InvariantCulture)}"));
}
