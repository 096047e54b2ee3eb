using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;
using OrleansPim.ClusterTests.Programs;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>
/// Goal: a program that references the client's project runs without our package settings.
/// Method: build one outside the checkout, against the assemblies of this build, and run it against a node.
/// </summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class ProjectReferenceTests
{
    // The runtime loads an assembly only when a method needs it, so the program also loads those that its calls do not reach.
    private const string Source = """
        using System.IO.Compression;
        using System.Reflection;
        using Microsoft.Extensions.DependencyInjection;
        using Microsoft.Extensions.Hosting;
        using OrleansPim.Client;
        using OrleansPim.Contracts.Identity;

        var builder = Host.CreateApplicationBuilder(args);
        builder.AddOrleansPim();
        using var host = builder.Build();
        await host.StartAsync();

        var (ann, phone) = (host.Services.GetRequiredService<PimOperatorClient>().Subscriber(SubscriberId.Parse("ann")), new DeviceId("phone"));
        await ann.ProvisionAsync(phone, default);
        var card = "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:bob\r\nFN:Bob\r\nEND:VCARD\r\n"u8.ToArray();
        await ann.WriteItemAsync(new ItemWrite(CollectionId.Contacts, new ItemName("bob.vcf"), phone), card, default);
        var export = new MemoryStream();
        await ann.ExportAsync(export, default);
        foreach (var entry in new ZipArchive(export).Entries)
            Console.WriteLine(new StreamReader(entry.Open()).ReadToEnd());

        foreach (var dependency in new[] { typeof(PimClient), typeof(SubscriberId) }.SelectMany(type => type.Assembly.GetReferencedAssemblies()))
            Assembly.Load(dependency);
        """;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Program_outside_the_repository_that_references_the_clients_project_exports_an_account()
    {
        using var folder = new TemporaryFolder();
        var client = Path.Combine(Checkout.Root, "client", "OrleansPim.Client", "OrleansPim.Client.csproj");
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "Program.cs"), Source, Stop);
        await File.WriteAllTextAsync(Path.Combine(folder.Path, "Outside.csproj"), $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <OutputType>Exe</OutputType>
                <TargetFramework>net11.0</TargetFramework>
                <ImplicitUsings>enable</ImplicitUsings>
              </PropertyGroup>
              <ItemGroup>
                <ProjectReference Include="{client}" />
              </ItemGroup>
            </Project>
            """, Stop);

        // Without its dependencies, the build neither restores nor compiles anything in the checkout.
        await RunAsync(folder.Path, "build", "--no-dependencies", "--configuration", Checkout.Build);
        await using var node = await NodeProcess.StartNewAsync();
        var program = Path.Combine("bin", Checkout.Build, "net11.0", "Outside.dll");

        var run = await RunAsync(folder.Path, program, $"--OrleansPim:Silos={node.SiloGateway}");

        Assert.Contains("FN:Bob", run.Output, StringComparison.Ordinal);
    }

    private static async Task<ProgramResult> RunAsync(string folder, params string[] arguments) =>
        (await ExternalProgram.Dotnet.RunAsync(folder, PackedFolder.BuildVariables, arguments)).Succeeded();
}
