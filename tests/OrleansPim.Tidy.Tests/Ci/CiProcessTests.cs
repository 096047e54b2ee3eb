using OrleansPim.Ci;
using OrleansPim.Ci.Jobs;
using OrleansPim.Ci.Planning;
using OrleansPim.Ci.Results;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.Tests.Tidy.Ci;

/// <summary>Goal: a run measures, orders and ends its processes. Method: real shell commands as jobs, and this test program as a batch.</summary>
[Trait("Category", "Slow")]
public sealed class CiProcessTests : IDisposable
{
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("pim-ci-");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Single_slow_row_of_a_theory_is_listed_and_run_in_a_real_test_program()
    {
        var classes = await TestCatalog.ListAsync(typeof(JobResultTests).Assembly.Location, Stop);
        var listed = Assert.Single(classes, one => one.FullName == typeof(JobResultTests).FullName);

        var result = Assert.Single(await RunAsync([new ClassBatch([listed])]));

        Assert.Equal((1, true), (result.Passed, result.HasPassed));
    }

    /// <summary>Each child ends after one second of CPU time. It reads that itself, because <c>ulimit -t</c> can end it early on a busy machine.</summary>
    [Fact]
    public async Task Cpu_time_includes_children_that_have_ended()
    {
        const string Child = "while read -ra stat </proc/self/stat && ((stat[13] + stat[14] < 100)); do :; done";

        var result = Assert.Single(await RunAsync([Shell("busy", $"for n in 1 2; do ({Child}); done; sleep 3")]));

        Assert.InRange(result.Cost.Cpu, 1.5, 3);
    }

    [Fact]
    public async Task Failed_job_is_quoted_and_later_jobs_still_run()
    {
        var results = await RunAsync([Shell("first", "echo the cause >&2; exit 3"), Shell("second", "true")]);

        Assert.Matches("(?s)^failed: first ended with exit code 3.*the cause", Assert.Single(results[0].Failures));
        Assert.True(results[1].HasPassed);
    }

    /// <summary>The first job can end only after the second has run, and the third passes only after the first has ended.</summary>
    [Fact]
    public async Task Two_jobs_of_half_weight_run_side_by_side_and_the_next_waits_for_both()
    {
        var script = $"until [ -e {PathOf("second")} ]; do sleep 0.1; done; sleep 1; touch {PathOf("first")}";
        var first = new Check("first", "bash", "-c", script) { Weight = 0.5, MaximumSilence = Eventually.Deadline };
        var second = new Check("second", "touch", PathOf("second")) { Weight = 0.5 };

        var results = await RunAsync([first, second, Shell("third", $"[ -e {PathOf("first")} ]")]);

        Assert.Equal([true, true, true], results.Select(result => result.HasPassed));
    }

    [Fact]
    public async Task Silent_job_is_ended_with_its_children()
    {
        var job = new Check("hangs", "bash", "-c", $"sleep 600 & echo $! >{PathOf("child")}; wait") { MaximumSilence = TimeSpan.FromSeconds(3) };

        var result = Assert.Single(await RunAsync([job]));

        Assert.Contains("printed nothing", Assert.Single(result.Failures), StringComparison.Ordinal);
        await AwaitEndOfChildAsync();
    }

    [Fact]
    public async Task Children_of_a_crashed_job_are_ended()
    {
        var result = Assert.Single(await RunAsync([Shell("crashes", $"sleep 600 & echo $! >{PathOf("child")}; kill -KILL $$")]));

        Assert.Contains("exit code 137", Assert.Single(result.Failures), StringComparison.Ordinal);
        await AwaitEndOfChildAsync();
    }

    [Fact]
    public async Task Interruption_ends_the_background_jobs_too()
    {
        using var interruption = new CancellationTokenSource();
        var background = Shell("background", $"echo $$ >{PathOf("new")}; mv {PathOf("new")} {PathOf("child")}; exec sleep 600");
        var run = RunAsync([Shell("test", "exec sleep 600")], background, timed: null, interruption.Token);
        await Eventually.HoldsAsync("the background job runs", () => File.Exists(PathOf("child")));

        await interruption.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => run);
        await AwaitEndOfChildAsync();
    }

    [Fact]
    public async Task Log_that_cannot_be_written_ends_the_running_jobs()
    {
        var running = new Check("running", "sleep", "600") { Weight = 0.5 };
        var unlogged = new Check("unlogged", "true") { Weight = 0.5 };
        Directory.CreateDirectory(PathOf("unlogged.log"));

        var run = RunAsync([running, unlogged]).WaitAsync(Eventually.Deadline, Stop);

        await Assert.ThrowsAsync<UnauthorizedAccessException>(() => run);
    }

    /// <summary>The background job can end only after the test has run, and the timed job passes only after the background job.</summary>
    [Fact]
    public async Task Background_jobs_run_beside_the_tests_at_the_lowest_priority_and_end_before_the_timed_tests()
    {
        var test = Shell("test", $"until [ -e {PathOf("began")} ]; do sleep 0.1; done; touch {PathOf("tested")}");
        var background = Shell(
            "background", $"touch {PathOf("began")}; until [ -e {PathOf("tested")} ]; do sleep 0.1; done; sleep 1; nice >{PathOf("priority")}");
        var timed = Shell("timed", $"[ $(cat {PathOf("priority")}) -gt $(nice) ]");

        var results = await RunAsync([test], background, timed, Stop);

        Assert.Equal([true, true, true], results.Select(result => result.HasPassed));
    }

    [Theory, InlineData("tests"), InlineData("--failed"), InlineData("full", "--for", "60"), InlineData("full", "--fail")]
    public async Task Bad_arguments_are_refused_before_anything_is_installed(params string[] arguments)
    {
        var (exitCode, output) = await ShortProgram.RunAsync("bash", [Path.Combine(Repository.Root, ".ci", "run"), .. arguments], Stop);

        Assert.Equal(2, exitCode);
        Assert.StartsWith($"run: unknown arguments '{string.Join(' ', arguments)}'.\nusage:", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hosted_workflows_pass_actionlint()
    {
        var actionlint = Path.Combine(Repository.Root, ".ci", "bin", "actionlint", "bin", "actionlint");
        Assert.SkipUnless(File.Exists(actionlint), "actionlint is not installed. Run 'bash .ci/run install'.");
        var workflows = Directory.GetFiles(Path.Combine(Repository.Root, ".github", "workflows"));

        var (exitCode, output) = await ShortProgram.RunAsync(actionlint, workflows, Stop);

        Assert.True(exitCode == 0, output);
        Assert.Contains(workflows, workflow => File.ReadAllText(workflow).Contains("run: bash .ci/run\n", StringComparison.Ordinal));
    }

    public void Dispose() => _folder.Delete(recursive: true);

    private static Check Shell(string name, string script) => new(name, "bash", "-c", script);

    private static Stage StageOf(Job? job) => new("stage", Width: 1, job is null ? [] : [job]);

    private string PathOf(string name) => Path.Combine(_folder.FullName, name);

    private Task<IReadOnlyList<Result>> RunAsync(Job[] tests) => RunAsync(tests, background: null, timed: null, Stop);

    private async Task<IReadOnlyList<Result>> RunAsync(Job[] tests, Job? background, Job? timed, CancellationToken cancellationToken)
    {
        var run = new PlanRun(_folder.FullName, TextWriter.Null, _ => { });
        await run.RunAsync(new Plan([new Stage("tests", Width: 1, tests)], StageOf(background), StageOf(timed)), cancellationToken);
        return run.Results;
    }

    // A process that nobody has reaped yet has no program any more.
    private async Task AwaitEndOfChildAsync()
    {
        var child = (await File.ReadAllTextAsync(PathOf("child"), Stop)).Trim();
        await Eventually.HoldsAsync("the child has ended", () => !Directory.Exists($"/proc/{child}/cwd"));
    }
}
