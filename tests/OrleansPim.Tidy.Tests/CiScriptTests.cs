using System.Globalization;
using System.Runtime.Versioning;
using System.Text.RegularExpressions;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Tidy;

/// <summary>Goal: <c>.ci/run</c> passes only if its tests ran and passed, and resumes a full run. Method: the real script with stand-in programs.</summary>
[Trait("Category", "Slow")]
[UnsupportedOSPlatform("windows")]
public sealed partial class CiScriptTests : IDisposable
{
    private const string Gate = "simulation fuzz format tests drill upgrade";
    private const string Rest = "vault integration slow clusters drills silo-drills long packages failover determinism mutants models seeds";
    private const string Extra = "kubernetes large-models";
    private const string Mutants = "*--mutants*";

    private static readonly (string File, string Parts)[] Readers =
    [
        ("docs/concepts/limits.md", "tests"), ("README.md", "tests"), ("tests/models/README.md", "tests"),
        ("docs/start/tools.md", "tests packages"), ("docs/deploy/kubernetes.md", "tests kubernetes"),
        ("silo/New.cs", "format tests drill upgrade vault integration slow clusters drills silo-drills long packages failover"),
        ("grains/New.cs", $"{Gate} vault integration slow clusters drills silo-drills long packages failover determinism mutants seeds"),
        ("k8s/monitoring/runbooks/New.md", $"{Gate} vault integration slow clusters drills silo-drills long packages failover determinism mutants seeds"),
        ("tests/models/new.pml", $"{Gate} {Rest} large-models"),
    ];

    private readonly CiCheckout _checkout = new();

    [Theory]
    [InlineData(CiCheckout.Passed, 0, 0, "3 passed, 0 failed")]
    [InlineData("""<Counters total="2" executed="2" passed="1" failed="1" />""", 1, 1, "2 passed, 1 failed")]
    [InlineData("""<Counters total="2" executed="1" passed="1" failed="0" />""", 0, 1, "1 skipped: here")]
    [InlineData(CiCheckout.Passed, 134, 1, "ended with exit code 134")]
    [InlineData("<TestRun><Results>", 1, 1, "left an incomplete result file")]
    [InlineData("""<Counters total="0" executed="0" passed="0" failed="0" />""", 0, 1, "the part tests found no test")]
    [InlineData("""<Counters total="2" executed="" passed="2" failed="0" />""", 0, 1, "the script stopped in the part tests")]
    public async Task The_result_decides_the_exit_code_and_later_parts_still_run(string result, int runnerCode, int expectedCode, string expectedText)
    {
        _checkout.OnDotnet("test", $"echo '{result}' >\"$VSTestResultsDirectory/a.trx\"; exit {runnerCode}");

        (await _checkout.RunAsync("tests fuzz")).Expect(expectedCode, "tests fuzz", expectedText);

        Assert.Equal(expectedCode == 0, _checkout.Read("TestResults/ci/tests.outcome").StartsWith("passed ", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Full_run_is_complete_only_when_every_part_has_passed()
    {
        (await _checkout.RunAsync("")).Expect(0, Gate, "--check-mutants", "--seeds 2000 --regressions", "15 of 21 parts have no pass");
        (await _checkout.RunAsync("status")).Expect(3, "", "seeds        never run");
        (await _checkout.RunAsync("full")).Expect(0, $"{Rest} {Extra}", "--filter Category=Timed", "&Category!=Timed", "All 21 parts have passed");
        (await _checkout.RunAsync("full --for 60")).Expect(0, "", "All 21 parts have passed");
        (await _checkout.RunAsync("status")).Expect(0, "");
        (await _checkout.RunAsync("format tests")).Expect(0, "format tests");

        _checkout.Commit();

        (await _checkout.RunAsync("status")).Expect(0, "");
    }

    [Fact]
    public async Task Changed_file_repeats_only_the_parts_that_read_it()
    {
        await _checkout.RunAsync("full");

        foreach (var (file, parts) in Readers)
        {
            _checkout.Write(file, "changed");
            var status = await _checkout.RunAsync("status");
            _checkout.Delete(file);

            var lacking = status.Output.Split('\n').Where(line => line.StartsWith("  ", StringComparison.Ordinal)).Select(line => line.Split(' ')[2]);
            Assert.Equal($"{file}: {Sorted(parts.Split(' '))}", $"{file}: {Sorted(lacking)}");
        }

        static string Sorted(IEnumerable<string> parts) => string.Join(' ', parts.Order(StringComparer.Ordinal));
    }

    [Fact]
    public async Task New_clone_repeats_an_extra_part_only_after_its_inputs_changed_or_it_failed()
    {
        (await _checkout.RunAsync($"full {Extra}")).Expect(0, Extra, "Commit .ci/passed");
        _checkout.Commit();
        _checkout.DeleteRecords();

        (await _checkout.RunAsync("full")).Expect(0, $"{Gate} {Rest}", "All 21 parts have passed");

        _checkout.OnDotnet("test*", "exit 1");
        await _checkout.RunAsync("full kubernetes");
        _checkout.Write("tests/models/run", "#!/bin/sh\n:");
        (await _checkout.RunAsync("status")).Expect(3, "", "kubernetes   failed", "large-models never run");
    }

    [Fact]
    public async Task Failed_parts_come_first_then_new_ones_then_the_oldest_passes()
    {
        _checkout.OnDotnet("*", "spend 1");
        await _checkout.RunAsync("full seeds");
        await _checkout.RunAsync("full determinism");
        _checkout.OnDotnet(Mutants, "echo a mutant survived; exit 1");
        (await _checkout.RunAsync("full mutants")).Expect(1, "mutants", "mutants      failed");
        Assert.Contains("a mutant survived", _checkout.Read("TestResults/ci/mutants.log"), StringComparison.Ordinal);
        _checkout.OnDotnet("*", ":");
        _checkout.Write("New.cs", "");

        (await _checkout.RunAsync("full --for 60 determinism seeds models mutants")).Expect(0, "mutants models seeds determinism");
    }

    [Fact]
    public async Task No_part_starts_after_the_limit_and_the_next_run_continues()
    {
        _checkout.OnDotnet("build | *Simulation.dll*", "spend 20");

        (await _checkout.RunAsync("full --for 60 mutants determinism seeds models"))
            .Expect(3, "mutants determinism", "Not started within 60 minutes: seeds models.", "19 of 21 parts have no pass");
        (await _checkout.RunAsync("full mutants determinism seeds --for 21")).Expect(3, "seeds", "18 of 21 parts have no pass");
    }

    [Theory]
    [InlineData(""), InlineData("passed"), InlineData("\0\0\0"), InlineData("passed HASH 18"), InlineData("passed HASH 1800000000\0")]
    [InlineData("passed HASH 1800000000\nfailed"), InlineData("pased HASH 1800000000")]
    public async Task Damaged_record_repeats_its_part_first(string damage)
    {
        await _checkout.RunAsync("full mutants determinism");
        var hash = _checkout.Read("TestResults/ci/mutants.outcome").Split(' ')[1];
        _checkout.Write("TestResults/ci/mutants.outcome", damage.Replace("HASH", hash, StringComparison.Ordinal));
        _checkout.OnDotnet(Mutants, "spend 60");

        (await _checkout.RunAsync("status")).Expect(3, "", "mutants      damaged record", "20 of 21");
        (await _checkout.RunAsync("full --for 60")).Expect(3, "mutants", "19 of 21");
    }

    [Fact]
    public async Task Interruption_ends_the_running_part_and_withdraws_its_earlier_pass()
    {
        await _checkout.RunAsync("full mutants");
        _checkout.OnDotnet(Mutants, "echo $$ >bin/process; kill $SCRIPT; exec sleep 600");

        Assert.Equal(130, (await _checkout.RunAsync("full mutants determinism")).ExitCode);

        var process = $"/proc/{_checkout.Read("bin/process").Trim()}";
        await Eventually.HoldsAsync("the part's program has ended", () => !Directory.Exists(process));
        (await _checkout.RunAsync("status")).Expect(3, "", "mutants      interrupted", "20 of 21");
        _checkout.OnDotnet(Mutants, "spend 60");
        (await _checkout.RunAsync("full --for 60")).Expect(3, "mutants", "19 of 21");
    }

    [Theory]
    [InlineData("build"), InlineData(Mutants)]
    public async Task Pass_does_not_count_if_a_file_changes_during_the_run(string pattern)
    {
        _checkout.OnDotnet(pattern, "touch New.cs");

        (await _checkout.RunAsync("full mutants")).Expect(0, "mutants", "mutants      passed while its inputs changed", "21 of 21");
    }

    [Fact]
    public async Task Pass_with_uncommitted_changes_counts_only_for_those_changes()
    {
        _checkout.Write("New.cs", "");

        (await _checkout.RunAsync("full")).Expect(0, $"{Gate} {Rest} {Extra}", "Commit them before a release");

        _checkout.Write("New.cs", "changed");
        (await _checkout.RunAsync("status")).Expect(3, "", "slow         passed with other inputs");
    }

    [Fact]
    public async Task Failed_build_ends_the_run()
    {
        _checkout.OnDotnet("build", "exit 1");

        (await _checkout.RunAsync("")).Expect(1, "");
    }

    /// <summary>The simulation passes only once the fuzzer has started, and the tests only if the simulation has ended.</summary>
    [Fact]
    public async Task Computing_parts_overlap_each_other_but_no_tests()
    {
        _checkout.OnDotnet("*", """
            case "$*" in
            *--regressions) timeout 60 sh -c 'until [ -e bin/fuzzed ]; do sleep 0.1; done' && sleep 0.5 && touch bin/simulated ;;
            *Fuzz*) touch bin/fuzzed; exit 1 ;;
            test) [ -e bin/simulated ] ;;
            esac
            """);

        (await _checkout.RunAsync("simulation fuzz tests")).Expect(1, "simulation fuzz tests", "4 passed, 1 failed", "fuzz         failed");
    }

    [Fact]
    public async Task Seeds_depend_on_the_inputs_and_avoid_the_special_ranges()
    {
        var seeds = new List<long> { await FirstSeedAsync() };
        Assert.Equal(seeds[0], await FirstSeedAsync());
        for (var changes = 0; changes < 2; changes++)
        {
            _checkout.Write("New.cs", $"{changes}");
            seeds.Add(await FirstSeedAsync());
        }

        Assert.Contains(seeds, seed => seed != seeds[0]);
        Assert.All(seeds, seed => Assert.InRange(seed, 1_000_001, 100_000_001 - 4_000));
    }

    [Theory]
    [InlineData("full --for", "--for needs a whole number"), InlineData("full --for 0", "not '0'"), InlineData("full --for 1.5", "not '1.5'")]
    [InlineData("full --for mutants", "not 'mutants'"), InlineData("--for 60", "--for is an option of 'full'"), InlineData("full --fro 60", "unknown option")]
    [InlineData("mutants", "unknown part 'mutants'"), InlineData("full 'slow drills'", "unknown part")]
    public async Task Bad_arguments_are_refused(string arguments, string message) => (await _checkout.RunAsync(arguments)).Expect(2, "", message, "usage:");

    public void Dispose() => _checkout.Dispose();

    private async Task<long> FirstSeedAsync() =>
        long.Parse(FirstSeed().Match((await _checkout.RunAsync("full seeds")).Output).Groups[1].Value, CultureInfo.InvariantCulture);

    [GeneratedRegex(@"first seed: (\d+)\n.* --first-seed \1 --seeds 4000\n")]
    private static partial Regex FirstSeed();
}
