namespace OrleansPim.Drills.Checks;

/// <summary>The kind of a client's operation on a register.</summary>
internal enum OperationKind
{
    /// <summary>A read, or an acquisition, which also returns the value.</summary>
    Read,

    /// <summary>A write on top of the value that its writer knew.</summary>
    Write,
}
