using OrleansPim.Contracts.Limits;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Logs each admin action before it runs. Without a quorum, the entry is queued in a local file and appended to the audit log later.</summary>
/// <remarks>Thread-safe. Except in ClaimAsync, a missing quorum blocks no action, because repairs are needed just when too few regions respond.</remarks>
internal sealed partial class AuditWriter(AuditLog trail, AccountAuditLog accounts, WaitingOrders waiting, TimeProvider time, ILogger<AuditWriter> logger)
    : IPeriodicJob
{
    /// <summary>How long an action waits for the quorum before its entry is queued.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>The time between attempts to append the queued entries.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly KeyedCounter<string> _routine = new(TimeSpan.FromHours(1), capacity: 1_000, time);
    private readonly AsyncLock _routineTurn = new();

    // The failure of the last write to the quorum; null if that write succeeded.
    private volatile Failure? _failure;

    public TimeSpan Period => Interval;

    /// <summary>Logs an action.</summary>
    /// <exception cref="OperationCanceledException">The request was canceled, and the action must not run.</exception>
    public Task AddAsync(AuditRecord order, CancellationToken cancellationToken) => AddAsync(order, WriteAsync, cancellationToken);

    /// <summary>Logs an action, unless this process has logged the same one for the same caller within the hour.</summary>
    /// <remarks>Calls run one at a time, so no action relies on an entry whose write is unfinished or was canceled.</remarks>
    /// <exception cref="OperationCanceledException">The request was canceled, and the action must not run.</exception>
    public async Task AddRoutineAsync(AuditRecord order, CancellationToken cancellationToken)
    {
        var what = $"{order.By} {order.What}";
        await _routineTurn.TakeAsync(cancellationToken);
        try
        {
            if (_routine.TryTake(what, 1))
                await AddAsync(order, cancellationToken);
        }
        catch
        {
            _routine.Reset(what);
            throw;
        }
        finally
        {
            _routineTurn.Release();
        }
    }

    /// <summary>Logs an action before it is allowed, so that concurrent actions count it towards the rate limit. Subscribers do not see it yet.</summary>
    /// <exception cref="ReplicationException">The entry may not be stored, so the action must not run.</exception>
    public Task ClaimAsync(AuditRecord order, CancellationToken cancellationToken) => trail.AddAsync([order], cancellationToken);

    /// <summary>Adds a claimed action that is about to run to the logs that its subscribers see.</summary>
    /// <exception cref="OperationCanceledException">The request was canceled, and the action must not run.</exception>
    public Task TellAsync(AuditRecord order, CancellationToken cancellationToken) => AddAsync(order, accounts.AddAsync, cancellationToken);

    private async Task AddAsync(AuditRecord order, Func<AuditRecord, CancellationToken, Task> write, CancellationToken cancellationToken)
    {
        // After a recent failure, entries are queued at once. A repair takes many actions, and each would otherwise wait for the timeout.
        if (_failure is { } failure && time.GetElapsedTime(failure.At) < Interval)
        {
            Keep(order, failure.Reason);
            return;
        }

        var reason = await TryAsync(stop => write(order, stop), cancellationToken);
        _failure = reason is null ? null : new Failure(reason, time.GetTimestamp());
        if (reason is not null)
            Keep(order, reason);
    }

    /// <summary>Appends the queued entries to the audit log, and removes them from the file.</summary>
    /// <exception cref="ReplicationException">The log cannot be written now. The entries stay queued.</exception>
    public async Task TakeOverAsync(CancellationToken cancellationToken)
    {
        var orders = waiting.Read();
        foreach (var order in orders)
            await WriteAsync(order with { IsLate = true }, cancellationToken);
        if (orders.Count > 0)
            waiting.Remove(orders);
    }

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await TakeOverAsync(cancellationToken);
        }
        catch (ReplicationException exception)
        {
            LogWaiting(exception.Message);
            throw;
        }
    }

    private async Task WriteAsync(AuditRecord order, CancellationToken cancellationToken)
    {
        await trail.AddAsync([order], cancellationToken);
        if (order.IsTold)
            await accounts.AddAsync(order, cancellationToken);
    }

    private async Task<string?> TryAsync(Func<CancellationToken, Task> write, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(Patience, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            await write(stop.Token);
            return null;
        }
        catch (ReplicationException exception)
        {
            return exception.Message;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return $"The regions did not accept the audit entry within {Patience.TotalSeconds:0} s.";
        }
    }

    private void Keep(AuditRecord order, string reason)
    {
        try
        {
            waiting.Add(order);
            LogKept(reason);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            LogOnly(order.By, order.What, order.Id, exception.Message);
        }
    }

    private sealed record Failure(string Reason, long At);

    [LoggerMessage(5404, LogLevel.Warning, "An audit entry is stored only in this process's data folder until a quorum is available: {Reason}")]
    private partial void LogKept(string reason);

    [LoggerMessage(5405, LogLevel.Error,
        "{By} requested: {What} (admin action {Id}). Keep this line: it is the only record, because neither a quorum nor the data folder accepted the audit "
        + "entry. {Reason}")]
    private partial void LogOnly(string by, string what, Guid id, string reason);

    [LoggerMessage(5406, LogLevel.Warning, "Audit entries in the data folder are still waiting to be written to a quorum: {Reason}")]
    private partial void LogWaiting(string reason);
}
