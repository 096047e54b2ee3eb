namespace OrleansPim.Contracts.Subscribers;

/// <summary>Gives the reads that prepare a change, such as its password check, the priority of that change.</summary>
/// <remarks>The purpose is sent in the request context, so a silo before 0.5.0 ignores it. It grants no rights. Thread-safe.</remarks>
public static class CallPurposes
{
    private const string Key = "pim.purpose";

    /// <summary>Gets the purpose of the current flow; <see cref="CallPurpose.Read"/> if none was announced.</summary>
    public static CallPurpose Announced => RequestContext.Get(Key) is int value ? (CallPurpose)value : CallPurpose.Read;

    /// <summary>Raises the purpose of all later calls of the calling <see langword="async"/> method, until that method returns.</summary>
    public static void Announce(CallPurpose purpose)
    {
        if (purpose > Announced)
            RequestContext.Set(Key, (int)purpose);
    }
}
