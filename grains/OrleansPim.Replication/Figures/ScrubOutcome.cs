namespace OrleansPim.Replication.Figures;

/// <summary>Specifies the result of a scrub for one blob in one store.</summary>
public enum ScrubOutcome
{
    /// <summary>The blob was present, as in the other stores.</summary>
    Present,

    /// <summary>The blob was missing or outdated, and was repaired.</summary>
    Completed,

    /// <summary>The blob was missing or outdated, and could not be repaired.</summary>
    Failed,

    /// <summary>The blob was read in full and matched the hash in its name.</summary>
    Verified,

    /// <summary>The blob was read in full and did not match the hash in its name. It is also counted as completed or failed.</summary>
    Damaged,
}
