using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Silo.Subscribers.Names;

/// <summary>Reads name records, and says whether they reflect all accounts. The first lookup after an upgrade or a recovery starts their rebuild.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class NameDirectory(
    LedgerSettings settings, NameRebuild rebuild, TimeProvider time, IHostApplicationLifetime lifetime, ILogger<NameDirectory> logger)
{
    /// <summary>How long after its start lookups wait for a rebuild. A small deployment needs no longer, and a large one must not delay every lookup.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>The least time between the starts of two rebuilds for one recovery. Anonymous requests reach this class.</summary>
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    private readonly NameRecords _records = new(settings);
    private readonly Lock _gate = new();
    private Attempt? _last;
    private Guid? _rebuiltFor;

    /// <inheritdoc cref="INameDirectoryGrain.FindAsync"/>
    public async Task<NameCandidates> FindAsync(AccountName name, CancellationToken cancellationToken)
    {
        // Before the upgrade is finalized, no account has a number of its own, and version 0.6.0 may confirm an address without a record.
        if (!settings.Regions.Allows(Features.NameRecords))
            return new NameCandidates([], IsComplete: name.IsNumber);
        var recoveries = settings.Regions.Recoveries;
        var needsNoRebuild = name.IsNumber && recoveries.Latest is null;
        var isComplete = needsNoRebuild || await IsRebuiltAsync(recoveries, cancellationToken);
        try
        {
            var record = await _records.ReadAsync(name, cancellationToken);
            return new NameCandidates(record.Accounts, isComplete) { Progress = rebuild.DescribeProgress() };
        }
        catch (ReplicationException exception)
        {
            throw new UnavailableException($"The record of a name cannot be read now. {exception.Message}", exception);
        }
    }

    private async Task<bool> IsRebuiltAsync(Recoveries recoveries, CancellationToken cancellationToken)
    {
        // The ledgers may still gain entries from the vault.
        if (recoveries.Holding is not null || recoveries.Restore is { Cause: RecoveryCause.Restored })
            return false;
        var attempt = StartIfDue(recoveries.Latest?.Id ?? Guid.Empty);
        var left = Patience - time.GetElapsedTime(attempt.StartedAt);
        try
        {
            return await attempt.Succeeds.WaitAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, time, cancellationToken);
        }
        catch (TimeoutException)
        {
            return false;
        }
    }

    private Attempt StartIfDue(Guid recovery)
    {
        lock (_gate)
        {
            if (_last is { } last && last.Recovery == recovery)
            {
                var hasFailed = last.Succeeds.IsCompleted && _rebuiltFor != recovery;
                if (!hasFailed || time.GetElapsedTime(last.StartedAt) < RetryInterval)
                    return last;
            }

            return _last = new Attempt(recovery, time.GetTimestamp(), TryRebuildAsync(recovery));
        }
    }

    private async Task<bool> TryRebuildAsync(Guid recovery)
    {
        // The work leaves the grain's scheduler, so that the grain answers meanwhile.
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        try
        {
            await rebuild.RunAsync(recovery, lifetime.ApplicationStopping);
            lock (_gate)
                _rebuiltFor = recovery;
            return true;
        }
        catch (OperationCanceledException) when (lifetime.ApplicationStopping.IsCancellationRequested)
        {
            return false;
        }
        catch (Exception exception) when (exception is ReplicationException or UnavailableException)
        {
            LogInterrupted(exception.Message);
            return false;
        }
    }

    [LoggerMessage(11111, LogLevel.Warning, "The rebuild of the name records is not finished. A later lookup continues it: {Reason}")]
    private partial void LogInterrupted(string reason);

    private sealed record Attempt(Guid Recovery, long StartedAt, Task<bool> Succeeds);
}

/// <summary>Gives all gateways and silos of a cluster the <see cref="NameDirectory"/> of one silo, so that only one rebuilds the records.</summary>
internal sealed class NameDirectoryGrain(NameDirectory directory) : Grain, INameDirectoryGrain
{
    /// <inheritdoc/>
    public Task<NameCandidates> FindAsync(AccountName name, CancellationToken cancellationToken) => directory.FindAsync(name, cancellationToken);
}
