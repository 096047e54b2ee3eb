using OrleansPim.Contracts.Limits;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Notes every order down before it is done; without a quorum in a file, from which it is taken over later.</summary>
/// <remarks>Thread-safe. It never keeps anybody from an order: repairs are needed just when too few regions answer.</remarks>
internal sealed partial class AuditWriter(AuditLog trail, AccountAuditLog accounts, WaitingOrders waiting, TimeProvider time, ILogger<AuditWriter> logger)
    : IPeriodicJob
{
    /// <summary>How long an order waits for the quorum.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(3);

    /// <summary>How often it is tried to take over what is in the file.</summary>
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(10);

    private readonly KeyedCounter<string> _routine = new(TimeSpan.FromHours(1), capacity: 1_000, time);
    private readonly AsyncLock _routineTurn = new();

    // When the quorum did not answer; null if it did the last time.
    private volatile Failure? _failure;

    public TimeSpan Period => Interval;

    /// <summary>Notes one down.</summary>
    /// <exception cref="OperationCanceledException">Whoever gave it is gone: it is not to be done.</exception>
    public Task AddAsync(AuditRecord order, CancellationToken cancellationToken) => AddAsync(order, WriteAsync, cancellationToken);

    /// <summary>Notes one down unless the same person has ordered the same within the hour.</summary>
    /// <remarks>Nobody goes ahead because of a note that is still on its way, or whose sender went away before it was made.</remarks>
    /// <exception cref="OperationCanceledException">Whoever gave it is gone: it is not to be done.</exception>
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

    /// <summary>Notes one down that counts for others from now on, before it is known whether it may be done: its subscribers are not told.</summary>
    /// <exception cref="ReplicationException">It may be nowhere, so it is not to be done.</exception>
    public Task ClaimAsync(AuditRecord order, CancellationToken cancellationToken) => trail.AddAsync([order], cancellationToken);

    /// <summary>Tells the subscribers of one that was claimed, and is done now.</summary>
    /// <exception cref="OperationCanceledException">Whoever gave it is gone: it is not to be done.</exception>
    public Task TellAsync(AuditRecord order, CancellationToken cancellationToken) => AddAsync(order, accounts.AddAsync, cancellationToken);

    private async Task AddAsync(AuditRecord order, Func<AuditRecord, CancellationToken, Task> write, CancellationToken cancellationToken)
    {
        // Only the first of several orders waits in vain: who repairs something gives many.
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

    /// <summary>Takes over what is in the file.</summary>
    /// <exception cref="ReplicationException">Not now.</exception>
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
