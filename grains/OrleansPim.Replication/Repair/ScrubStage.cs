namespace OrleansPim.Replication.Repair;

/// <summary>Specifies the stage of a scrub that an operator requested.</summary>
public enum ScrubStage
{
    /// <summary>No scrub has been requested since the process started.</summary>
    None,

    /// <summary>The scrub starts at the next check.</summary>
    Waiting,

    /// <summary>The stores' listings and records are being compared.</summary>
    Comparing,

    /// <summary>Blob contents are being read in full.</summary>
    Verifying,

    /// <summary>The scrub has finished, and nothing remains missing or damaged.</summary>
    Done,

    /// <summary>The scrub has finished, but some data could not be checked or repaired.</summary>
    Incomplete,
}
