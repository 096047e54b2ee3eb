namespace OrleansPim.Grains.Subscribers;

/// <summary>Records a high-water mark for each ledger outside the regions, to detect that all regions were rolled back.</summary>
/// <remarks>
/// Implementations must be thread-safe, never block on disk I/O and never throw. They may lose a mark, which then proves nothing. A mark was once
/// stored on a quorum, so a ledger that is behind it has lost data. Clients without sync tokens have no other protection against a rollback.
/// </remarks>
public interface ILedgerWitness
{
    /// <summary>Returns the high-water mark of a subscriber's ledger, or <see langword="null"/> if none is recorded.</summary>
    LedgerSighting? Recall(SubscriberId subscriber);

    /// <summary>Records a ledger position that is stored on a quorum of regions.</summary>
    void Note(SubscriberId subscriber, LedgerSighting sighting);

    /// <summary>Records, for loss reports, that a device has seen entries that the ledger no longer has.</summary>
    /// <remarks>The device keeps its copy, but its changes in those entries are missing on the server.</remarks>
    /// <param name="subscriber">The subscriber that owns the device.</param>
    /// <param name="device">The device, or <see langword="null"/> if it is unknown.</param>
    /// <param name="seen">The newest sequence number that the device has seen in an abandoned epoch.</param>
    /// <param name="common">The newest sequence number of that epoch that the ledger still has.</param>
    void NoteAhead(SubscriberId subscriber, DeviceId? device, long seen, long common)
    {
        // Optional: the grain also logs the event.
    }
}

/// <summary>Records no marks. Used by a silo without a disk of its own.</summary>
internal sealed class NoWitness : ILedgerWitness
{
    public LedgerSighting? Recall(SubscriberId subscriber) => null;

    public void Note(SubscriberId subscriber, LedgerSighting sighting)
    {
        // Only the devices' sync tokens and the activation's own marks remain.
    }
}
