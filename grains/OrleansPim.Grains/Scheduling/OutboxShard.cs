using System.Globalization;
using System.Text;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Scheduling;

/// <summary>Reads and edits one register of the <see cref="OutboxIndex"/>, and keeps its leadership between edits.</summary>
/// <remarks>A shard has one line for each entry: the round, a space, and the subscriber id. One call at a time.</remarks>
internal sealed class OutboxShard(LedgerSettings settings, BlobKey key) : IAsyncDisposable
{
    /// <summary>The most entries, so that a write stays short.</summary>
    public const int Capacity = 4_000;

    private const int MaximumAttempts = 8;

    private static readonly TimeSpan Backoff = TimeSpan.FromMilliseconds(50);

    /// <summary>How long a flush waits for the slowest region, which otherwise needs a repair.</summary>
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromMilliseconds(250);

    private readonly QuorumRegister _register = settings.NewRegister(new RegisterName(key));

    /// <summary>Whether this instance has lost a leadership, which usually means that another process writes the shard too.</summary>
    public bool IsContested => Update.Acquisitions > 1;

    // An edit is idempotent, so an unknown outcome is retried. The entries are only reminders, so a shard that lost its quorum continues from what remains.
    private RegisterUpdate Update => field ??= new(_register, settings.Ids, new(MaximumAttempts) { BeforeRetryAsync = BackOffAsync })
    {
        AcceptsLoss = static failure => failure is CorruptReplicasException { IsTooNew: false },
    };

    /// <summary>The shard that a number selects.</summary>
    public static BlobKey KeyOf(ulong number) => new($"{OutboxIndex.Prefix}{number % OutboxIndex.Shards:x2}");

    /// <summary>Reads the entries linearizably, or what remains of them if the register has lost its quorum.</summary>
    /// <exception cref="ReplicationException">The shard cannot be read now.</exception>
    public async Task<List<PendingOutbox>> ReadAsync(CancellationToken cancellationToken) => Parse((await Update.ReadAsync(cancellationToken)).Value);

    /// <summary>Removes the entries that have ended, and then adds those that are missing. It writes only if that changes anything.</summary>
    /// <returns>The entries that a quorum has now.</returns>
    /// <exception cref="UnavailableException">The change may not have taken effect.</exception>
    public async Task<List<PendingOutbox>> ChangeAsync(
        IReadOnlyCollection<PendingOutbox> added, Predicate<PendingOutbox> hasEnded, CancellationToken cancellationToken)
    {
        try
        {
            return await Update.ChangeAsync(current => Edit(Parse(current.Value)), cancellationToken);
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"The index of pending invitations cannot be written. {exception.Message}", exception);
        }

        (byte[]?, List<PendingOutbox>) Edit(List<PendingOutbox> before)
        {
            List<PendingOutbox> after = [.. before.Where(entry => !hasEnded(entry)).Union(added)];
            if (after.Count > Math.Max(Capacity, before.Count))
                throw new UnavailableException("Too many invitations wait for delivery. Try again later.");
            return (after.SequenceEqual(before) ? null : Format(after), after);
        }
    }

    /// <summary>Waits briefly until all regions have the last write. Call it before the leadership ends.</summary>
    public async Task FlushAsync() => await _register.FlushAsync(FlushTimeout);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _register.DisposeAsync();

    private static byte[] Format(List<PendingOutbox> entries) =>
        Encoding.UTF8.GetBytes(string.Concat(entries.Select(entry => FormattableString.Invariant($"{entry.Round} {entry.Subscriber.Value}\n"))) + "\n");

    private static List<PendingOutbox> Parse(RegisterValue? value) => value is null ? [] :
    [
        .. Encoding.UTF8.GetString(value.Payload.Span).Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line =>
            line.Split(' ') is [var round, var id] && long.TryParse(round, CultureInfo.InvariantCulture, out var number)
                && SubscriberId.TryParse(id, out var one)
                ? new PendingOutbox(one, number)
                : throw new CorruptReplicasException("A shard of the index of pending outboxes cannot be parsed.")),
    ];

    private Task BackOffAsync(int attempt, ReplicationException failure, CancellationToken cancellationToken) =>
        Task.Delay(Backoff * attempt * settings.Ids.NextFraction(), settings.Time, cancellationToken);
}
