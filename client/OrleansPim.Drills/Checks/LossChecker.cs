namespace OrleansPim.Drills.Checks;

/// <summary>Finds lost writes: acknowledged writes from which a register's final value does not descend.</summary>
internal static class LossChecker
{
    /// <summary>Checks one register.</summary>
    /// <param name="history">All operations on the register.</param>
    /// <param name="version">The final version; 0 for absent.</param>
    /// <param name="value">The write id of the final value.</param>
    /// <returns>The lost writes.</returns>
    public static IReadOnlyList<Operation> FindLost(IEnumerable<Operation> history, long version, Guid value)
    {
        var writes = history.Where(operation => operation.Kind == OperationKind.Write).ToList();
        var lineage = new Lineage();
        foreach (var write in writes)
            lineage.Add(write);
        return [.. writes.Where(write => write.Outcome == OperationOutcome.Done && !lineage.Contains(version, value, write))];
    }
}
