using System.Net;
using System.Net.Http.Json;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.Replication.Seals.Encryption;
using OrleansPim.Replication.Stores;
using OrleansPim.TestKit;

namespace OrleansPim.ClusterTests.Clusters;

/// <summary>The upgrade from a release before 0.5.0, which knows neither encryption nor private events.</summary>
/// <param name="version">The release, as <c>.ci/release</c> names it.</param>
public abstract class UnencryptedReleaseTests(string version) : ReleaseUpgradeTests(version)
{
    [Fact]
    public async Task Old_data_keeps_its_etags_and_sync_tokens_through_the_encryption_which_keeps_the_old_version_out()
    {
        await using var node = new NodeProcess { Command = Release };
        await node.StartAsync();
        var account = await node.Administration.AddSubscriberAsync("ann", "phone", Stop);
        await WriteAndReadAllAsync(node, account);
        var phone = PhoneSteps.NewPhone(node.Gateway, account);
        Assert.True((await phone.SendAsync("PUT", phone.Photos + "a.jpg", new string('p', 1_500_000))).IsSuccess);
        var before = await ReadAllAsync();
        Assert.NotEmpty(before.Photo);
        Assert.Equal(0, await node.StopAsync());
        node.Command = null;
        await node.StartAsync();

        Assert.True((await node.Administration.FinalizeUpgradeAsync(Stop)).Finalized);

        await Eventually.HoldsAsync("the regions are encrypted", async () =>
        {
            var isEncrypted = (await node.Administration.GetRegionsAsync(Stop)).Encryption is { Stage: EncryptionReport.Encrypted };
            Assert.Equal(before, await ReadAllAsync());
            return isEncrypted;
        }, node.Log.ToString);
        Assert.Equal(0, await node.StopAsync());
        var stored = node.ReadRegions().SelectMany(copy => copy.Blobs).ToList();
        Assert.DoesNotContain(stored, blob => !StoreBlobs.Contains(new BlobKey(blob.Key)) && BlobEnvelope.KeyOf(blob.Value) is null);
        node.Command = Release;
        node.Launch();
        await Eventually.HoldsAsync(
            "the old version gives up", () => Task.FromResult(node.HasExited || node.Log.Contains("marker is damaged")), node.Log.ToString);
        await node.KillAsync();
        Assert.Equal(stored, node.ReadRegions().SelectMany(copy => copy.Blobs));
        node.Command = null;
        await node.StartAsync();
        Assert.Equal(before, await ReadAllAsync());

        async Task<((string, string) Contacts, string Photo)> ReadAllAsync() =>
            (await ReadSyncStateAsync(phone, phone.Contacts), (await phone.GetAsync(phone.Photos + "a.jpg")).EnsureSuccess().Text);
    }

    // The old silo does not know the default level. No other level may take its place in a calendar.
    private protected override async Task CheckRollbackAsync(NodeProcess oldSilo, HttpClient http)
    {
        var (calendar, book) = (await GiveAsync("calendar", "calendar"), await GiveAsync("addressBook", "contacts"));
        Assert.True(calendar.Status == HttpStatusCode.ServiceUnavailable, calendar.Text);
        Assert.Contains("until the service is upgraded", calendar.Text, StringComparison.Ordinal);
        Assert.True(book.Status == HttpStatusCode.OK, book.Text);
        Assert.DoesNotContain("calendar", book.Text, StringComparison.Ordinal);

        async Task<(HttpStatusCode Status, string Text)> GiveAsync(string kind, string collection)
        {
            var share = new { kind, collection, with = "bob", access = "read-write-except-private" };
            using var answer = await http.PutAsJsonAsync("/api/v1/subscribers/ann/shares/given", share, Stop);
            return (answer.StatusCode, await answer.Content.ReadAsStringAsync(Stop));
        }
    }
}
