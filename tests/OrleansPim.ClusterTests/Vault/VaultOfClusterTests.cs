using System.Net;
using System.Net.Http.Headers;
using System.Text;
using Azure.Storage.Blobs;
using Azure.Storage.Sas;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clients;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit.Azurite;

namespace OrleansPim.ClusterTests.Vault;

/// <summary>
/// Goal: a cluster that lost every region comes back, and no phone notices. Method: processes, each with no more rights than it needs, and <c>pim</c> as an
/// operator types it.
/// </summary>
[Trait("Category", "Slow")]
public sealed class VaultOfClusterTests : IAsyncLifetime
{
    private const string VaultContainer = "vault";
    private const string Card = "one.vcf";

    /// <summary>Bob's photos take a restore some seconds, in which it is stopped.</summary>
    private const int Photos = 12;
    private const int PhotoLength = 4 * 1024 * 1024;

    /// <summary>A head with changes in it is longer than one that was only begun.</summary>
    private const int WrittenHead = 700;

    private readonly ClusterProcesses _cluster = new();
    private readonly TemporaryFolder _folder = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        await _cluster.StartAccountsAsync();
        await Vault.CreateAsync(cancellationToken: Stop);
        await _cluster.InitializeRegionsAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Everybody_comes_back_into_new_containers_and_is_served_from_then_on()
    {
        var (silo, gateway) = (_cluster.NewSilo(), _cluster.NewGateway());
        await Task.WhenAll(silo.StartAsync(), gateway.StartAsync());
        var account = await silo.Administration.AddSubscriberAsync("ann", "phone", Stop);
        using var phone = new DavClient(gateway.Gateway, account);
        var contacts = new ContactSource(seed: 5).Take(2);
        var contact = contacts[0].Text;
        Assert.Equal(HttpStatusCode.Created, (await phone.PutContactAsync(Card, contact))?.StatusCode);
        var bob = await silo.Administration.AddSubscriberAsync("bob", "phone", Stop);
        using var bobs = new DavClient(gateway.Gateway, bob);
        Assert.Equal(HttpStatusCode.Created, (await bobs.PutContactAsync(Card, contact))?.StatusCode);
        await PutPhotosAsync(gateway.Gateway, bob);
        using var token = new TokenDevice(gateway.Gateway, bob);
        Assert.All(await token.SyncAsync(), status => Assert.Equal(207, status));
        var held = token.Held("contacts").ToDictionary();

        var (owner, vault) = (await NameOwnersAsync(silo), await StartVaultAsync());
        var kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept is { Healthy: true, Subscribers: 2, CompleteAt: not null }, $"{kept}\n{vault.Log}");

        await RestoreOneAsync(phone, contact, silo, vault);

        await vault.Administration.RunVaultAsync(Stop);
        await Task.WhenAll(silo.StopAsync(), gateway.StopAsync());
        foreach (var region in Enumerable.Range(0, _cluster.Accounts.Count))
            await _cluster.ContainerOf(region).DeleteAsync(cancellationToken: Stop);
        Assert.Equal(3, await vault.WaitForExitAsync());

        // They start too early, and the restore is stopped when ann is back and bob is not.
        silo.Launch();
        gateway.Launch();
        await BreakOffAsync();

        await Eventually.HoldsAsync("the cluster serves", async () => await silo.IsReadyAsync() && await gateway.IsReadyAsync(), _cluster.ToString);
        Assert.Equal(contact, await phone.GetAsync("contacts", Card));
        Assert.Equal(HttpStatusCode.Created, (await phone.PutContactAsync("two.vcf", contacts[1].Text))?.StatusCode);
        Assert.All(await token.SyncAsync(), status => Assert.Equal(503, status));
        using (var answer = await bobs.ListAsync("contacts"))
            Assert.True(answer is { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter: not null }, $"{answer}");
        await AssertTrustAsync(silo, owner);
        Assert.Equal(2, (await silo.Administration.GetRegionsAsync(Stop)).Restoring?.Total);
        var away = Assert.Single((await silo.Administration.GetImpactAsync(after: null, limit: 100, Stop)).Affected);
        Assert.Equal(("bob", "Not yet restored from the vault."), (away.Id, away.Detail));
        await vault.StartAsync();
        kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept is { Error: null, Forked.Count: 0 }, $"{kept}\n{vault.Log}");

        // From another machine, as it were.
        (await PimAsync("vault", "restore", "--all")).Succeeded();

        await Eventually.HoldsAsync("bob is served", async () => (await token.SyncAsync()).All(status => status == 207), silo.Log.ToString);
        Assert.Equal(held, token.Held("contacts").ToDictionary());
        Assert.Equal(contact, await bobs.GetAsync("contacts", Card));
        Assert.Equal(contacts[1].Text, await phone.GetAsync("contacts", "two.vcf"));
        await Eventually.HoldsAsync("the restore is over", async () => (await silo.Administration.GetRegionsAsync(Stop)).RecoveringSince is null, silo.Log.ToString);
        kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept.Healthy, $"{kept}\n{vault.Log}");
    }

    private async Task<NodeProcess> StartVaultAsync()
    {
        var vault = _cluster.NewVault(
            [.. ReadersOfRegions(), ("Pim__Vault__Azure__ContainerUri", Signed(Vault, BlobContainerSasPermissions.Read | BlobContainerSasPermissions.List | BlobContainerSasPermissions.Create))]);
        await vault.StartAsync();
        return vault;
    }

    private static async Task<OperatorAdded> NameOwnersAsync(NodeProcess silo)
    {
        await silo.Administration.AddDeviceAsync("ann", "tablet", Stop);
        await silo.Administration.Trust.AddOperatorAsync("tom", "owner", days: null, Stop);
        return await silo.Administration.Trust.AddOperatorAsync("mia", "owner", days: null, Stop);
    }

    // Who may do what is as before from the moment on from which anybody is served.
    private static async Task AssertTrustAsync(NodeProcess silo, OperatorAdded owner)
    {
        using var http = new HttpClient { BaseAddress = silo.AdministrationAddress };
        var client = new AdministrationClient(http, owner.Token);
        Assert.Equal(["tom", "mia"], (await client.Trust.ListOperatorsAsync(Stop)).Select(one => one.Name));
        var refused = await Assert.ThrowsAsync<AdministrationException>(() => client.QuarantineAsync("alpha", Stop));
        Assert.Contains("needs approval from an owner other than", refused.Message, StringComparison.Ordinal);
        Assert.Contains((await client.Trust.ListOrdersAsync(page: null, Stop)).Orders, order => order.What == "make a password for the device tablet");
    }

    // One person, while everybody is served; and everybody only where nobody is.
    private async Task RestoreOneAsync(DavClient phone, string contact, params NodeProcess[] processes)
    {
        // No process can do it alone, and none sends anybody to another one.
        foreach (var process in processes)
        {
            var sent = await Assert.ThrowsAsync<AdministrationException>(() => process.Administration.RestoreFromVaultAsync("ann", to: null, onlyMissing: false, isDryRun: false, Stop));
            Assert.Contains("pim vault restore ann --direct", sent.Message, StringComparison.Ordinal);
        }

        // The vault may have the deletion by then.
        var then = TimeProvider.System.GetUtcNow().ToString("O", System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal(HttpStatusCode.NoContent, (await phone.DeleteAsync("contacts", Card))?.StatusCode);
        var told = await PimAsync("vault", "restore", "ann", "--to", then, "--direct", "--dry-run");
        Assert.Contains("Items to restore: 1. Items to remove: 0.", told.Succeeded().Output, StringComparison.Ordinal);
        Assert.Null(await phone.GetAsync("contacts", Card));
        Assert.Contains("--only-restores", (await PimAsync("vault", "restore", "ann", "--to", then, "--direct")).Succeeded().Output, StringComparison.Ordinal);
        await Eventually.HoldsAsync("the contact is back", async () => await phone.GetAsync("contacts", Card) == contact, _cluster.ToString);

        // A restore of everybody asks first.
        var refused = await PimAsync("vault", "restore", "--all");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("The regions already contain a deployment", refused.Output, StringComparison.Ordinal);
    }

    private async Task BreakOffAsync()
    {
        await using var restore = NewRestore(["vault", "restore", "--all", .. NodeProcess.RegionNames.SelectMany(name => new[] { "--recreate", name })]);
        restore.Launch();
        await Eventually.HoldsAsync("ann is back", async () => restore.HasExited || await IsWrittenAsync("ann"), restore.Log.ToString);
        await restore.StopAsync();
        Assert.False(await IsWrittenAsync("bob"), $"Bob came back too fast for this test:\n{restore.Log}");
    }

    private BlobContainerClient Vault => new(_cluster.Accounts[0].ConnectionString, VaultContainer);

    private static string Signed(BlobContainerClient container, BlobContainerSasPermissions rights) =>
        container.GenerateSasUri(rights, TimeProvider.System.GetUtcNow().AddHours(1)).AbsoluteUri;

    private IEnumerable<(string Name, string Value)> ReadersOfRegions() => Enumerable.Range(0, _cluster.Accounts.Count).SelectMany(region => new[]
    {
        ($"Pim__Regions__{region}__Azure__ConnectionString", ""),
        ($"Pim__Regions__{region}__Azure__Container", ""),
        ($"Pim__Regions__{region}__Azure__ContainerUri", Signed(_cluster.ContainerOf(region), BlobContainerSasPermissions.Read | BlobContainerSasPermissions.List)),
    });

    // The settings of silos, and a credential that reads the vault, as in the shell of an operator.
    private NodeProcess NewRestore(string[]? arguments = null) => _cluster.NewRestore(
        arguments is null ? null : ["dotnet", Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments],
        ("Pim__Vault__Azure__ContainerUri", Signed(Vault, BlobContainerSasPermissions.Read | BlobContainerSasPermissions.List)));

    private async Task<ProgramResult> PimAsync(params string[] arguments)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder.Path, Path.GetRandomFileName()));
        await using var settings = NewRestore();
        return await ExternalProgram.Dotnet.RunAsync(folder.FullName, settings.Environment, [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments]);
    }

    // On a quorum, not only begun.
    private async Task<bool> IsWrittenAsync(string subscriber)
    {
        var written = 0;
        for (var region = 0; region < _cluster.Accounts.Count; region++)
        {
            var container = _cluster.ContainerOf(region);
            if (!await container.ExistsAsync(Stop))
                continue;
            await foreach (var head in container.GetBlobsAsync(new() { Prefix = $"heads/{subscriber}" }, Stop))
                written += head.Properties.ContentLength > WrittenHead ? 1 : 0;
        }

        return written >= 2;
    }

    private static async Task PutPhotosAsync(Uri gateway, SubscriberAdded account)
    {
        using var http = new HttpClient { BaseAddress = gateway };
        http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String(Encoding.UTF8.GetBytes($"{account.Id}:{account.Password}")));
        var random = new Random(6);
        for (var photo = 0; photo < Photos; photo++)
        {
            var content = new byte[PhotoLength];
            random.NextBytes(content);
            using var stored = await http.PutAsync(new Uri($"dav/photos/{account.Id}/{photo}.jpg", UriKind.Relative), new ByteArrayContent(content), Stop);
            stored.EnsureSuccessStatusCode();
        }
    }
}
