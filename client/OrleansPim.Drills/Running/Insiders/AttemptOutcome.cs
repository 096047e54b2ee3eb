namespace OrleansPim.Drills.Running.Insiders;

/// <summary>The outcome of an action that an insider attempted.</summary>
internal enum AttemptOutcome
{
    /// <summary>The action succeeded.</summary>
    Done,

    /// <summary>The credential does not permit the action.</summary>
    Denied,

    /// <summary>The action waits for a second person's approval.</summary>
    Waits,
}
