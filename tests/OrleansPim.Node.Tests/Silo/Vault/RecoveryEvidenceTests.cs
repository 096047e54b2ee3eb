using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Regions.Start;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Vault;
using OrleansPim.Stores.Sqlite;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo.Hosting.Doctor;
using OrleansPim.Tests.Vault;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a recovery uses all evidence that is left, and believes none that is outdated. Method: a node, a phone and pim.</summary>
[Trait("Category", "Slow")]
public sealed class RecoveryEvidenceTests : IAsyncDisposable
{
    private readonly Site _site = new();

    private Phone _phone = null!;
    private int _contacts;

    private string Witness => Path.Combine(_site.Data, "witness");

    private string Begin => $"pim recover begin --vault {_site.Vault} --data {_site.Data}";

    [Fact]
    public async Task Lost_head_is_not_replaced_by_the_vault_if_the_region_has_later_changes()
    {
        await BeginAsync();
        await ChangeWithoutBackupAsync(contacts: 400);
        LoseRegions("beta", "gamma");
        await DeleteAsync("alpha", "heads/ann");

        var begun = await _site.RunAsync(Begin);
        await _site.StartAsync();
        await _site.AwaitAllVotesAsync();
        (await _site.RunAsync("pim subscriber accept-loss ann")).Succeeded();

        Assert.Contains("ann has lost its head", begun.Output, StringComparison.Ordinal);
        Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}100.vcf")).Code);
    }

    [Fact]
    public async Task Recovery_of_regions_from_before_an_incomplete_restore_prints_the_command_that_returns_their_items()
    {
        const string command = "pim vault restore ann --only-missing";
        await BeginAsync();
        await _site.StopAsync();
        var pack = await BackUpContactAsync();
        await BackUpContactAsync();
        var oldRegions = Disaster.Names.Select(_site.RegionPath).ToDictionary(folder => folder, Copy);
        var aside = Path.Combine(_site.Folder, "pack");
        File.Move(pack, aside);
        LoseRegions("alpha", "beta", "gamma");
        Assert.Contains("ann is missing changes", (await _site.RunAsync("pim vault restore --all")).Output, StringComparison.Ordinal);
        await BackUpContactAsync();
        Assert.Equal((int)NodeExitCode.Incomplete, (await _site.RunAsync($"{command} --dry-run --direct")).ExitCode);
        await _site.StartAsync();
        Assert.Equal((int)NodeExitCode.Incomplete, (await _site.RunAsync($"{command} --dry-run")).ExitCode);
        await _site.StopAsync();
        File.Move(aside, pack);
        foreach (var (folder, copy) in oldRegions)
            PutBack(copy, folder);

        var begun = await _site.RunAsync(Begin);

        Assert.Contains($"Restore them later: {command}", begun.Output, StringComparison.Ordinal);
        Assert.Equal((int)NodeExitCode.Incomplete, begun.ExitCode);
        await _site.StartAsync();
        await _site.AwaitAllVotesAsync();
        (await _site.RunAsync("pim recover --all")).Succeeded();
        Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}1.vcf")).Code);
        Assert.NotEqual(200, (await Connect().GetAsync($"{_phone.Contacts}2.vcf")).Code);
        (await _site.RunAsync(command)).Succeeded();
        for (var contact = 1; contact <= _contacts; contact++)
            Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}{contact}.vcf")).Code);
    }

    [Fact]
    public async Task Refused_hold_of_all_subscribers_keeps_the_marks()
    {
        await BeginAsync();
        await _site.StopAsync();
        LoseRegions("alpha", "beta", "gamma");

        var begun = await _site.RunAsync($"{Begin} --hold-all");

        Assert.NotEqual(0, begun.ExitCode);
        Assert.True(File.Exists(Witness));
    }

    [Fact]
    public async Task Marks_that_are_older_than_the_vault_lift_no_hold()
    {
        var bob = await PutBackOldDataAsync();
        LoseRegions("beta", "gamma");

        var begun = await _site.RunAsync(Begin);
        await _site.StartAsync();
        await _site.AwaitAllVotesAsync();

        // Bob's mark agrees with the region and the vault, but it would not show a change after the last backup.
        Assert.Contains("that folder is an old copy too", begun.Output, StringComparison.Ordinal);
        Assert.Equal(503, (await bob.At(_site.Node!.GatewayAddress).PropfindAsync(bob.Contacts, 1, "<getetag/>")).Code);
    }

    [Fact]
    public async Task Node_with_an_old_data_folder_holds_everybody_and_continues_from_the_vault()
    {
        var bob = await PutBackOldDataAsync();
        var compared = Path.Combine(_site.Data, "vault.compared");

        // The vault fails after its footers have shown the loss, and later during the catch-up. It is gone after each failure.
        await AssertStartRefusedAsync((name, reads) => name == "vault.json" && reads.Any(read => read.StartsWith(PackName.Folder, StringComparison.Ordinal)));
        await AssertStartRefusedAsync((_, _) => true);
        await AssertStartRefusedAsync((_, _) => File.Exists(compared) && File.ReadAllText(compared).Trim() == "unfinished");
        await AssertStartRefusedAsync((_, _) => true);
        await _site.StartAsync();

        Assert.Equal(503, (await bob.At(_site.Node!.GatewayAddress).GetAsync($"{bob.Contacts}none.vcf")).Code);
        (await _site.RunAsync("pim recover --all")).Succeeded();
        await _site.StopAsync();
        await _site.StartAsync();
        Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}2.vcf")).Code);
        (await _site.RunAsync("pim subscriber show cat")).Succeeded();
        (await _site.RunAsync("pim vault run")).Succeeded();
    }

    [Fact]
    public async Task Node_serves_without_its_vault_and_holds_those_behind_it_when_it_returns()
    {
        var bob = await PutBackOldDataAsync();
        Directory.Move(_site.Vault, $"{_site.Vault}-away");
        await _site.StartAsync();
        Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}1.vcf")).Code);

        Directory.Move($"{_site.Vault}-away", _site.Vault);
        await _site.RunAsync("pim vault run");

        Assert.Equal(503, (await Connect().PropfindAsync(_phone.Contacts, 1, "<getetag/>")).Code);
        Assert.Equal(207, (await bob.At(_site.Node!.GatewayAddress).PropfindAsync(bob.Contacts, 1, "<getetag/>")).Code);
        (await _site.RunAsync("pim subscriber accept-loss ann")).Succeeded();
        (await _site.RunAsync("pim vault restore ann --only-missing")).Succeeded();
        (await _site.RunAsync("pim vault restore cat")).Succeeded();
        Assert.Equal(200, (await Connect().GetAsync($"{_phone.Contacts}2.vcf")).Code);
        Assert.Contains(" 0 on hold", (await _site.RunAsync("pim impact")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Silo_holds_the_subscribers_whom_the_vault_process_finds_behind_even_if_that_restarts()
    {
        await PutBackOldDataAsync();
        Dictionary<string, string> settings = new(_site.Settings) { ["Pim__Role"] = "vault", ["Pim__Vault__Path"] = _site.Vault };
        await using (var former = _site.Build(settings))
        {
            await former.StartAsync(CancellationToken.None);
            await former.Services.GetRequiredService<VaultKeeper>().RunAsync();
            await former.StopAsync(CancellationToken.None);
        }

        await using var vault = _site.Build(settings);
        await vault.StartAsync(CancellationToken.None);
        var keeper = vault.Services.GetRequiredService<VaultKeeper>();
        await keeper.RunAsync();
        Assert.Equal(["ann", "cat"], keeper.Marks.Select(mark => mark.Subscriber).Order());
        _site.Settings["Pim__Role"] = "silo";
        _site.Settings["Pim__Vault__Url"] = vault.AdministrationAddress.GetLeftPart(UriPartial.Authority);

        await _site.StartAsync();

        await Eventually.HoldsAsync(
            "ann and cat are on hold", async () => (await _site.RunAsync("pim impact")).Output.Contains(" 2 on hold", StringComparison.Ordinal));
        await Eventually.HoldsAsync("the fork is backed up", async () => (await keeper.RunAsync()) is { Error: null, Postponed.Count: 0 });
        await vault.StopAsync(CancellationToken.None);
    }

    [Fact]
    public async Task Full_restore_pauses_all_listings_and_creates_no_lost_account_empty()
    {
        await BeginAsync();
        var bob = await AddSubscriberAsync("bob");
        await ChangeWithoutBackupAsync(contacts: 1);
        LoseRegions("alpha", "beta", "gamma");

        (await _site.RunAsync("pim vault restore --all")).Succeeded();
        await _site.StartAsync();

        Assert.Equal(503, (await Connect().PropfindAsync(_phone.Contacts, 1, "<getetag/>")).Code);
        Assert.Equal(503, (await Connect().PropfindAsync("/dav/calendars/ann/", 1, "<displayname/>")).Code);
        Assert.Equal(503, (await bob.At(_site.Node!.GatewayAddress).PropfindAsync(bob.Contacts, 1, "<getetag/>")).Code);
        Assert.Equal(503, (await bob.At(_site.Node.GatewayAddress).PropfindAsync("/dav/calendars/bob/", 1, "<displayname/>")).Code);

        // Only Ann's mark proves a gap.
        var impact = (await _site.RunAsync("pim impact")).Output;
        Assert.Matches("ann.*paused: knownGap", impact);
        Assert.Matches("bob.*paused[^:]", impact);

        var lost = await AddSubscriberAsync("lea");
        Assert.Equal(503, (await lost.PropfindAsync(lost.Contacts, 1, "<getetag/>")).Code);

        // The recycling of a number was lost too, and the operator has created its successor again.
        string[] repeated = ["add 4917099 --new", "accept-loss 4917099.2 --history none", "delete 4917099"];
        foreach (var command in repeated)
            (await _site.RunAsync($"pim subscriber {command}")).Succeeded();
        await Eventually.HoldsAsync("the number is the successor's", async () =>
            (await _site.RunAsync("pim subscriber recycle 4917099")).Output.Contains("belongs to the account 4917099.2", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Mark_of_a_deleted_account_proves_that_it_lacks_nothing()
    {
        await BeginAsync();
        (await _site.RunAsync("pim subscriber delete ann")).Succeeded();
        await _site.StopAsync();
        LoseRegions("beta", "gamma");

        (await _site.RunAsync(Begin)).Succeeded();
        await _site.StartAsync();
        await _site.AwaitAllVotesAsync();

        Assert.Contains(" 0 on hold", (await _site.RunAsync("pim impact")).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Photo_that_no_survivor_has_is_not_called_safe_and_its_finding_can_be_ended()
    {
        await BeginAsync();
        var photo = $"{_phone.Photos}a.jpg";
        (await Connect().SendAsync("PUT", photo, new ByteArrayContent(new byte[50_000]))).EnsureSuccess();
        await _site.StopAsync();
        foreach (var region in Disaster.Names)
            await DeleteAsync(region, "content/");
        await _site.StartAsync();
        await _site.RunAsync("pim scrub");
        Assert.True(await IsLossReportedAsync());

        (await _site.RunAsync("pim vault give-up")).Succeeded();

        await Eventually.HoldsAsync("the finding ends", async () => !await IsLossReportedAsync());
        Assert.Contains("Keep the data on this device", (await Connect().GetAsync(photo)).Text, StringComparison.Ordinal);

        async Task<bool> IsLossReportedAsync() => (await _site.RunAsync("pim status")).Output.Contains("lost-everywhere", StringComparison.Ordinal);
    }

    [Fact]
    public async Task Region_is_not_refilled_on_the_volume_above_its_unmounted_disk()
    {
        var disk = Path.Combine(_site.Folder, "disk");
        var folder = Path.Combine(disk, "alpha");
        _site.SetRegions("alpha", "beta", "gamma");
        _site.Settings["Pim__Regions__0__Path"] = folder;
        await BeginAsync();
        await _site.StopAsync();
        var memory = new NodeMemoryFile(_site.Data);
        memory.Write(memory.Read()! with { Volumes = new Dictionary<string, string> { [folder] = disk } });
        Directory.Delete(folder, recursive: true);

        await _site.StartAsync();
        await AddContactsAsync(1);
        var diagnosis = await _site.RunAsync("pim doctor");

        Assert.Contains("Its disk is not mounted", diagnosis.Output, StringComparison.Ordinal);
        Assert.False(Directory.Exists(folder));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private static string Copy(string folder)
    {
        NewerRegionsTests.Copy(folder, $"{folder}-copy");
        return $"{folder}-copy";
    }

    private static void PutBack(string copy, string folder)
    {
        Directory.Delete(folder, recursive: true);
        Directory.Move(copy, folder);
    }

    private async Task BeginAsync()
    {
        _site.Settings["Pim__Vault__Interval"] = "01:00:00";
        await _site.StartAsync();
        _phone = await AddSubscriberAsync("ann");
        await AddContactsAsync(1);
    }

    // Leaves the node stopped. Only the vault has Ann's second contact and the account of Cat. Returns the phone of Bob, who lacks nothing.
    private async Task<Phone> PutBackOldDataAsync()
    {
        await BeginAsync();
        var bob = await AddSubscriberAsync("bob");
        await _site.StopAsync();
        var oldData = Copy(_site.Data);
        await _site.StartAsync();
        await AddContactsAsync(1);
        await AddSubscriberAsync("cat");
        await _site.StopAsync();
        PutBack(oldData, _site.Data);
        return bob;
    }

    // The predicate gets the name of a file, and those of all reads so far.
    private async Task AssertStartRefusedAsync(Func<string, IEnumerable<string>, bool> isUnreadable)
    {
        var folder = new WatchedVault(new VaultFolder(_site.Vault)) { IsThrottling = true };
        folder.IsUnreadable = name => isUnreadable(name, folder.Reads);
        _site.ReplaceServices = services => services.AddSingleton<IVaultStore>(_ => new LockedVault(folder, []));
        var refusal = await Assert.ThrowsAsync<StartRefusedException>(_site.StartAsync);
        _site.ReplaceServices = null;
        Assert.Contains("If the vault is lost", refusal.Message, StringComparison.Ordinal);
    }

    private async Task<Phone> AddSubscriberAsync(string id)
    {
        var added = await _site.AskAsync($"pim subscriber add {id}");
        return new Phone(_site.Node!.GatewayAddress, SubscriberId.Parse(id), added.GetProperty("password").GetString());
    }

    private Phone Connect() => _phone.At(_site.Node!.GatewayAddress);

    private async Task AddContactsAsync(int count)
    {
        for (var added = 0; added < count; added++)
        {
            var uid = $"{++_contacts}";
            (await Connect().PutCardAsync($"{uid}.vcf", Samples.Card(uid))).EnsureSuccess();
        }
    }

    // Leaves the node stopped, and returns the path of the pack with the contact.
    private async Task<string> BackUpContactAsync()
    {
        await _site.StartAsync();
        await AddContactsAsync(1);
        await _site.RunAsync("pim vault run");
        var packs = Directory.GetFiles(Path.Combine(_site.Vault, PackName.Folder), "*", SearchOption.AllDirectories);
        await _site.StopAsync();
        return packs.Order(StringComparer.Ordinal).Last();
    }

    // Leaves the node stopped.
    private async Task ChangeWithoutBackupAsync(int contacts)
    {
        await _site.StopAsync();
        var earlierVault = Copy(_site.Vault);
        await _site.StartAsync();
        await AddContactsAsync(contacts);
        await _site.StopAsync();
        PutBack(earlierVault, _site.Vault);
    }

    private void LoseRegions(params string[] names)
    {
        foreach (var name in names)
            Directory.Delete(_site.RegionPath(name), recursive: true);
    }

    private async Task DeleteAsync(string region, string prefix)
    {
        var stop = TestContext.Current.CancellationToken;
        await using var store = new SqliteRegionStore(_site.RegionPath(region));
        var page = await store.ListAsync(prefix, after: null, 100, stop);
        Assert.NotEmpty(page.Blobs);
        foreach (var blob in page.Blobs)
            Assert.True(await store.TryDeleteAsync(blob.Key, blob.Version, stop));
    }
}
