using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>
/// Goal: another team stores its first contact by what docs/build/library.md says.
/// Method: its commands and its first sample, against a node.
/// </summary>
[Trait("Category", "Slow"), Collection(nameof(PackedFolder))]
[Trait("Category", "Heavy")]
public sealed class FirstContactTests(PackedFolder packed)
{
    [Fact]
    public async Task New_console_application_stores_a_contact()
    {
        using var folder = new TemporaryFolder();
        await using var node = await NodeProcess.StartNewAsync();
        var page = await File.ReadAllTextAsync(Path.Combine(Checkout.Root, "docs/build/library.md"), TestContext.Current.CancellationToken);
        var sample = page.Split("```csharp\n")[1].Split("```")[0];

        // Whatever is unpacked of these packages is gone with this folder; those of others are where the checkout has them.
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "nuget.config"), $"""
            <configuration>
              <config><add key="globalPackagesFolder" value="unpacked" /></config>
              <packageSources><add key="OrleansPim" value="{packed.Path}" /></packageSources>
              <fallbackPackageFolders><add key="Checkout" value="{PackedFolder.Unpacked}" /></fallbackPackageFolders>
            </configuration>
            """, TestContext.Current.CancellationToken);
        var project = folder.Make("FirstContact");
        await RunAsync(project, "new", "console");
        await RunAsync(project, "add", "package", "OrleansPim.Client");
        await File.WriteAllTextAsync(Path.Combine(project, "Program.cs"), sample, TestContext.Current.CancellationToken);

        var run = await RunAsync(project, "run", "--", $"--OrleansPim:Silos={node.SiloGateway}");

        Assert.Contains("On a quorum of regions: entry ", run.Output, StringComparison.Ordinal);
    }

    private static async Task<ProgramResult> RunAsync(string folder, params string[] arguments) =>
        (await ExternalProgram.Dotnet.RunAsync(folder, PackedFolder.BuildVariables, arguments)).Succeeded();
}
