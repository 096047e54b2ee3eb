using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Allows writes to a bucket only after it has passed the probe of conditional requests. It runs that probe once for all callers.</summary>
/// <remarks>
/// Thread-safe. The probe may take longer than a caller waits, so it continues when a wait is canceled. A probe without a verdict is repeated by the next
/// caller. A refusal lasts until the process restarts: a server that only sometimes accepts two conflicting writes could pass a later probe.
/// </remarks>
internal sealed class S3Admission(S3Probe probe)
{
    private readonly Lock _gate = new();
    private Task<RegionUnavailableException?>? _probing;
    private volatile string? _defect;
    private volatile bool _isAdmitted;
    private volatile bool _deletesConditionally;
    private volatile string? _deletionDefect;

    /// <summary>The warning about a server whose deletions are unsafe or never succeed, or <see langword="null"/>.</summary>
    public string? Warning => _deletionDefect is { } defect
        ? $"Its server {defect} (the probe's step \"delete\"), so nothing is deleted there, and garbage accumulates."
        : null;

    /// <summary>Throws if the probe has refused the store.</summary>
    public void ThrowIfRefused()
    {
        if (_defect is { } defect)
            throw new RegionUnavailableException(RegionFailure.Denied, defect);
    }

    /// <summary>Makes the next write probe again, because the bucket is missing and may be replaced by another.</summary>
    public void Forget() => (_isAdmitted, _deletesConditionally) = (false, false);

    /// <summary>Waits until the store has passed the probe.</summary>
    /// <exception cref="RegionUnavailableException">The store is refused, or could not be probed.</exception>
    public async ValueTask AdmitAsync(CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        ThrowIfRefused();
        if (_isAdmitted)
            return;
        Task<RegionUnavailableException?> probing;
        lock (_gate)
            probing = _probing = _probing is { IsCompleted: false } running ? running : RunAsync();
        if (await probing.WaitAsync(cancellationToken).ConfigureAwait(false) is { } failure)
            throw new RegionUnavailableException(failure.Reason, failure.Message, failure) { RetryAfter = failure.RetryAfter };
        ThrowIfRefused();
    }

    /// <summary>Waits until the store has also shown that it deletes conditionally. A credential may gain the permission to delete at any time.</summary>
    /// <exception cref="RegionUnavailableException">No deletion may be sent.</exception>
    public async ValueTask AdmitDeletionAsync(CancellationToken cancellationToken)
    {
        await AdmitAsync(cancellationToken).ConfigureAwait(false);
        if (!_deletesConditionally && _deletionDefect is null)
            await ProbeDeletionAsync(cancellationToken).ConfigureAwait(false);
        if (Warning is { } warning)
            throw new RegionUnavailableException(RegionFailure.Denied, warning);
    }

    // Returns a failure instead of throwing it, because no caller may be waiting. Each request has a timeout, and fails once the store is disposed.
    private async Task<RegionUnavailableException?> RunAsync()
    {
        // All writers wait for the probe, so it must not run on the scheduler of the grain that starts it.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);

        // Another probe may have finished since the caller checked.
        if (_isAdmitted || _defect is not null)
            return null;
        try
        {
            if (await probe.FindDefectAsync(CancellationToken.None).ConfigureAwait(false) is { } defect)
            {
                _defect = defect;
                return null;
            }

            await TryProbeDeletionAsync().ConfigureAwait(false);
            _isAdmitted = true;
            return null;
        }
        catch (RegionUnavailableException failure)
        {
            return failure;
        }
    }

    private async Task TryProbeDeletionAsync()
    {
        try
        {
            await ProbeDeletionAsync(CancellationToken.None).ConfigureAwait(false);
        }
        catch (RegionUnavailableException failure) when (failure.Reason != RegionFailure.Missing)
        {
            // A silo needs no permission to delete. The first deletion repeats this step, and reports its failure.
        }
    }

    private async Task ProbeDeletionAsync(CancellationToken cancellationToken)
    {
        if (await probe.FindDeletionDefectAsync(cancellationToken).ConfigureAwait(false) is { } defect)
            _deletionDefect = defect;
        else
            _deletesConditionally = true;
    }
}
