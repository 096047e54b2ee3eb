using System.IO.Compression;
using System.Text.Json;
using System.Xml.Linq;
using OrleansPim.ClusterTests.Operators;

namespace OrleansPim.ClusterTests.Packages;

/// <summary>Goal: others get whole packages. Method: pack this build, and read what came out.</summary>
[Trait("Category", "Slow"), Collection(nameof(PackedFolder))]
[Trait("Category", "Heavy")]
public sealed class PackageTests(PackedFolder packed)
{
    private static readonly string[] Libraries =
    [
        "OrleansPim.Client", "OrleansPim.Client.Testing", "OrleansPim.Clustering", "OrleansPim.Contracts", "OrleansPim.Formats", "OrleansPim.Moving", "OrleansPim.Replication",
        "OrleansPim.Stores",
    ];

    private static readonly string[] Tools = ["OrleansPim.Cli", "OrleansPim.Node"];

    [Fact]
    public void Nothing_is_packed_but_what_others_use() => Assert.Equal(
        Libraries.Concat(Tools).Order(StringComparer.Ordinal), Directory.GetFiles(packed.Path, "*.nupkg").Select(IdOf).Order(StringComparer.Ordinal));

    [Fact]
    public void Every_package_says_what_it_is_and_can_be_debugged() => Assert.All(Libraries, id =>
    {
        using var package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packed.Path, $"{id}.?.*.nupkg")));
        using var symbols = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packed.Path, $"{id}.?.*.snupkg")));
        var about = XDocument.Load(package.GetEntry($"{id}.nuspec")!.Open()).Root!.Elements().Single();
        string? Say(string name) => about.Elements().SingleOrDefault(element => element.Name.LocalName == name)?.Value;

        Assert.Equal("MIT", Say("license"));
        Assert.InRange(Say("description")!.Length, 40, 300);
        Assert.NotNull(package.GetEntry(Say("readme")!));
        Assert.NotNull(package.GetEntry(Say("icon")!));
        Assert.NotNull(package.GetEntry($"lib/net11.0/{id}.dll"));
        Assert.NotNull(package.GetEntry($"lib/net11.0/{id}.xml"));
        Assert.NotNull(symbols.GetEntry($"lib/net11.0/{id}.pdb"));
    });

    [Fact]
    public void Nodes_package_holds_no_compiler_and_no_debug_files_of_Windows()
    {
        using var package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packed.Path, "OrleansPim.Node.*.nupkg")));

        Assert.Contains(package.Entries, entry => entry.Name == "OrleansPim.Silo.dll");
        Assert.DoesNotContain(package.Entries, entry => entry.Name.StartsWith("Microsoft.CodeAnalysis", StringComparison.Ordinal) || entry.Name == "libSkiaSharp.pdb");
    }

    [Theory, InlineData("OrleansPim.Node", "OrleansPim.Silo.pdb"), InlineData("OrleansPim.Cli", "pim.pdb")]
    public void Tool_has_the_symbols_for_line_numbers_in_stack_traces(string id, string symbols)
    {
        using var package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packed.Path, $"{id}.?.*.nupkg")));

        Assert.Contains(package.Entries, entry => entry.Name == symbols);
    }

    [Theory, InlineData("OrleansPim.Node", "silo/OrleansPim.Silo"), InlineData("OrleansPim.Cli", "client/OrleansPim.Cli")]
    public void Tool_has_a_notice_for_every_locked_package_whose_files_it_contains(string id, string project)
    {
        using var package = ZipFile.OpenRead(Assert.Single(Directory.GetFiles(packed.Path, $"{id}.?.*.nupkg")));
        using var reader = new StreamReader(Assert.Single(package.Entries, entry => entry.Name == "THIRD-PARTY-NOTICES.txt").Open());
        using var locked = JsonDocument.Parse(File.ReadAllText(Path.Combine(Checkout.Root, project, "packages.lock.json")));
        var (notices, files) = (reader.ReadToEnd(), package.Entries.Select(entry => entry.Name).ToHashSet());

        var contained = (
            from dependency in locked.RootElement.GetProperty("dependencies").GetProperty("net11.0").EnumerateObject()
            where dependency.Value.TryGetProperty("resolved", out _)
            let version = dependency.Value.GetProperty("resolved").GetString()!
            let folder = Path.Combine(PackedFolder.Unpacked, dependency.Name.ToLowerInvariant(), version)
            where ((string[])["lib", "runtimes"]).Select(part => Path.Combine(folder, part)).Where(Directory.Exists)
                .SelectMany(part => Directory.EnumerateFiles(part, "*", SearchOption.AllDirectories)).Any(file => files.Contains(Path.GetFileName(file)))
            select $"\n{dependency.Name} {version}\n").ToList();

        Assert.InRange(contained.Count, 30, 300);
        Assert.All(contained, name => Assert.Contains(name, notices, StringComparison.Ordinal));
        Assert.All(
            (string[])["Permission is hereby granted", "Apache License", "Unicode, Inc."], text => Assert.Contains(text, notices, StringComparison.Ordinal));
    }

    private static string IdOf(string path)
    {
        using var package = ZipFile.OpenRead(path);
        return Path.GetFileNameWithoutExtension(package.Entries.Single(entry => entry.FullName.EndsWith(".nuspec", StringComparison.Ordinal)).Name);
    }
}
