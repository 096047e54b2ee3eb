namespace OrleansPim.Drills.Workload;

/// <summary>The response to one workload request, in HTTP terms for every protocol (door).</summary>
/// <param name="Status">The HTTP status; 0 if no answer came.</param>
/// <param name="Tag">The item's entity tag, if the answer gave one.</param>
/// <param name="Card">The body of a read that found something.</param>
/// <param name="SaysWhenToRetry">Whether it had a Retry-After.</param>
internal readonly record struct DoorAnswer(int Status, string? Tag, string? Card, bool SaysWhenToRetry)
{
    /// <summary>No response, so the outcome is unknown.</summary>
    public static DoorAnswer None { get; }

    /// <summary>Whether the request succeeded.</summary>
    public bool IsDone => Status is >= 200 and < 300;

    /// <summary>Whether the outcome of a write is unknown, so that it is retried.</summary>
    public bool IsUnknown => Status is 0 or >= 500;
}
