using System.Text.Json;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: what the manual says about regions that turn up again is true. Method: older copies of all regions are served, and then two of the newer regions come back.</summary>
[Trait("Category", "Slow")]
public sealed class NewerRegionsTests
{
    private static readonly Uri Photo = new("dav/photos/ann/a.jpg", UriKind.Relative);

    [Fact]
    public async Task Two_of_three_newer_regions_bring_back_what_the_copies_lack()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var account = await CommandLine.RunAsync(node, "subscriber", "add", "ann", "--json");
        await node.StopAsync();
        var (regions, copies, newer) = (node.RegionPath(string.Empty), Path.Combine(node.Folder, "copies"), Path.Combine(node.Folder, "newer"));
        Copy(regions, copies);
        await StartAsync(node);
        using (var phone = NewPhone(node, account))
        using (var content = new ByteArrayContent(new byte[100_000]))
            Assert.True((await phone.PutAsync(Photo, content, TestContext.Current.CancellationToken)).IsSuccessStatusCode);
        await node.AwaitHealthyAsync();
        await node.StopAsync();

        Directory.Move(regions, newer);
        Copy(copies, regions);
        await StartAsync(node);
        Assert.Contains("held: rolledBack", (await CommandLine.RunAsync(node, "impact")).Output, StringComparison.Ordinal);
        await node.StopAsync();
        Directory.Delete(regions, recursive: true);
        Directory.Delete(Path.Combine(newer, "gamma"), recursive: true);
        Directory.Move(newer, regions);
        await StartAsync(node);

        using var again = NewPhone(node, account);
        using var answer = await again.GetAsync(Photo, TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, answer.StatusCode.ToString());
    }

    private static async Task StartAsync(RunningNode node)
    {
        await node.StartAsync();
        await node.AwaitReadyAsync();
    }

    internal static void Copy(string from, string to)
    {
        foreach (var file in Directory.GetFiles(from, "*", SearchOption.AllDirectories))
        {
            var copy = Path.Combine(to, Path.GetRelativePath(from, file));
            Directory.CreateDirectory(Path.GetDirectoryName(copy)!);
            File.Copy(file, copy);
        }
    }

    private static HttpClient NewPhone(RunningNode node, CommandLine account)
    {
        using var answer = JsonDocument.Parse(account.Output);
        return Phone.NewClient(node.Gateway, "ann", answer.RootElement.GetProperty("password").GetString());
    }
}
