using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Restarts the conversion if a store that is being rebuilt has data in plaintext or under an earlier key.</summary>
/// <remarks>
/// The store may be an old copy, for which the conversion's results do not hold. Its rebuild cannot convert everything: the store may refuse a write, and
/// blobs that no other region has are not read. One instance for each rebuild. Thread-safe.
/// </remarks>
internal sealed class ConversionRestart(Region target, ConfigurationRegister configuration, RepairContext context)
{
    private int _wasNoted;
    private volatile bool _isDue;

    /// <summary>Examines an intact blob of the store. The first one that is not under the active key restarts the conversion.</summary>
    public async Task NoteAsync(Blob blob, CancellationToken cancellationToken)
    {
        if (target.Seals.DataKeys.Ring?.Active is not { } active || blob.EncryptedWith == active.Value || Interlocked.Exchange(ref _wasNoted, 1) == 1)
            return;
        _isDue = true;
        try
        {
            await RunIfDueAsync(cancellationToken);
        }
        catch (ReplicationException exception)
        {
            // The configuration may need this store's vote, so the rebuild goes on, and tries again at its end.
            EncryptionLog.RingNotUpdated(context.Logger, exception.Message);
        }
    }

    /// <summary>Restarts the conversion if that is necessary, and has not succeeded yet.</summary>
    /// <exception cref="ReplicationException">The change failed, or its outcome is unknown.</exception>
    public async Task RunIfDueAsync(CancellationToken cancellationToken)
    {
        if (!_isDue)
            return;
        await new Patience().AskAsync(async _ => await configuration.ChangeAsync(Restart, cancellationToken), context, cancellationToken);
        _isDue = false;
        EncryptionLog.Restarted(context.Logger, target.Name);
    }

    private static ClusterConfiguration Restart(ClusterConfiguration? before) => before?.KeyRing is { Active: not null } ring
        ? before with { KeyRing = ring.Reconverting() }
        : before ?? throw new CorruptReplicasException("The configuration is missing.");
}
