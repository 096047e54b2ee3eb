using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Approvals;

/// <summary>Reports pending approvals and used break-glass tokens on the status page, in <c>pim status</c>, in the log and as metrics.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed partial class ApprovalWatch : IPeriodicJob
{
    private readonly ApprovalStore _approvals;
    private readonly OperatorStore _operators;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private volatile ApprovalNotice? _notice;

    public ApprovalWatch(ApprovalStore approvals, OperatorStore operators, IMeterFactory meters, TimeProvider time, ILogger<ApprovalWatch> logger)
    {
        (_approvals, _operators, _time, _logger) = (approvals, operators, time, logger);
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.orders.unapproved", () => _notice?.Waiting.Count ?? 0, description: "Admin actions waiting for two-person approval.");
        meters.Create(SiloMeter.Name).CreateObservableGauge(
            "pim.operators.spares_open", () => _notice?.OpenSpares.Count ?? 0,
                description: "Break-glass (spare) tokens that have been used and are still valid.");
    }

    /// <summary>The latest state; <see langword="null"/> before the first successful read.</summary>
    public ApprovalNotice? Notice => _notice;

    public TimeSpan Period => TimeSpan.FromSeconds(15);

    public int FailureEvent => 5411;

    /// <inheritdoc/>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (now, operators) = (_time.GetUtcNow(), await _operators.GetAsync(cancellationToken));
        var waiting = operators.HasOwner(now) ? (await _approvals.ListAsync(cancellationToken)).Where(one => one.ApprovedBy is null).ToList() : [];
        var spares = operators.Entries.Where(one => one.OpenedAt is not null && one.IsValid(now)).Select(one => one.Name).ToList();
        var known = _notice?.Waiting.Select(one => one.Id).ToHashSet(StringComparer.Ordinal) ?? [];
        foreach (var spare in spares.Except(_notice?.OpenSpares ?? []))
            LogOpened(spare);
        _notice = new ApprovalNotice(operators.AsksForTwo(now), waiting) { OpenSpares = spares };
        foreach (var request in waiting.Where(one => !known.Contains(one.Id)))
            LogWaits(request.Id, request.By, request.EndsAt);
    }

    [LoggerMessage(5413, LogLevel.Error,
        "The break-glass (spare) token {Name} was used; pim audit list shows for what. Revoke it with pim operator revoke and create a new one.")]
    private partial void LogOpened(string name);

    [LoggerMessage(5410, LogLevel.Warning,
        "Admin action {Id} by {By} is waiting for two-person approval until {EndsAt:u}. Another owner can review it with pim approve.")]
    private partial void LogWaits(string id, string by, DateTimeOffset endsAt);
}

/// <summary>The state of two-person approval, for status reports.</summary>
/// <param name="NeedsTwo">Whether two-person approval is active.</param>
/// <param name="Waiting">The pending requests.</param>
internal sealed record ApprovalNotice(bool NeedsTwo, IReadOnlyList<ApprovalRequest> Waiting)
{
    /// <summary>The break-glass tokens that were used and are still valid.</summary>
    public IReadOnlyList<string> OpenSpares { get; init; } = [];
}
