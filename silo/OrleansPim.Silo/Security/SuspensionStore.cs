using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security;

/// <summary>The gateways' list of suspensions: one register for the deployment, which needs nothing of a subscriber's grain.</summary>
/// <remarks>
/// It has the suspended devices, and the suspensions of accounts until their ledgers can take them.
/// Thread-safe. Every method throws <see cref="ReplicationException"/> without a quorum, and may be repeated.
/// </remarks>
internal sealed class SuspensionStore(DocumentPool documents, TimeProvider time)
{
    /// <summary>The most suspensions. Every gateway fetches all of them.</summary>
    public const int MaximumCount = 1_000;

    private readonly SharedDocument<IReadOnlyList<SuspensionEntry>> _document = new(documents, "trust/suspensions", []);

    public Task<IReadOnlyList<SuspensionEntry>> ReadAsync(CancellationToken cancellationToken) => _document.ReadAsync(cancellationToken);

    /// <summary>Suspends a device, or without one the subscriber.</summary>
    /// <returns>The subscriber's suspensions.</returns>
    /// <exception cref="InvalidException">The list is full.</exception>
    public Task<IReadOnlyList<SuspensionEntry>> AddAsync(SubscriberId subscriber, DeviceId? device, string by, CancellationToken cancellationToken)
    {
        var entry = new SuspensionEntry(subscriber.Value, device?.Value, time.GetUtcNow(), by);
        return ChangeAsync(
            subscriber, list => list.Any(Is(subscriber, device)) ? list : list.Count < MaximumCount ? [.. list, entry] : null, cancellationToken);
    }

    /// <summary>Ends exactly that suspension, if it exists.</summary>
    /// <returns>The subscriber's remaining suspensions.</returns>
    public Task<IReadOnlyList<SuspensionEntry>> RemoveAsync(SubscriberId subscriber, DeviceId? device, CancellationToken cancellationToken) =>
        ChangeAsync(subscriber, list => list.FirstOrDefault(Is(subscriber, device)) is { } entry ? [.. list.Except([entry])] : list, cancellationToken);

    /// <summary>Removes one entry, but not a later suspension of the same account.</summary>
    public Task RemoveAsync(SuspensionEntry entry, CancellationToken cancellationToken) =>
        _document.ChangeAsync(list => list.Contains(entry) ? [.. list.Except([entry])] : list, cancellationToken);

    private static Func<SuspensionEntry, bool> Is(SubscriberId subscriber, DeviceId? device) =>
        entry => entry.Subscriber == subscriber.Value && entry.Device == device?.Value;

    private async Task<IReadOnlyList<SuspensionEntry>> ChangeAsync(
        SubscriberId subscriber, Func<IReadOnlyList<SuspensionEntry>, IReadOnlyList<SuspensionEntry>?> change, CancellationToken cancellationToken)
    {
        var list = await _document.ChangeAsync(change, cancellationToken)
            ?? throw new InvalidException(InvalidReason.Limit, $"The gateways' list has room for {MaximumCount} suspensions. End one first.");
        return [.. list.Where(entry => entry.Subscriber == subscriber.Value)];
    }
}
