using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Encryption;

/// <summary>Restarts the conversion (encryption of all blobs with the active key) if a store that is being rebuilt has unconverted data.</summary>
/// <remarks>
/// The store may be an old copy, for which the conversion's results do not hold. Its rebuild cannot convert everything: the store may refuse a write, and
/// blobs that no other region has are not read. The ring records the incarnation, so further attempts and other silos do not restart again. The conversion
/// cannot end before the store votes and is verified; see also <see cref="KeyRingChanges.ReconvertForNewVoters"/>. A photo that the ring keeps
/// restarts nothing, and the restarted conversion reads photos only if the store has plaintext. Thread-safe.
/// </remarks>
internal sealed class ConversionRestart(Region target, ConfigurationRegister configuration, RepairContext context)
{
    private readonly Lock _gate = new();
    private volatile RestartAttempt? _latest;

    /// <summary>Examines an intact blob of the store. If it must be converted, it may be overwritten only after this has succeeded.</summary>
    /// <exception cref="QuorumUnavailableException">The restart failed, or its outcome is unknown.</exception>
    public Task NoteAsync(BlobKey key, Blob blob, StoreIncarnation incarnation, CancellationToken cancellationToken) =>
        StoreBlobs.Contains(key) || !BlobConversion.IsDue(target.Seals.DataKeys.Ring, key, blob)
            ? Task.CompletedTask
            : RestartOnceAsync(incarnation, hasPlaintext: blob.EncryptedWith is null, cancellationToken);

    /// <summary>Repeats a restart that has failed. Some passes skip a blob that fails, so this must succeed before a step is recorded.</summary>
    /// <inheritdoc cref="NoteAsync"/>
    public Task RunIfDueAsync(CancellationToken cancellationToken) =>
        _latest is { } latest ? RestartOnceAsync(latest.Incarnation, latest.HasPlaintext, cancellationToken) : Task.CompletedTask;

    // Concurrent blobs share one attempt.
    private Task RestartOnceAsync(StoreIncarnation incarnation, bool hasPlaintext, CancellationToken cancellationToken)
    {
        lock (_gate)
        {
            var latest = _latest?.Incarnation == incarnation ? _latest : null;
            hasPlaintext |= latest?.HasPlaintext == true;
            if (latest is { Task: { IsFaulted: false, IsCanceled: false } } && latest.HasPlaintext == hasPlaintext)
                return latest.Task;
            var task = RestartAsync(incarnation, hasPlaintext, cancellationToken);
            _latest = new RestartAttempt(incarnation, hasPlaintext, task);
            return task;
        }
    }

    private async Task RestartAsync(StoreIncarnation incarnation, bool hasPlaintext, CancellationToken cancellationToken)
    {
        if (configuration.Known?.KeyRing is { } known && IsRestarted(known, incarnation, hasPlaintext))
            return;
        var attempts = 0;
        try
        {
            await new BoundedRetry(context).RunAsync<ClusterConfiguration>(ChangeAsync, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            // The rebuild would take a CorruptReplicasException for damage of the blob, and skip it.
            throw new QuorumUnavailableException($"The conversion could not be restarted for region {target.Name}. {exception.Message}", exception);
        }

        EncryptionLog.Restarted(context.Logger, target.Name);

        async ValueTask<ClusterConfiguration> ChangeAsync()
        {
            // The configuration may need this store's vote. On that register it needs only its new marker, so the rebuild does not wait for itself.
            if (attempts++ > 0)
                await configuration.LookAsync(cancellationToken);
            return await configuration.ChangeAsync(before => Restart(before, incarnation, hasPlaintext), cancellationToken);
        }
    }

    private static bool IsRestarted(KeyRing ring, StoreIncarnation incarnation, bool hasPlaintext) =>
        ring.RestartedFor.Contains(incarnation.Value) && !(hasPlaintext && ring.SkipsPhotos);

    private static ClusterConfiguration Restart(ClusterConfiguration? before, StoreIncarnation incarnation, bool hasPlaintext) =>
        before?.KeyRing is { Active: not null } ring && !IsRestarted(ring, incarnation, hasPlaintext)
            ? before with { KeyRing = ring.ReconvertingFor(incarnation.Value) with { SkipsPhotos = ring.SkipsPhotos && !hasPlaintext } }
            : before ?? throw new CorruptReplicasException("The configuration is missing.");

    private sealed record RestartAttempt(StoreIncarnation Incarnation, bool HasPlaintext, Task Task);
}
