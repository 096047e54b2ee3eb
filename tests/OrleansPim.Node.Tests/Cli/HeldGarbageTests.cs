using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: a collection deletes nothing that may still bring back lost changes. Method: all regions go back to an older head, and get the newest again after <c>pim gc</c>.</summary>
[Trait("Category", "Slow")]
public sealed class HeldGarbageTests
{
    private const string Photo = "dav/photos/held/a.jpg";
    private static readonly BlobKey Head = new("heads/held");

    [Fact]
    public async Task Photo_of_a_held_subscriber_is_no_garbage()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var account = await CommandLine.RunAsync(node, "subscriber", "add", "held", "--json");
        var older = await SwapHeadsAsync(node, null);
        await StorePhotoAsync(node, account);

        var newest = await SwapHeadsAsync(node, older);
        await RestartAsync(node);
        var impact = await CommandLine.RunAsync(node, "impact");
        var first = await CommandLine.RunAsync(node, "gc", "--grace", "0");
        var second = await CommandLine.RunAsync(node, "gc", "--grace", "0");
        await SwapHeadsAsync(node, newest);
        await RestartAsync(node);

        Assert.Contains("held: rolledBack", impact.Output, StringComparison.Ordinal);
        using var again = NewPhone(node, account);
        using var answer = await again.GetAsync(new Uri(Photo, UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}\n{first.Output}{second.Output}");
        Assert.Equal((1, 1), (first.ExitCode, second.ExitCode));
        Assert.Contains("NOT DONE: held: ", first.Output, StringComparison.Ordinal);
    }

    /// <summary>Goal: the same for who is not held yet. Method: the node has the subscriber in memory and was not restarted, so nobody has noticed.</summary>
    [Fact]
    public async Task Photo_that_only_the_memory_of_the_node_names_is_no_garbage()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var account = await CommandLine.RunAsync(node, "subscriber", "add", "held", "--json");
        var older = await SwapHeadsAsync(node, null);
        await StorePhotoAsync(node, account);

        var newest = await SwapHeadsAsync(node, older);
        var first = await CommandLine.RunAsync(node, "gc", "--grace", "0");
        var second = await CommandLine.RunAsync(node, "gc", "--grace", "0");
        await SwapHeadsAsync(node, newest);
        await RestartAsync(node);

        using var again = NewPhone(node, account);
        using var answer = await again.GetAsync(new Uri(Photo, UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.True(answer.IsSuccessStatusCode, $"{answer.StatusCode}\n{first.Output}{second.Output}");
        Assert.Equal((1, 1), (first.ExitCode, second.ExitCode));
    }

    private static async Task StorePhotoAsync(RunningNode node, CommandLine account)
    {
        using var phone = NewPhone(node, account);
        using var content = new ByteArrayContent(new byte[100_000]);
        Assert.True((await phone.PutAsync(new Uri(Photo, UriKind.Relative), content, TestContext.Current.CancellationToken)).IsSuccessStatusCode);
        await node.AwaitHealthyAsync();

        // The answer came from a quorum: the head may still be on its way to the third region.
        await node.AwaitAsync("/admin/subscribers/held/verification", static (_, body) => body.Contains("\"sound\":true", StringComparison.Ordinal));
    }

    private static async Task RestartAsync(RunningNode node)
    {
        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
    }

    /// <summary>Gives every region another head, or leaves it, and returns those that they had.</summary>
    private static async Task<IReadOnlyList<ReadOnlyMemory<byte>>> SwapHeadsAsync(RunningNode node, IReadOnlyList<ReadOnlyMemory<byte>>? heads)
    {
        var before = new List<ReadOnlyMemory<byte>>();
        foreach (var (index, region) in node.Node.Services.GetRequiredService<RegionSet>().Regions.Index())
        {
            var blob = (await region.Store.ReadAsync(Head, TestContext.Current.CancellationToken))!.Value;
            before.Add(blob.Content.ToArray());
            if (heads is not null)
                Assert.NotNull(await region.Store.TryWriteAsync(Head, heads[index], blob.Version, TestContext.Current.CancellationToken));
        }

        return before;
    }

    private static HttpClient NewPhone(RunningNode node, CommandLine account)
    {
        using var answer = JsonDocument.Parse(account.Output);
        return Phone.NewClient(node.Gateway, "held", answer.RootElement.GetProperty("password").GetString());
    }
}
