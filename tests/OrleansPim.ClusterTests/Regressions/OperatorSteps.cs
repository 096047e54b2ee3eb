using System.Globalization;
using System.Net.Sockets;
using OrleansPim.Cli;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Regressions;

/// <summary>What the operator of the regression drills does and sees.</summary>
internal static class OperatorSteps
{
    /// <summary>The pause between two syncs of a device. It keeps the drill from using up the processors.</summary>
    private static readonly TimeSpan SyncInterval = TimeSpan.FromSeconds(1);

    /// <summary>Runs <c>pim</c> in a node's folder, with its address, settings and program.</summary>
    public static Task<ProgramResult> PimAsync(this NodeProcess node, params string[] arguments)
    {
        var variables = new Dictionary<string, string>(node.Environment)
        {
            ["PIM_ADMIN_URL"] = node.AdministrationAddress.ToString(),
            ["PIM_ADMIN_TOKEN"] = NodeProcess.Token,
            ["PIM_NODE"] = node.Command?[^1] ?? Path.Combine(AppContext.BaseDirectory, "OrleansPim.Silo.dll"),
        };
        return ExternalProgram.Dotnet.RunAsync(Path.GetDirectoryName(node.DataFolder)!, variables, [Checkout.Pim, .. arguments]);
    }

    /// <summary>Runs a <c>pim</c> command that only calls a node's admin API. It runs in this process, which saves the start of another.</summary>
    public static async Task<ProgramResult> AskAsync(this NodeProcess node, params string[] arguments)
    {
        var variables = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = node.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token };
        using var output = new StringWriter();
        var console = TextWriter.Synchronized(output);
        var code = await PimProgram.RunAsync(arguments, new CliEnvironment(console, console, variables.GetValueOrDefault, AppContext.BaseDirectory));
        return new ProgramResult($"pim {string.Join(' ', arguments)}", code, output.ToString());
    }

    /// <summary>Undoes a <see cref="KnownMiss"/> as the page on disaster recovery says.</summary>
    public static async Task RevertBadBuildAsync(this NodeProcess silo, DateTimeOffset since, IEnumerable<Owner> owners) =>
        (await silo.AskAsync(["release", "revert", BadBuild.Version, "--since", $"{since:O}", .. owners.Select(owner => owner.Id)])).Succeeded();

    /// <summary>Returns the sum of the series whose names and labels begin with a text; <see cref="double.NaN"/> if the process does not answer.</summary>
    public static async Task<double> MeasureAsync(this NodeProcess node, params string[] series)
    {
        try
        {
            return (await node.ReadAsync("metrics")).Split('\n').Where(line => series.Any(name => line.StartsWith(name, StringComparison.Ordinal)))
                .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));
        }
        catch (Exception failure) when (failure is HttpRequestException or SocketException)
        {
            return double.NaN;
        }
    }

    /// <summary>Returns the sum of the counters whose increase fires <c>PimIntegrityViolation</c>.</summary>
    public static Task<double> CountViolationsAsync(this NodeProcess node) => node.MeasureAsync("pim_integrity_violations_total", "pim_failed_checks_total");

    /// <summary>Lets all devices sync, again and again, until a condition holds after a round.</summary>
    public static Task SyncUntilAsync(this IReadOnlyList<Owner> owners, string what, Func<Task<bool>> condition, Func<string> explain) => Eventually.HoldsAsync(
        what,
        async () =>
        {
            await Task.WhenAll([.. owners.Select(owner => owner.SyncAsync()), Task.Delay(SyncInterval, TimeProvider.System)]);
            return await condition();
        },
        explain,
        2 * Eventually.Deadline);

    /// <summary>Asserts that the server and all devices have what the owners entered, and that <c>pim verify</c> agrees.</summary>
    public static Task AssertIntactAsync(this NodeProcess silo, IEnumerable<Owner> owners) => Task.WhenAll(owners.Select(async owner =>
    {
        await owner.AssertIntactAsync();
        Assert.Empty((await silo.Administration.VerifyAsync(owner.Id, TestContext.Current.CancellationToken)).Problems);
    }));

    /// <summary>Asserts that no device has lost an item or got a wrong one at any time, except for a known miss.</summary>
    public static void AssertHarm(this Regression regression, IEnumerable<Owner> owners) =>
        Assert.All(owners, owner => Assert.Equal(regression.Miss is { } miss ? [miss.Item] : Array.Empty<string>(), owner.Harmed));
}
