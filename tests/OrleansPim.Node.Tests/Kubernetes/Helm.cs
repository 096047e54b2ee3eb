using System.Diagnostics;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Runs the real Helm without a cluster. A test that needs it is skipped if it is missing.</summary>
internal static class Helm
{
    /// <summary>The release's namespace.</summary>
    public const string Namespace = "orleanspim-east";

    private static readonly string Installed = Path.Combine(Repository.Root, ".ci", "bin", "helm", "bin");

    /// <summary>Renders the chart with a file of <c>k8s/examples</c>, or with none, and with further values in the form of <c>--set</c>.</summary>
    public static Task<(int Code, string Output)> TryRenderAsync(string? example, params string[] values)
    {
        string[] file = example is null ? [] : ["--values", $"k8s/examples/{example}.yaml"];
        string[] command = ["helm", "template", "orleanspim", "./k8s", "--kube-version", "1.30.0", "--namespace", Namespace, .. file];
        return RunAsync(Repository.Root, [.. command, .. values.SelectMany(value => (string[])["--set", value])]);
    }

    /// <summary>The same for values that must be valid.</summary>
    public static async Task<string> RenderAsync(string? example, params string[] values)
    {
        var (code, output) = await TryRenderAsync(example, values);
        Assert.True(code == 0, output);
        return output;
    }

    /// <summary>Runs a command that may call Helm.</summary>
    public static Task<(int Code, string Output)> RunAsync(string folder, params string[] command)
    {
        var path = $"{Installed}:{Environment.GetEnvironmentVariable("PATH")}";
        Assert.SkipUnless(path.Split(':').Any(entry => File.Exists(Path.Combine(entry, "helm"))), "helm is not on the PATH. Run `bash .ci/run install`.");
        var start = new ProcessStartInfo("env", command)
        {
            WorkingDirectory = folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            Environment = { ["PATH"] = path, ["KUBECONFIG"] = "/nonexistent" },
        };
        return ShortProgram.RunAsync(start, TestContext.Current.CancellationToken);
    }
}
