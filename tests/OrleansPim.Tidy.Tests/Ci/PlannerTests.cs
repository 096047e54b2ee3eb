using System.Text.Json;
using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Planning;
using OrleansPim.Ci.Results;

namespace OrleansPim.Tests.Tidy.Ci;

/// <summary>Goal: the full run has every test once, and the gate the promises and a rotating slice. Method: plan runs of an invented listing.</summary>
public sealed class PlannerTests
{
    private const string Assembly = "bin/OrleansPim.Node.Tests.dll";

    private static readonly string[] Light = ["Node.Tests A.One", "Node.Tests A.Two", "Node.Tests B.Kill", "Node.Tests C.New", "Node.Tests D.Failover"];

    private static readonly IReadOnlyList<TestClass> Classes = TestCatalog.Parse(Assembly, JsonSerializer.Serialize(new[]
    {
        Test("A.One", "Slow"), Test("A.Two", "Slow"), Test("B.Kill", "Slow", "Promise"), Test("B.Kill", "Slow"), Test("C.New", "Slow"),
        Test("D.Failover", "Slow", "Timed", "Heavy"), Test("D.Failover", "Slow"), Test("E.Cluster", "Slow", "Heavy"), Test("F.Huge", "Slow"),
    }));

    private static readonly RecordedTimes Times = RecordedTimes.Parse(
    [
        "125\t90\tNode.Tests A.One", "20\t100\tNode.Tests A.Two", "60\t60\tNode.Tests B.Kill", "5\t5\tNode.Tests D.Failover",
        "10\t10\tNode.Tests E.Cluster", "400\t100\tNode.Tests F.Huge",
    ]);

    [Fact]
    public void Full_run_has_each_class_once_and_keeps_heavy_and_timed_classes_apart()
    {
        var plan = PlannerAt(commitCount: 1).Full();

        Assert.Equal(["dotnet test"], NamesOf(plan.Stages[0]));
        Assert.Equal([.. Light, "Node.Tests F.Huge"], NamesOf(plan.Stages[2]).Order(StringComparer.Ordinal));
        Assert.Equal(["Node.Tests E.Cluster"], NamesOf(plan.Stages[1]));
        Assert.Equal(1, plan.Stages[1].Width);
        Assert.Equal(["Node.Tests D.Failover (timed)"], NamesOf(plan.Timed));
        Assert.Distinct(plan.ResultNames);
    }

    [Fact]
    public void Class_is_a_background_job_only_if_all_its_tests_say_so_and_it_is_neither_heavy_nor_timed()
    {
        object[] tests =
        [
            Test("A.Computes", "Slow", "Background"), Test("B.Mixed", "Slow", "Background"), Test("B.Mixed", "Slow"),
            Test("C.Cluster", "Slow", "Heavy", "Background"), Test("D.Failover", "Slow", "Timed", "Background"),
        ];
        var classes = TestCatalog.Parse(Assembly, JsonSerializer.Serialize(tests));

        var plan = new Planner(CheckoutAt(commitCount: 1), classes, Times).Full();

        Assert.Equal(["Node.Tests A.Computes"], plan.Background.Jobs.OfType<ClassBatch>().SelectMany(job => job.ResultNames));
        Assert.Equal(["Node.Tests B.Mixed"], NamesOf(plan.Stages[2]));
        Assert.Distinct(plan.ResultNames);
    }

    [Fact]
    public void Only_timed_tests_assert_times_and_they_run_nowhere_else()
    {
        var plan = PlannerAt(commitCount: 1).Full();

        Assert.Equal("1", Assert.Single(plan.Timed.Jobs).Variables["PIM_FULL_FAULTS"]);
        Assert.All(plan.Stages.Skip(1).SelectMany(stage => stage.Jobs), job =>
        {
            Assert.DoesNotContain("PIM_FULL_FAULTS", job.Variables);
            Assert.Contains("-trait Category=Slow -trait- Category=Timed", string.Join(' ', job.Command), StringComparison.Ordinal);
        });
    }

    [Fact]
    public void Longest_batch_starts_first_and_a_namespace_stays_in_one_process()
    {
        var jobs = PlannerAt(commitCount: 1).Full().Stages[2].Jobs;

        Assert.Equal(2, jobs.Count);
        Assert.Contains("Node.Tests F.Huge", jobs[0].ResultNames);
        Assert.Equal(["Node.Tests A.One", "Node.Tests A.Two"], jobs[1].ResultNames);
    }

    [Theory, InlineData(10, 0.5), InlineData(50, 1)]
    public void Light_batch_that_mostly_waits_counts_half_but_heavy_and_timed_ones_still_run_alone(int cpuSeconds, double weight)
    {
        var classes = Classes.Append(new TestClass("bin/OrleansPim.Vault.Tests.dll", "G.Light", Selection.Timed, IsHeavy: false)).ToList();
        var times = RecordedTimes.Parse(classes.Select(one => $"100\t{cpuSeconds}\t{one.Name}"));

        var plan = new Planner(CheckoutAt(commitCount: 1), classes, times).Full();

        Assert.All(plan.Stages[2].Jobs, job => Assert.Equal(weight, job.Weight));
        Assert.Equal([1, 1, 1], plan.Stages[1].Jobs.Concat(plan.Timed.Jobs).Select(job => job.Weight));
    }

    [Fact]
    public void Every_gate_has_the_promises_and_successive_gates_run_every_light_class_within_the_budget()
    {
        var gates = Enumerable.Range(7, 3).Select(count => PlannerAt(count).Gate()).ToList();
        var slices = gates.ConvertAll(gate => gate.ResultNames.Where(name => Times.Find(name) is not null || Light.Contains(name)).ToList());

        Assert.All(gates, gate => Assert.Contains("dotnet test", gate.ResultNames));
        Assert.All(gates, gate => Assert.Contains("Node.Tests B.Kill (promise)", gate.ResultNames));
        Assert.All(gates, gate => Assert.Empty(gate.Timed.Jobs));
        Assert.Equal(Light, slices.SelectMany(slice => slice).Order(StringComparer.Ordinal));
        Assert.All(slices, slice => Assert.InRange(slice.Sum(name => Times.Expect(name).Cpu), 1, Rotation.Budget));
    }

    [Fact]
    public void Repeated_run_has_only_what_failed_or_was_not_reached()
    {
        var folder = Directory.CreateTempSubdirectory("pim-ci-");
        var unfinished = new UnfinishedList(Path.Combine(folder.FullName, "unfinished"));
        var names = PlannerAt(commitCount: 1).Full().ResultNames.ToList();
        var reached = names.Except(["fuzzer"]).Select(name => new Result(name, default, Passed: 1, name == "Node.Tests A.Two" ? ["failed"] : []));

        unfinished.Write(names);
        unfinished.RemovePassed(reached);
        var repeated = PlannerAt(commitCount: 2).Repeat(unfinished.Read());
        folder.Delete(recursive: true);

        Assert.Equal(["Node.Tests A.Two", "fuzzer"], repeated.ResultNames);
    }

    [Theory, InlineData("nothing to repeat"), InlineData("no longer exist: Node.Tests A.Renamed.", "fuzzer", "Node.Tests A.Renamed")]
    public void Repeated_run_is_refused_if_it_would_pass_without_running_what_failed(string message, params string[] names)
    {
        var refusal = Assert.Throws<RefusalException>(() => PlannerAt(commitCount: 1).Repeat(names.ToHashSet()));

        Assert.Contains(message, refusal.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData("00000000", 1_000_001), InlineData("000026ab", 99_990_001), InlineData("ffffffff", 8_950_001)]
    public void New_seeds_follow_from_the_commit_and_avoid_the_special_ranges(string commit, long firstSeed) =>
        Assert.Equal(firstSeed, (CheckoutAt(commitCount: 1) with { Commit = commit }).FirstNewSeed);

    private static object Test(string type, params string[] categories) => new { Class = type, Traits = new { Category = categories } };

    private static Checkout CheckoutAt(int commitCount) => new("0123abcd", commitCount, [Assembly], new Dictionary<string, string>(), "logs");

    private static Planner PlannerAt(int commitCount) => new(CheckoutAt(commitCount), Classes, Times);

    private static IEnumerable<string> NamesOf(Stage stage) => stage.Jobs.SelectMany(job => job.ResultNames);
}
