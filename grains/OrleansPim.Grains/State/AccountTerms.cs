using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>Reads and writes the suspension and the plan of an account. Pure.</summary>
/// <remarks>They are in the account record. So the head's summary and the vault have them, and no undo or point-in-time restore changes them.</remarks>
internal static class AccountTerms
{
    public static bool IsSuspended(this SubscriberState state) => state.Stored.Terms?.Suspension is not null;

    /// <summary>The plan's quota in bytes, or else the caller's default.</summary>
    public static long? QuotaOr(this SubscriberState state, long? fallback) => state.Stored.Terms is { Quota: > 0 and var quota } ? quota : fallback;

    /// <summary>The highest of a default quota and all quotas that the account ever had, in bytes.</summary>
    public static long HighestQuotaOr(this SubscriberState state, long fallback) => Math.Max(fallback, state.Stored.Terms?.HighestQuota ?? 0);

    public static AccountSuspension? FindSuspension(this SubscriberState state) =>
        state.Stored.Terms?.Suspension is { } stored ? new AccountSuspension(StateViews.ToTime(stored.SinceUnixMs), stored.By, stored.IsByProgram) : null;

    public static AccountPlan? FindPlan(this SubscriberState state) => state.Stored.Terms is { } terms and not { Plan: "", Quota: 0, LargestFile: 0 }
        ? new AccountPlan
        {
            Name = terms.Plan.Length > 0 ? terms.Plan : null,
            Quota = terms.Quota > 0 ? terms.Quota : null,
            LargestFile = terms.LargestFile > 0 ? terms.LargestFile : null,
        }
        : null;

    /// <summary>A copy of the terms with another plan.</summary>
    public static StoredTerms With(this StoredTerms terms, AccountPlan plan) => new(terms)
    {
        Plan = plan.Name ?? string.Empty,
        Quota = plan.Quota ?? 0,
        LargestFile = plan.LargestFile ?? 0,
        HighestQuota = Math.Max(terms.HighestQuota, plan.Quota ?? 0),
    };
}
