using System.Globalization;
using System.IO.Hashing;
using System.Text;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Lists the subscribers whose outboxes may have jobs, in <see cref="Shards"/> registers, so that no scan of all subscribers is needed.</summary>
/// <remarks>
/// <para>
/// Invariant: while a ledger has a job, the index has the ledger's current <em>round</em>. Proof: (1) A writer adds the round before it commits a job, and
/// commits only if the state still has that round. (2) An entry raises the round only if it leaves no job. (3) A round is removed only after a higher one is
/// committed. So a late removal concerns an ended round, and a late addition leaves a surplus entry, which the next sweep removes.
/// </para>
/// <para>A shard has one line for each entry: the round, a space, and the subscriber id. Thread-safe.</para>
/// </remarks>
internal sealed class OutboxIndex(LedgerSettings settings)
{
    /// <summary>The prefix of the shards. Older versions know <c>trust/</c>, so they repair these registers like any other.</summary>
    public const string Prefix = "trust/outbox/";

    /// <summary>The number of shards. It is part of the stored format.</summary>
    public const int Shards = 256;

    /// <summary>The most entries of a shard, so that a write stays short.</summary>
    public const int ShardCapacity = 4_000;

    private const int MaximumAttempts = 8;

    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a write waits for the slowest region, which otherwise needs a repair.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromMilliseconds(250);

    /// <summary>Adds an entry, unless the index has it.</summary>
    /// <exception cref="UnavailableException">The entry may be missing.</exception>
    public Task AddAsync(PendingOutbox entry, CancellationToken cancellationToken) => ChangeAsync(entry.Subscriber, Add(entry), cancellationToken);

    /// <summary>Removes the entries of a subscriber below a committed round.</summary>
    /// <exception cref="UnavailableException">The entries may remain.</exception>
    public Task RemoveBelowAsync(PendingOutbox current, CancellationToken cancellationToken) => ChangeAsync(
        current.Subscriber, entries => entries.RemoveAll(entry => entry.Subscriber == current.Subscriber && entry.Round < current.Round) > 0,
        cancellationToken);

    /// <summary>Reads a shard linearizably, or what remains of it if it has lost its quorum.</summary>
    /// <exception cref="ReplicationException">The shard cannot be read now.</exception>
    public async Task<List<PendingOutbox>> ReadAsync(BlobKey shard, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(new RegisterName(shard));
        try
        {
            return Parse(await register.ReadAsync(cancellationToken));
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return Parse(await AcquireAsync(register, cancellationToken));
        }
    }

    private static Func<List<PendingOutbox>, bool> Add(PendingOutbox entry) => entries =>
    {
        if (entries.Contains(entry))
            return false;
        entries.Add(entries.Count < ShardCapacity ? entry : throw new UnavailableException("Too many invitations wait for delivery. Try again later."));
        return true;
    };

    private static List<PendingOutbox> Parse(RegisterValue? value) => value is null ? [] :
    [
        .. Encoding.UTF8.GetString(value.Payload.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line =>
            line.Split(' ') is [var round, var id] && long.TryParse(round, CultureInfo.InvariantCulture, out var number)
                && SubscriberId.TryParse(id, out var one)
                ? new PendingOutbox(one, number)
                : throw new CorruptReplicasException("A shard of the index of pending outboxes cannot be parsed.")),
    ];

    // The entries are only reminders, so a shard that lost its quorum continues from what remains.
    private static async Task<RegisterValue?> AcquireAsync(QuorumRegister register, CancellationToken cancellationToken)
    {
        try
        {
            return await register.AcquireAsync(cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return await register.AcquireAfterLossAsync(cancellationToken);
        }
    }

    // Both edits are idempotent, so an unknown outcome is retried like a lost race.
    private async Task ChangeAsync(SubscriberId subscriber, Func<List<PendingOutbox>, bool> edit, CancellationToken cancellationToken)
    {
        var shard = XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(subscriber.Value)) % Shards;
        await using var register = settings.NewRegister(new RegisterName(new BlobKey($"{Prefix}{shard:x2}")));
        for (var attempt = 1; ; attempt++)
        {
            try
            {
                var entries = Parse(await AcquireAsync(register, cancellationToken));
                if (!edit(entries))
                    return;
                await register.WriteAsync(Format(entries), settings.Ids.NextId(), cancellationToken);
                await register.FlushAsync(FlushTimeout);
                return;
            }
            catch (ReplicationException exception) when (exception is FencedException or OutcomeUnknownException && attempt < MaximumAttempts)
            {
                await Task.Delay(Backoff * attempt * settings.Ids.NextFraction(), settings.Time, cancellationToken);
            }
            catch (ReplicationException exception)
            {
                throw new UnavailableException($"The index of pending invitations cannot be written. {exception.Message}", exception);
            }
        }

        static byte[] Format(List<PendingOutbox> entries) =>
            Encoding.UTF8.GetBytes(string.Concat(entries.Select(entry => FormattableString.Invariant($"{entry.Round} {entry.Subscriber.Value}\n"))) + "\n");
    }
}

/// <summary>An entry of the <see cref="OutboxIndex"/>.</summary>
internal readonly record struct PendingOutbox(SubscriberId Subscriber, long Round);
