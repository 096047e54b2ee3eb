using System.Diagnostics;

namespace OrleansPim.Replication;

/// <summary>The spans of this assembly. Their tags come from small fixed sets, never from a subscriber.</summary>
/// <remarks>Thread-safe. Without a listener it allocates nothing, because it runs inside every commit.</remarks>
internal static class ReplicationTrace
{
    /// <summary>The source of this assembly.</summary>
    public const string SourceName = "OrleansPim.Replication";

    /// <summary>The maximum number of changes that are linked to one commit's span.</summary>
    private const int MaximumLinks = 32;

    private static readonly ActivitySource Source = new(SourceName);

    /// <summary>Starts a commit's span, as a child of its first traced change and with links to the others.</summary>
    /// <param name="pending">The changes in the commit.</param>
    /// <param name="causeOf">Returns a change's activity, or <see langword="null"/> if it is not traced.</param>
    /// <returns><see langword="null"/> if it is not traced.</returns>
    public static Activity? StartCommit<T>(List<T> pending, Func<T, Activity?> causeOf)
    {
        if (!Source.HasListeners())
            return null;
        var traced = pending.Select(causeOf).OfType<Activity>().Select(cause => cause.Context).Take(MaximumLinks).ToList();
        if (traced.Count == 0)
            return null;
        var others = traced.Skip(1).Select(cause => new ActivityLink(cause));
        return Source.StartActivity("ledger commit", ActivityKind.Internal, traced[0], links: others);
    }

    /// <summary>Starts the span for delivering a value to a replica.</summary>
    /// <param name="region">The target region.</param>
    /// <param name="cause">The write's activity. A lane may deliver the value long after that has ended.</param>
    /// <returns><see langword="null"/> if it is not traced.</returns>
    public static Activity? StartDelivery(string region, Activity? cause)
    {
        if (cause is null || !Source.HasListeners())
            return null;
        var delivery = Source.StartActivity("deliver to region", ActivityKind.Internal, cause.Context);
        return delivery?.SetTag("region", region);
    }
}
