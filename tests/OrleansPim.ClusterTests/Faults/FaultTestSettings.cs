namespace OrleansPim.ClusterTests.Faults;

/// <summary>Whether the fault tests also assert how long a fault affects requests.</summary>
/// <remarks>
/// By default they use patient timeouts and assert only the order of events, so they pass on a busy machine. With <c>PIM_FULL_FAULTS=1</c> they use the
/// product's defaults, let a silo hang for twice its limit, and assert the promised limits. That needs an otherwise idle machine.
/// </remarks>
internal static class FaultTestSettings
{
    /// <summary>Whether the promised limits are asserted.</summary>
    public static bool IsFull { get; } = Environment.GetEnvironmentVariable("PIM_FULL_FAULTS") is "1";

    /// <summary>How many writes are acknowledged before a silo is lost. A measurement first waits until the processes have compiled their code.</summary>
    public static int WarmUp => IsFull ? 2_000 : 60;

    /// <summary>The minimum time that a silo hangs.</summary>
    public static TimeSpan Hang { get; } = TimeSpan.FromSeconds(IsFull ? 20 : 0);

    /// <summary>The minimum time that the load continues after a kill.</summary>
    public static TimeSpan Watch { get; } = TimeSpan.FromSeconds(IsFull ? 15 : 0);

    /// <summary>A slower request counts as failed. The limit is below the delay of a hedged call, so that a lost call counts.</summary>
    public static TimeSpan Slow { get; } = TimeSpan.FromSeconds(2);

    /// <summary>How soon after a kill 99 % of requests must succeed.</summary>
    public static TimeSpan AfterKill { get; } = TimeSpan.FromSeconds(5);

    /// <summary>How soon after the start of a hang 99 % of requests must succeed.</summary>
    public static TimeSpan AfterHang { get; } = TimeSpan.FromSeconds(10);

    /// <summary>Asserts a promised limit, if this run measures them.</summary>
    public static void AssertPromise(TimeSpan measured, TimeSpan limit)
    {
        if (IsFull)
            Assert.InRange(measured, TimeSpan.Zero, limit);
    }
}
