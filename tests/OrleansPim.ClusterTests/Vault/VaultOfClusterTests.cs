using System.Net;
using Azure.Storage.Blobs;
using Azure.Storage.Sas;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clients;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Data;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Vault;

/// <summary>
/// Goal: a cluster that lost every region comes back, and no phone notices. Method: processes, each with no more rights than it needs, and <c>pim</c> as an
/// operator types it.
/// </summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class VaultOfClusterTests : IAsyncLifetime
{
    private const string VaultContainer = "vault";
    private const string Card = "one.vcf";

    private const int Photos = 3;
    private const int PhotoLength = 4 * 1024 * 1024;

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
        var phone = PhoneSteps.NewPhone(gateway.Gateway, account);
        var contacts = new ContactSource(seed: 5).Take(2);
        var contact = contacts[0].Text;
        Assert.Equal(HttpStatusCode.Created, (await phone.TryPutContactAsync(Card, contact))?.Status);
        var bob = await silo.Administration.AddSubscriberAsync("bob", "phone", Stop);
        var bobs = PhoneSteps.NewPhone(gateway.Gateway, bob);
        Assert.Equal(HttpStatusCode.Created, (await bobs.TryPutContactAsync(Card, contact))?.Status);
        await PutPhotosAsync(gateway.Gateway, bob);
        var token = new TokenDevice(gateway.Gateway, bob);
        Assert.All(await token.SyncAsync(), status => Assert.Equal(207, status));
        var held = token.Held("contacts").ToDictionary();

        var (owners, vault) = (await NameOwnersAsync(silo), await StartVaultAsync());
        var kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept is { Healthy: true, Subscribers: 2, CompleteAt: not null }, $"{kept}\n{vault.Log}");

        await RestoreOneAsync(phone, contact, silo, vault);

        await LoseAllRegionsAsync(silo, gateway, vault);

        // They start too early, and only the shard with ann gets through.
        silo.Launch();
        gateway.Launch();
        await RestoreFirstShardAsync(silo);

        await Eventually.HoldsAsync("the cluster serves", async () => await silo.IsReadyAsync() && await gateway.IsReadyAsync(), _cluster.ToString);
        Assert.Equal(contact, await phone.ReadAsync("contacts", Card));
        Assert.Equal(HttpStatusCode.Created, (await phone.TryPutContactAsync("two.vcf", contacts[1].Text))?.Status);
        await AssertOnHoldAsync(gateway.Gateway, bob, token);
        await AssertTrustAsync(silo, owners[^1]);
        await AssertRestoreCannotBeEndedAsync(silo, owners);
        await AssertOnHoldAsync(gateway.Gateway, bob, token);

        // Bob is not registered before he is restored, so only the progress of the restore counts him.
        var impact = await silo.Administration.GetImpactAsync(after: null, limit: 100, Stop);
        Assert.DoesNotContain(impact.Affected, one => one.State != AffectedSubscriber.Paused || one.Id == "bob");
        await vault.StartAsync();
        kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept is { Error: null, Forked.Count: 0 }, $"{kept}\n{vault.Log}");

        // From another machine, as it were.
        (await PimAsync("vault", "restore", "--all")).Succeeded();

        await Eventually.HoldsAsync("bob is served", async () => (await token.SyncAsync()).All(status => status == 207), silo.Log.ToString);
        Assert.Equal(held, token.Held("contacts").ToDictionary());
        Assert.Equal(contact, await bobs.ReadAsync("contacts", Card));
        await AssertPhotosAsync(gateway.Gateway, bob);
        Assert.Equal(contacts[1].Text, await phone.ReadAsync("contacts", "two.vcf"));
        await Eventually.HoldsAsync("the restore is over", async () => (await silo.Administration.GetRegionsAsync(Stop)).Restoring is null, silo.Log.ToString);
        kept = await vault.Administration.RunVaultAsync(Stop);
        Assert.True(kept.Healthy, $"{kept}\n{vault.Log}");
    }

    private async Task LoseAllRegionsAsync(NodeProcess silo, NodeProcess gateway, NodeProcess vault)
    {
        await vault.Administration.RunVaultAsync(Stop);
        await Task.WhenAll(silo.StopAsync(), gateway.StopAsync());
        foreach (var region in Enumerable.Range(0, _cluster.Accounts.Count))
            await _cluster.ContainerOf(region).DeleteAsync(cancellationToken: Stop);
        Assert.Equal(3, await vault.WaitForExitAsync());
    }

    private async Task<NodeProcess> StartVaultAsync()
    {
        var vault = _cluster.NewVault(
            [.. ReadersOfRegions(), ("Pim__Vault__Azure__ContainerUri", Signed(Vault, BlobContainerSasPermissions.Read | BlobContainerSasPermissions.List | BlobContainerSasPermissions.Create))]);
        vault.Set("Pim__Vault__RecoveryKeys__0", NodeProcess.RecoveryKey);
        await vault.StartAsync();
        return vault;
    }

    private static async Task<OperatorAdded[]> NameOwnersAsync(NodeProcess silo)
    {
        await silo.Administration.AddDeviceAsync("ann", "tablet", Stop);
        var tom = await silo.Administration.Trust.AddOperatorAsync("tom", "owner", days: null, Stop);
        return [tom, await silo.Administration.Trust.AddOperatorAsync("mia", "owner", days: null, Stop)];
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
    private async Task RestoreOneAsync(Phone phone, string contact, params NodeProcess[] processes)
    {
        // No process can do it alone, and none sends anybody to another one.
        foreach (var process in processes)
        {
            var sent = await Assert.ThrowsAsync<AdministrationException>(() => process.Administration.RestoreFromVaultAsync("ann", new VaultRestoreOrder(To: null), Stop));
            Assert.Contains("pim vault restore ann --direct", sent.Message, StringComparison.Ordinal);
        }

        // The vault may have the deletion by then.
        var then = TimeProvider.System.GetUtcNow().ToString("O", System.Globalization.CultureInfo.InvariantCulture);
        Assert.Equal(HttpStatusCode.NoContent, (await phone.TryDeleteAsync("contacts", Card))?.Status);
        var told = await PimAsync("vault", "restore", "ann", "--to", then, "--direct", "--dry-run");
        Assert.Contains("Items to restore: 1. Items to remove: 0.", told.Succeeded().Output, StringComparison.Ordinal);
        Assert.Null(await phone.ReadAsync("contacts", Card));
        Assert.Contains("--only-restores", (await PimAsync("vault", "restore", "ann", "--to", then, "--direct")).Succeeded().Output, StringComparison.Ordinal);
        await Eventually.HoldsAsync("the contact is back", async () => await phone.ReadAsync("contacts", Card) == contact, _cluster.ToString);

        // A restore of everybody asks first.
        var refused = await PimAsync("vault", "restore", "--all");
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("The regions already contain a deployment", refused.Output, StringComparison.Ordinal);
    }

    // Ann is in shard 0/2, and Bob in shard 1/2, which hangs after it has claimed its range. Both are killed while the first waits for the second.
    private async Task RestoreFirstShardAsync(NodeProcess silo)
    {
        await using var first = NewRestore();
        await using var second = NewRestore();
        using var proxy = new PacklessProxy(new Uri(second.Environment["Pim__Vault__Azure__ContainerUri"]));
        second.Set("Pim__Vault__Azure__ContainerUri", proxy.Address);
        foreach (var (index, shard) in ((NodeProcess[])[first, second]).Index())
        {
            shard.Set("Pim__Restore__Shard", $"{index}/2");
            shard.Set("Pim__DataPath", Path.Combine(_folder.Path, $"shard-{index}"));
            foreach (var (region, name) in NodeProcess.RegionNames.Index())
                shard.Set($"Pim__Recreate__{region}", name);
        }

        second.Launch();
        await Eventually.HoldsAsync("the second shard reads a pack", () => Task.FromResult(proxy.HasStalled), second.Log.ToString);
        first.Launch();
        await Eventually.HoldsAsync(
            "ann is restored",
            async () => await silo.IsReadyAsync() && (await silo.Administration.GetRegionsAsync(Stop)).Restoring is { Back: 1 },
            first.Log.ToString);
        await Task.WhenAll(first.KillAsync(), second.KillAsync());
        Assert.DoesNotContain("Phase 2", first.Log.ToString(), StringComparison.Ordinal);
    }

    private async Task AssertRestoreCannotBeEndedAsync(NodeProcess silo, OperatorAdded[] owners)
    {
        await Eventually.HoldsAsync(
            "the silo has the last progress report",
            async () => (await silo.Administration.GetRegionsAsync(Stop)).Restoring is { Back: 1, UnfinishedShards: "1/2" },
            silo.Log.ToString);
        var status = await AskAsync(silo, "status");
        Assert.Equal(1, status.ExitCode);
        Assert.Contains("1 of 2 subscribers are served", status.Output, StringComparison.Ordinal);
        Assert.Contains("Unfinished shards: 1/2.", status.Output, StringComparison.Ordinal);

        var end = await AskAsync(silo, "recover", "end");
        Assert.Equal(1, end.ExitCode);
        Assert.Contains("The recovery cannot be canceled.", end.Output, StringComparison.Ordinal);
        var all = await AskWithApprovalAsync(silo, owners, "recover", "--all");
        Assert.True(all.ExitCode != 0 && all.Output.Contains("a full restore is in progress", StringComparison.Ordinal), all.Output);
        var named = await AskWithApprovalAsync(silo, owners, "recover", "bob");
        Assert.True(named.ExitCode == 1 && named.Output.Contains("1 waiting", StringComparison.Ordinal), named.Output);
        await Assert.ThrowsAsync<AdministrationException>(() => silo.Administration.AddSubscriberAsync("bob", "new", Stop));
        var recovery = await silo.Administration.GetRecoveryAsync(Stop);
        var refused = await Assert.ThrowsAsync<AdministrationException>(() => silo.Administration.EndRecoveryAsync(recovery.Id!.Value, Stop));
        Assert.Contains("a full restore is in progress", refused.Message, StringComparison.Ordinal);
        Assert.True((await silo.Administration.GetRegionsAsync(Stop)).Restoring is { Back: 1, Total: 2, AreAllServed: false, UnfinishedShards: "1/2" });
    }

    // 401, 404 or an empty list would make a phone ask for a new password, or delete its copy.
    private static async Task AssertOnHoldAsync(Uri gateway, SubscriberAdded account, TokenDevice token)
    {
        Assert.All(await token.SyncAsync(), status => Assert.Equal(503, status));
        using var http = NewHttp(gateway, account);
        (string Method, string Path)[] requests =
        [
            ("PROPFIND", $"dav/addressbooks/{account.Id}/"), ("PROPFIND", $"dav/addressbooks/{account.Id}/contacts/"),
            ("GET", $"dav/addressbooks/{account.Id}/contacts/{Card}"), ("DELETE", $"dav/addressbooks/{account.Id}/contacts/{Card}"),
            ("PROPFIND", $"dav/calendars/{account.Id}/calendar/"), ("PROPFIND", $"dav/photos/{account.Id}/"), ("GET", $"dav/photos/{account.Id}/0.jpg"),
            ("GET", $"api/v1/subscribers/{account.Id}/changes"),
        ];
        foreach (var (method, path) in requests)
        {
            using var request = new HttpRequestMessage(new HttpMethod(method), new Uri(path, UriKind.Relative));
            if (method == "PROPFIND")
                request.Headers.Add("Depth", "1");
            using var answer = await http.SendAsync(request, Stop);
            Assert.True(answer is { StatusCode: HttpStatusCode.ServiceUnavailable, Headers.RetryAfter: not null }, $"{method} {path}: {answer}");
        }
    }

    // Without both owners' approval, the two-person rule would be what refuses the command.
    private async Task<ProgramResult> AskWithApprovalAsync(NodeProcess silo, OperatorAdded[] owners, params string[] arguments)
    {
        using var http = new HttpClient { BaseAddress = silo.AdministrationAddress };
        var trust = new AdministrationClient(http, owners[0].Token).Trust;
        var earlier = (await trust.ListApprovalsAsync(Stop)).Select(approval => approval.Id).ToList();
        Assert.Contains("needs approval", (await AskAsync(silo, arguments)).Output, StringComparison.Ordinal);
        var id = Assert.Single(await trust.ListApprovalsAsync(Stop), approval => !earlier.Contains(approval.Id)).Id;
        foreach (var owner in owners)
            await new AdministrationClient(http, owner.Token).Trust.ApproveAsync(id, Stop);
        return await AskAsync(silo, arguments);
    }

    // The output is wrapped at the width of the console.
    private async Task<ProgramResult> AskAsync(NodeProcess silo, params string[] arguments)
    {
        var variables = new Dictionary<string, string> { ["PIM_ADMIN_URL"] = silo.AdministrationAddress.ToString(), ["PIM_ADMIN_TOKEN"] = NodeProcess.Token };
        var result = await ExternalProgram.Dotnet.RunAsync(_folder.Path, variables, [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments]);
        return result with { Output = string.Join(' ', result.Output.Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries)) };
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
    private NodeProcess NewRestore() => _cluster.NewRestore(
        command: null, ("Pim__Vault__Azure__ContainerUri", Signed(Vault, BlobContainerSasPermissions.Read | BlobContainerSasPermissions.List)),
        ("Pim__Vault__RecoveryKeys__0", NodeProcess.RecoveryKey));

    private async Task<ProgramResult> PimAsync(params string[] arguments)
    {
        var folder = Directory.CreateDirectory(Path.Combine(_folder.Path, Path.GetRandomFileName()));
        await using var settings = NewRestore();
        return await ExternalProgram.Dotnet.RunAsync(folder.FullName, settings.Environment, [Path.Combine(AppContext.BaseDirectory, "pim.dll"), .. arguments]);
    }

    private static HttpClient NewHttp(Uri gateway, SubscriberAdded account)
    {
        return Phone.NewClient(gateway, account.Id, account.Password);
    }

    private static byte[] PhotoOf(int number)
    {
        var content = new byte[PhotoLength];
        new Random(number).NextBytes(content);
        return content;
    }

    private static async Task PutPhotosAsync(Uri gateway, SubscriberAdded account)
    {
        using var http = NewHttp(gateway, account);
        for (var photo = 0; photo < Photos; photo++)
        {
            using var content = new ByteArrayContent(PhotoOf(photo));
            using var stored = await http.PutAsync(new Uri($"dav/photos/{account.Id}/{photo}.jpg", UriKind.Relative), content, Stop);
            stored.EnsureSuccessStatusCode();
        }
    }

    private static async Task AssertPhotosAsync(Uri gateway, SubscriberAdded account)
    {
        using var http = NewHttp(gateway, account);
        for (var photo = 0; photo < Photos; photo++)
            Assert.Equal(PhotoOf(photo), await http.GetByteArrayAsync(new Uri($"dav/photos/{account.Id}/{photo}.jpg", UriKind.Relative), Stop));
    }
}
