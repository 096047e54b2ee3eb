using System.Net;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Rollouts;

namespace OrleansPim.Tests.Silo.Rollouts;

/// <summary>Goal: the new version hosts only the cohort, and no rollout leaves anybody unserved or overloads a silo.</summary>
public sealed class RolloutPlanTests
{
    public const string Old = "0.5.0+aaa", New = "0.6.0+bbb", Third = "0.7.0+ccc";

    private static readonly string[] Subscribers = [.. Enumerable.Range(0, 2_000).Select(number => $"s{number}")];

    internal static Rollout Running { get; } =
        new(new Guid("5a0e6c1e-0000-4000-8000-000000000054"), RolloutState.Running, "0.6.0", Old, [1, 10, 100], ["listed"], DateTimeOffset.UnixEpoch);

    internal static SiloAddress Address(int number) => SiloAddress.New(new IPEndPoint(IPAddress.Loopback, 1_000 + number), 1 + number);

    [Fact]
    public void New_version_hosts_the_cohort_and_each_step_contains_the_last()
    {
        var (first, second) = (OnNew(Plan(Running, Old, Old, New)), OnNew(Plan(Running with { Step = 1 }, Old, Old, New)));

        Assert.InRange(first.Count, 10, 32);
        Assert.InRange(second.Count, 160, 240);
        Assert.Subset(second, first);
        Assert.Equal([Address(2)], Plan(Running, Old, Old, New).HostsOf("listed"));
        Assert.Equal([Address(0), Address(1)], Plan(Running with { Step = 2 }, Old, Old, New).HostsOf(null).Order());
        Assert.NotEqual(first, OnNew(Plan(Running with { Id = new Guid("11111111-0000-4000-8000-000000000054") }, Old, Old, New)));
    }

    [Theory]
    [InlineData(RolloutState.Stopped)]
    [InlineData(RolloutState.Aborted)]
    public void Whole_cohort_moves_back_after_a_stop(RolloutState state)
    {
        var plan = Plan(Running with { State = state, Step = 2 }, Old, Old, New);

        Assert.All(Subscribers.Append("listed"), id => Assert.True(plan.IsMisplaced(id, Address(2)) && !plan.IsMisplaced(id, Address(0))));
        Assert.Empty(plan.FindProblems());
    }

    [Fact]
    public void Settling_plan_adds_nobody_to_the_new_version_and_takes_nobody_from_it()
    {
        var plan = new RolloutPlan(Running, Silos(Old, Old, New), isSettling: true);

        Assert.Empty(OnNew(plan));
        Assert.False(plan.IsMisplaced("listed", Address(2)) || plan.IsMisplaced("listed", Address(0)));
    }

    [Fact]
    public void Canary_without_old_silos_and_a_third_version_are_named()
    {
        var (alone, third) = (Plan(Running, New, New), Plan(Running, Old, New, Third));

        Assert.False(alone.IsConfining);
        Assert.StartsWith("No silo of the old version runs", Assert.Single(alone.FindProblems()), StringComparison.Ordinal);
        Assert.Contains($"third version run: {Third}", Assert.Single(third.FindProblems()), StringComparison.Ordinal);
        Assert.All(Subscribers, id => Assert.True(third.IsMisplaced(id, Address(2))));
    }

    [Fact]
    public void No_state_step_or_mix_of_versions_leaves_a_subscriber_without_a_silo_or_overloads_one()
    {
        var plans =
            from state in Enum.GetValues<RolloutState>()
            from step in Enumerable.Range(0, 3)
            from old in (int[])[0, 1, 9]
            from added in (int[])[0, 1, 9]
            from third in (int[])[0, 1, 9]
            from isSettling in (bool[])[false, true]
            let silos = Silos([.. Enumerable.Repeat(Old, old), .. Enumerable.Repeat(New, added), .. Enumerable.Repeat(Third, third)])
            select new RolloutPlan(Running with { State = state, Step = step }, silos, isSettling);

        foreach (var plan in plans.Where(plan => plan.IsConfining))
        {
            foreach (var (hosts, count) in Subscribers.CountBy(plan.HostsOf))
                Assert.InRange((double)count / hosts.Count, 0, 1.2 * RolloutPlan.MaximumLoad * Subscribers.Length / plan.Silos.Count);
            Assert.DoesNotContain(Subscribers.Take(100), id => plan.IsMisplaced(id, plan.HostsOf(id).First()));
        }
    }

    [Theory]
    [InlineData("0.6.0", "0.6.0+bbb", true)]
    [InlineData("0.6.0+b", "0.6.0+bbb", true)]
    [InlineData("0.6", "0.6.0+bbb", false)]
    [InlineData("0.6.1", "0.6.10+bbb", false)]
    [InlineData("0.6.0", "0.6.0-rc1+bbb", false)]
    public void Version_names_its_commits_and_nothing_else(string named, string version, bool isNew) =>
        Assert.Equal(isNew, (Running with { Version = named }).IsNew(version));

    [Fact]
    public void Faults_add_up_to_one_command_for_exactly_the_damaged_subscribers()
    {
        var time = new DateTimeOffset(2026, 12, 1, 8, 0, 0, TimeSpan.Zero);
        DamagedSubscriber[] found = [new("bob", New, time, time), new("ann", New, time.AddSeconds(2), time.AddSeconds(2))];

        var stopped = Running.WithFaults(FaultsOf("First.", found[..1])).WithFaults(FaultsOf("Second.", found));

        Assert.Equal((RolloutState.Stopped, "First."), (stopped.State, stopped.Reason));
        Assert.Equal(
            $"pim release revert {New} --since 2026-12-01T08:00:00.000Z --until 2026-12-01T08:00:02.001Z ann bob",
            Assert.Single(stopped.ListRevertCommands()));
        Assert.Same(stopped, stopped.WithFaults(FaultsOf("Third.", found)));
        Assert.Equal(RolloutState.Aborted, (Running with { State = RolloutState.Aborted }).WithFaults(FaultsOf("Late.", found)).State);
        var many = stopped.WithFaults(FaultsOf("", Subscribers.Select(id => found[0] with { Id = id })));
        Assert.Equal((false, true), (stopped.MayRevert("eve", time), many.MayRevert("eve", time)));
        Assert.EndsWith("--all", many.ListRevertCommands()[0], StringComparison.Ordinal);
        Assert.Equal(("pim subscriber resync ann bob", "pim subscriber resync --all"), (stopped.FindResyncCommand(), many.FindResyncCommand()));

        static List<RolloutFault> FaultsOf(string reason, IEnumerable<DamagedSubscriber> all) =>
            [.. all.Select(one => new RolloutFault(reason) { Damage = one })];
    }

    [Fact]
    public void Wrong_read_in_a_random_cohort_needs_a_resync_of_everybody_and_slowness_none()
    {
        Assert.Equal("pim subscriber resync --all", Running.WithFaults([RolloutFault.OfWrongRead("ann")]).FindResyncCommand());
        Assert.Null(Running.WithFaults([new RolloutFault("Slow.")]).FindResyncCommand());
    }

    [Fact]
    public void Counts_keep_the_layout_of_version_0_5_0()
    {
        var all = Enumerable.Range(1, CallCounts.Length).ToArray();
        var counts = CallCounts.Of(all);

        Assert.Equal((512, 256 + 64 + 5), (counts.Values.Length, CallCounts.IndexOf(isCohort: false, CallSignal.Failed, 5)));
        Assert.Equal(all, (counts with { Further = [.. counts.Further!, 7] }).ReadCalls());
        Assert.Equal(all[..512], new CallCounts(counts.Values).ReadCalls().Where(count => count > 0));
    }

    [Theory]
    [InlineData("", new[] { 1.0 })]
    [InlineData("0.6.0; rm", new[] { 1.0 })]
    [InlineData("0.6.0", new double[0])]
    [InlineData("0.6.0", new[] { 10.0, 1 })]
    [InlineData("0.6.0", new[] { 101.0 })]
    [InlineData("0.6.0", new[] { double.NaN })]
    public void Invalid_request_is_refused(string version, double[] steps) =>
        Assert.Throws<InvalidException>(() => RolloutControl.Check(new RolloutRequest(version) { Steps = steps }));

    private static Dictionary<SiloAddress, string> Silos(params string[] versions) =>
        versions.Index().ToDictionary(silo => Address(silo.Index), silo => silo.Item);

    private static RolloutPlan Plan(Rollout rollout, params string[] versions) => new(rollout, Silos(versions), isSettling: false);

    private static HashSet<string> OnNew(RolloutPlan plan) => [.. Subscribers.Where(id => plan.HostsOf(id).Contains(Address(2)))];
}
