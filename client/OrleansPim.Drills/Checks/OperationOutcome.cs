namespace OrleansPim.Drills.Checks;

/// <summary>The outcome of an operation, as reported to the client.</summary>
internal enum OperationOutcome
{
    /// <summary>No response yet, or an unknown outcome: a write may take effect at any time after its invocation.</summary>
    Unknown,

    /// <summary>The operation succeeded.</summary>
    Done,

    /// <summary>The operation did not take effect, and never will.</summary>
    NotDone,
}
