using System.Net;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from 0.4.0, which only the full run tests.</summary>
[Trait("Category", "Slow")]
public sealed class OlderReleaseTests() : UnencryptedReleaseTests("0.4.0")
{
    /// <summary>A folder in the place of the file that the old version writes after its first phase interrupts it there.</summary>
    [Fact]
    public async Task A_restore_that_the_old_version_left_between_its_phases_is_completed()
    {
        var (stop, path, photo) = (TestContext.Current.CancellationToken, new Uri("/dav/photos/ann/a.jpg", UriKind.Relative), new byte[100_000]);
        await using var node = new NodeProcess { Command = Release };
        await node.StartAsync();
        var account = await node.Administration.AddSubscriberAsync("ann", "phone", stop);
        using var http = Phone.NewClient(node.Gateway, account.Id, account.Password);
        using var content = new ByteArrayContent(photo) { Headers = { ContentType = new("image/jpeg") } };
        Assert.Equal(HttpStatusCode.Created, (await http.PutAsync(path, content, stop)).StatusCode);
        Assert.True((await node.Administration.RunVaultAsync(stop)).Healthy);
        Assert.Equal(0, await node.StopAsync());
        Directory.Delete(node.DataFolder, recursive: true);
        var obstacle = Directory.CreateDirectory(Path.Combine(node.DataFolder, "node.json"));
        Assert.Equal(1, await RestoreAsync(node));
        Assert.Contains("The restore was interrupted", node.Log.ToString(), StringComparison.Ordinal);
        obstacle.Delete();

        node.Command = null;
        Assert.True(await RestoreAsync(node) == 0, node.Log.ToString());

        await node.StartAsync();
        Assert.Equal(photo, await http.GetByteArrayAsync(path, stop));
        Assert.Null((await node.Administration.GetRegionsAsync(stop)).Restoring);
    }

    private static async Task<int> RestoreAsync(NodeProcess node)
    {
        node.Set("Pim__Role", "restore");
        node.Launch();
        var exitCode = await node.WaitForExitAsync();
        node.Unset("Pim__Role");
        return exitCode;
    }
}
