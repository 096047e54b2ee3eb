using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.History;

/// <summary>Finds a device that was revoked, with the hash of its password, in the history.</summary>
internal static class RevokedDevice
{
    /// <summary>Returns the device's record from just before its latest revocation.</summary>
    /// <returns><see langword="null"/> if the retained history has no revocation of that label.</returns>
    /// <exception cref="InvalidException"><see cref="InvalidReason.HistoryLost"/>: a needed part of the history is lost.</exception>
    public static Task<StoredDevice?> FindAsync(Ledger<SubscriberState> ledger, DeviceId device, CancellationToken cancellationToken) =>
        HistoryGap.ExplainAsync(ledger, () => ReadAsync(ledger, device, cancellationToken), cancellationToken);

    private static async Task<StoredDevice?> ReadAsync(Ledger<SubscriberState> ledger, DeviceId device, CancellationToken cancellationToken)
    {
        var revoked = await ledger.AggregateAsync(0, DateTimeOffset.MinValue, 0L, (last, entry) => Revokes(entry) ? entry.Sequence : last, cancellationToken);
        return revoked == 0 ? null : (await ledger.ReplayAsync(revoked - 1, cancellationToken)).Devices.GetValueOrDefault(device.Value);

        bool Revokes(Entry entry) => EntryContent.Parser.ParseFrom(entry.Content).Mutations.Any(mutation => mutation.DeviceRevoked?.Id == device.Value);
    }
}
