using System.Diagnostics;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: the manifests and the documented steps work on Kubernetes. Method: <c>tests/kubernetes</c> starts one in its own network namespace.</summary>
[Trait("Category", "Slow"), Trait("Category", "Heavy")]
public sealed class RealClusterTests
{
    /// <summary>The script's exit code when a program or a permission is missing; its output names which.</summary>
    private const int Skipped = 77;

    [Fact]
    public Task Api_server_accepts_the_manifests_and_the_upgrade_and_enforces_the_budgets() => RunAsync("manifests");

    [Fact]
    public Task Canary_starts_beside_the_running_pods_and_is_aborted_or_replaces_them() => RunAsync("canary");

    [Fact]
    public Task Helm_replaces_no_key_and_starts_no_stopped_service() => RunAsync("chart");

    [Fact]
    public Task Deployment_starts_and_survives_pod_deletion_an_upgrade_a_reinstall_and_the_loss_of_regions()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        return RunAsync("lifecycle");
    }

    private static async Task RunAsync(string test)
    {
        var start = new ProcessStartInfo("bash", [Path.Combine(Repository.Root, "tests", "kubernetes", "run"), test]) { RedirectStandardOutput = true };
        start.Environment["PIM_CONFIGURATION"] = new DirectoryInfo(AppContext.BaseDirectory).Parent!.Name;

        var (code, output) = await ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);

        Assert.SkipWhen(code == Skipped, output);
        TestContext.Current.TestOutputHelper?.WriteLine(output);
        Assert.True(code == 0, output);
    }
}
