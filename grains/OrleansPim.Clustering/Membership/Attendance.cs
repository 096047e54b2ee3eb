using OrleansPim.Clustering.Membership.Wire;

namespace OrleansPim.Clustering.Membership;

/// <summary>The numbers of active and expected silos in a cluster, and the silos that are missing.</summary>
/// <remarks>
/// The expected number is the peak number of active silos, less those that shut down gracefully: the operator then wants fewer, or starts another.
/// A crashed silo stays expected until another silo replaces it, at the same address or a new one. Does no I/O.
/// </remarks>
/// <param name="Serving">The number of active silos.</param>
/// <param name="Expected">The number of silos that should be active.</param>
/// <param name="Missing">The last membership entries of the crashed or restarting silos. Some missing silos may have no entry.</param>
internal sealed record Attendance(int Serving, int Expected, IReadOnlyList<MembershipEntry> Missing)
{
    /// <summary>Computes the attendance from a membership table.</summary>
    public static Attendance Of(TableMessage table)
    {
        var (serving, expected) = (Count(table), ExpectedIn(table));
        var missing = table.Rows.Where(row => IsStarting(row) || (row.IsMissing && !IsBack(table, row)))
            .OrderByDescending(row => row.IsMissing).ThenByDescending(row => row.AliveAt)
            .Take(Math.Max(0, expected - serving));
        return new Attendance(serving, expected, [.. missing.Select(RowCodec.Read)]);
    }

    /// <summary>How many silos should serve.</summary>
    /// <remarks>An older version changes the table without updating the stored number. The number of active silos is then used instead.</remarks>
    public static int ExpectedIn(TableMessage table) => table.ExpectedAt == table.Change ? table.Expected : Count(table);

    /// <summary>Updates the expected number and the row's flags after a silo's status has changed.</summary>
    /// <param name="table">The table after the change.</param>
    /// <param name="row">The row, as it is now.</param>
    /// <param name="before">The silo's previous status.</param>
    public static void Follow(TableMessage table, RowMessage row, SiloStatus before)
    {
        var now = (SiloStatus)row.Status;
        if (now == SiloStatus.Active && before != SiloStatus.Active && Count(table) > table.Expected)
        {
            (row.IsAdded, table.Expected) = (true, Count(table));
        }
        else if (now != SiloStatus.Active && before == SiloStatus.Active)
        {
            row.IsMissing = now == SiloStatus.Dead && !FindSuccessor(table, row);
            table.Expected -= row.IsMissing ? 0 : 1;
        }
    }

    // After all silos crash, a new one becomes active before they are declared dead. It then counts as the replacement of exactly one of them.
    private static bool FindSuccessor(TableMessage table, RowMessage dead)
    {
        var successor = table.Rows.FirstOrDefault(row => IsServing(row) && row.IsAdded && row.StartedAt > dead.AliveAt);
        successor?.IsAdded = false;
        return successor is not null;
    }

    private static bool IsBack(TableMessage table, RowMessage dead) =>
        table.Rows.Any(row => RowCodec.AddressOf(row.Silo).IsSuccessorOf(RowCodec.AddressOf(dead.Silo)));

    private static int Count(TableMessage table) => table.Rows.Count(IsServing);

    private static bool IsServing(RowMessage row) => row.Status == (int)SiloStatus.Active;

    private static bool IsStarting(RowMessage row) => row.Status is (int)SiloStatus.Created or (int)SiloStatus.Joining;
}
