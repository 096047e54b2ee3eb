using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Publishes counters of admin actions, so that alerts can detect unusual activity.</summary>
/// <remarks>Thread-safe. All counters start at zero, because a series that appears with its first event hides that event from a rate query.</remarks>
internal sealed class AuditMeter
{
    private long _accounts;
    private long _beyondLimit;
    private long _cuts;

    public AuditMeter(IMeterFactory meters)
    {
        var meter = meters.Create(SiloMeter.Name);
        meter.CreateObservableCounter("pim.orders.accounts", () => Interlocked.Read(ref _accounts), description: "Accounts affected by admin actions.");
        meter.CreateObservableCounter("pim.orders.beyond_limit", () => Interlocked.Read(ref _beyondLimit),
            description: "Admin actions by operators who had reached the hourly limit on account changes.");
        meter.CreateObservableCounter("pim.orders.cuts", () => Interlocked.Read(ref _cuts),
            description: "Times the audit log was found to be shorter than previously seen.");
    }

    /// <summary>Counts the accounts that an action affects.</summary>
    public void AddAccounts(int count) => Interlocked.Add(ref _accounts, count);

    /// <summary>Counts an action beyond an operator's hourly limit.</summary>
    public void AddBeyondLimit() => Interlocked.Increment(ref _beyondLimit);

    /// <summary>Counts a detected truncation of the audit log.</summary>
    public void AddCut() => Interlocked.Increment(ref _cuts);
}
