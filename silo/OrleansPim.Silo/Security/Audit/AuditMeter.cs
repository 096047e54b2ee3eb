using System.Diagnostics.Metrics;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Counts what operators do to accounts, so that somebody is called when it becomes many.</summary>
/// <remarks>Thread-safe. All counts are shown from the start on: one that begins with its first event hides it from a rate.</remarks>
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

    /// <summary>An order does something to so many accounts.</summary>
    public void AddAccounts(int count) => Interlocked.Add(ref _accounts, count);

    /// <summary>Somebody went beyond the limit.</summary>
    public void AddBeyondLimit() => Interlocked.Increment(ref _beyondLimit);

    /// <summary>The trail is shorter than it was.</summary>
    public void AddCut() => Interlocked.Increment(ref _cuts);
}
