using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Results;

namespace OrleansPim.Tests.Tidy.Ci;

/// <summary>Goal: a job passes only if all its tests ran and passed. Method: give it the reports of test runners that fail in each way.</summary>
public sealed class JobResultTests : IDisposable
{
    private const string BeginOne = """{"$type":"test-class-starting","TestClassName":"A.One"}""";
    private const string BeginTwo = """{"$type":"test-class-starting","TestClassName":"A.Two"}""";
    private const string BeginTest = """{"$type":"test-starting","TestDisplayName":"A.One.Works"}""";
    private const string Passed = """{"$type":"test-passed","ExecutionTime":0.5,"Output":""}""";
    private const string Failed = """{"$type":"test-failed","Messages":["1 is not 2"],"StackTraces":[null],"Output":""}""";
    private const string Skipped = """{"$type":"test-skipped","Reason":"No chromium."}""";
    private const string CleanupFailed = """{"$type":"test-class-cleanup-failure","Messages":["still running"]}""";
    private const string End = """{"$type":"test-class-finished"}""";
    private const string Crash = "ended with exit code 134";

    private const string TrxPassed = """<UnitTestResult testName="A.One.Works" outcome="Passed" />""";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pim-ci-");

    [Fact]
    public void Each_class_is_charged_from_the_end_of_the_previous_one()
    {
        var results = RunBatch(problem: null, "noise", BeginOne, Passed, Passed, End, BeginTwo, Passed, End);

        Assert.Equal([(2, new Cost(5, 10)), (1, new Cost(4, 8))], results.Select(result => (result.Passed, result.Cost)));
        Assert.All(results, result => Assert.True(result.HasPassed));
    }

    [Theory]
    [InlineData("ended with exit code 1", "failed: A.One.Works\n1 is not 2", BeginTest, Failed)]
    [InlineData(null, "skipped: A.One.Works\nNo chromium.", BeginTest, Skipped)]
    [InlineData("ended with exit code 1", "failed: A.One\nstill running", Passed, CleanupFailed)]
    [InlineData(null, "did not run: Node.Tests A.One")]
    public void Failure_or_skip_fails_only_its_own_class(string? problem, string description, params string[] lines)
    {
        var results = RunBatch(problem, [BeginOne, .. lines, End, BeginTwo, Passed, End]);

        Assert.StartsWith(description, Assert.Single(results[0].Failures), StringComparison.Ordinal);
        Assert.True(results[1].HasPassed);
    }

    [Fact]
    public void Explicit_test_that_did_not_run_fails_its_class()
    {
        var results = RunBatch(problem: null, BeginOne, Passed, BeginTest, """{"$type":"test-not-run"}""", End, BeginTwo, Passed, End);

        Assert.False(results[0].HasPassed);
    }

    [Fact]
    public void Crash_names_the_running_test_and_fails_the_classes_that_did_not_run()
    {
        var results = RunBatch(Crash, BeginOne, Passed, BeginTest);

        Assert.Equal([$"failed: A.One.Works\nIts process {Crash}", "did not run: Node.Tests A.Two"], results.SelectMany(result => result.Failures));
    }

    [Fact]
    public void Crash_after_the_last_test_is_a_failure() =>
        Assert.Contains(RunBatch(Crash, BeginOne, Passed, End, BeginTwo, Passed, End), result => !result.HasPassed);

    /// <summary>One row is marked as slow, for <see cref="CiProcessTests"/> to find and run.</summary>
    [Theory]
    [InlineData(TrxPassed, null, null)]
    [InlineData(TrxPassed, "hangs", "failed: dotnet test hangs", Traits = ["Category", "Slow"])]
    [InlineData(TrxPassed, Crash, $"failed: dotnet test {Crash}")]
    [InlineData("""<UnitTestResult testName="A.B" outcome="NotExecuted" />""", null, "skipped: A.B")]
    [InlineData("""<UnitTestResult testName="A.B" outcome="Failed"><Message>1 is not 2</Message></UnitTestResult>""", Crash, "failed: A.B\n1 is not 2")]
    [InlineData("", null, "has no test")]
    [InlineData("<Results>", null, "is incomplete")]
    [InlineData(null, null, "has results of 1 of the 2 test projects")]
    public void Default_tests_pass_only_with_whole_results_of_every_project(string? second, string? problem, string? failure)
    {
        WriteTrx("first.trx", TrxPassed);
        if (second is not null)
            WriteTrx("second.trx", second);

        var result = Assert.Single(new DefaultTests(_folder.FullName, projects: 2).Finish(new JobEnd(default, problem)));

        if (failure is null)
            Assert.Equal((2, true), (result.Passed, result.HasPassed));
        else
            Assert.Contains(failure, Assert.Single(result.Failures), StringComparison.Ordinal);
    }

    [Fact]
    public void Aborted_default_tests_name_the_test_that_was_running()
    {
        WriteTrx("first.trx", TrxPassed);
        File.WriteAllText(
            Path.Combine(_folder.CreateSubdirectory("attachments").FullName, "Sequence_1.xml"),
            """<TestSequence><Test DisplayName="A.Ends" Completed="True" /><Test DisplayName="A.Hangs" Completed="False" /></TestSequence>""");

        var result = Assert.Single(new DefaultTests(_folder.FullName, projects: 1).Finish(new JobEnd(default, Crash)));

        Assert.Equal(["hung or crashed: A.Hangs"], result.Failures);
    }

    [Fact]
    public void Summary_has_the_totals_and_the_increases_that_a_slower_machine_does_not_explain()
    {
        var recorded = RecordedTimes.Parse(["10\t10\ta", "10\t20\tb", "10\t30\tc"]);
        Result[] results =
        [
            new("a", new Cost(10, 20), 1, []), new("b", new Cost(10, 40), 2, []), new("c", new Cost(10, 100), 3, []), new("d", new Cost(10, 9), 4, []),
            new("e", new Cost(10, 50), 5, ["skipped: e"]),
        ];
        using var output = new StringWriter { NewLine = "\n" };

        new Summary(output, recorded).Print("summary", [("first", new Cost(60, 90)), ("second", new Cost(120, 210))], results);

        Assert.Matches(@"\nskipped: e\n(?s:.*) 3\.0 +5\.0  total\n", output.ToString());
        Assert.EndsWith(
            "2.00 times its recorded CPU time. Largest increases beyond that:\n   +40 s  c\n    +9 s  d (new)\n\n15 passed, 1 failed\n",
            output.ToString(),
            StringComparison.Ordinal);
    }

    [Fact]
    public void New_times_keep_those_of_classes_that_failed_or_did_not_run_and_drop_deleted_classes()
    {
        var recorded = RecordedTimes.Parse(["1\t1\tdeleted", "2\t2\tfailed", "3\t3\tpassed", "4\t4\tunselected"]);
        Result[] results = [new("passed", new Cost(30.4, 31), 1, []), new("failed", new Cost(900, 9), 0, ["hangs"])];

        var updated = recorded.Update(results, new HashSet<string> { "failed", "passed", "unselected" });

        Assert.Equal(["2\t2\tfailed", "30\t31\tpassed", "4\t4\tunselected"], updated.Format().Skip(1));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    // Each line takes a second, and two seconds of CPU time. The process ends one line's time after the last.
    private static IReadOnlyList<Result> RunBatch(string? problem, params string[] lines)
    {
        TestClass ClassOf(string name) => new("OrleansPim.Node.Tests.dll", name, Selection.Slow, IsHeavy: false);
        var batch = new ClassBatch([ClassOf("A.One"), ClassOf("A.Two")]);
        var step = new Cost(1, 2);
        var total = default(Cost);
        foreach (var line in lines)
        {
            total += step;
            batch.Read(line, () => total);
        }

        return batch.Finish(new JobEnd(total + step, problem));
    }

    private void WriteTrx(string name, string results) => File.WriteAllText(
        Path.Combine(_folder.FullName, name), $"""<TestRun xmlns="http://microsoft.com/schemas/VisualStudio/TeamTest/2010">{results}</TestRun>""");
}
