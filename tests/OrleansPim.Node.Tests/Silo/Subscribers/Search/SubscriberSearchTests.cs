using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.Silo.Subscribers.Names;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.Stores.Faults;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Subscribers.Search;

/// <summary>Goal: whoever is there is found, and "nobody" is said only when it is true. Method: a node, changes behind the index's back, and regions that go.</summary>
[Trait("Category", "Slow")]
public sealed class SubscriberSearchTests : IAsyncLifetime
{
    private static readonly SubscriberProfile Nora = new() { Name = "Nora Müller", Email = "nora@example.org", Phone = "+49 171 1234567" };

    private readonly RunningNode _node = new() { MoreArguments = ["--Pim:Faults:Allowed=true"] };

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _node.InitializeAsync();
        await Subscriber("k1").ProvisionAsync(new ProvisionRequest { RequestId = NewRequest(), Device = new DeviceId("phone"), Profile = Nora }, Stop);
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Fact]
    public async Task Changed_profile_and_deleted_account_are_followed()
    {
        Assert.Equal(new FoundSubscriber("k1", Nora, IsDeleted: false, IsHeld: false), Assert.Single(await FindAsync("0171 123 45 67")));

        await Subscriber("k1").SetProfileAsync(NewRequest(), DeviceId.Administration, Nora with { Name = "Nora García" }, Stop);
        Assert.Empty(await FindAsync("muller"));
        Assert.Single(await FindAsync("garcia"));

        await Subscriber("k1").DeleteAccountAsync(Stop);
        foreach (var text in (string[])["K1", "garcia", "nora@example.org", "0171 1234567"])
            Assert.True(Assert.Single(await FindAsync(text)).IsDeleted);
        Assert.Empty(new EmailTable(Service<SubscriberIndex>().View).Find("nora@example.org"));

        await Subscriber("k1").ReturnAccountAsync(Stop);
        Assert.Single(await FindAsync("nora@example.org"));
    }

    [Fact]
    public async Task Who_has_no_copy_of_the_profile_is_found_and_a_creation_that_broke_off_is_not()
    {
        var settings = Service<LedgerSettings>();
        await new LedgerExistence(settings, new LedgerId("nora-2")).ReachAsync(ExistenceStage.Provisioning, Stop);

        // As a restore from the vault leaves it.
        await using (var register = settings.NewRegister(new LedgerKeys(new LedgerId("k1")).Existence))
        {
            await register.AcquireAsync(Stop);
            await register.WriteAsync(LedgerExistence.Write(new LedgerId("k1"), ExistenceStage.Active, settings.Time.GetUtcNow(), "1.0"), settings.Ids.NextId(), Stop);
        }

        Assert.Equal("k1", Assert.Single(await FindAsync("nora")).Id);
        Assert.Equal((true, new ProfileCopy(Nora, IsEmailConfirmed: null)), await Service<ProfileSource>().ReadCopyAsync("k1", Stop));
    }

    [Fact]
    public async Task One_region_may_be_gone_and_without_two_no_search_says_that_there_is_nobody()
    {
        Assert.Single(await FindAsync("nora"));
        await CutOffAsync(0);
        await Subscriber("k1").SetProfileAsync(NewRequest(), DeviceId.Administration, Nora with { Name = "Nora García" }, Stop);
        Assert.Single(await FindAsync("garcia"));

        await CutOffAsync(1);
        var known = await Service<SubscriberSearch>().FindAsync("garcia", SearchResult.DefaultLimit, Stop);
        var unknown = await Service<SubscriberSearch>().FindAsync("somebody else", SearchResult.DefaultLimit, Stop);

        Assert.Equal(("k1", false), (Assert.Single(known.Subscribers).Id, known.IsComplete));
        Assert.Equal((0, false), (unknown.Subscribers.Count, unknown.IsComplete));
        await Assert.ThrowsAsync<UnavailableException>(() => Service<EmailDirectory>().FindAsync("somebody@example.org", Stop));
    }

    [Fact]
    public async Task Index_stops_at_its_memory_limit_and_no_lookup_says_that_there_is_nobody()
    {
        var ida = Nora with { Email = "ida@example.org" };
        await Subscriber("k2").ProvisionAsync(new ProvisionRequest { RequestId = NewRequest(), Device = new DeviceId("phone"), Profile = ida }, Stop);
        var index = new SubscriberIndex(
            Service<SubscriberListing>(), Service<RegionSet>(), Service<ProfileSource>(), Service<SubscriberRound>(), Service<TimeProvider>(),
            Service<IHostApplicationLifetime>())
        { MemoryLimit = IndexEntry.Of("k1", Nora).Memory * 3 / 2 };

        await index.FollowAsync(Service<TimeProvider>().GetTimestamp(), Stop);

        Assert.Equal((1, null), (index.View.Count, index.View.WholeAt));
        await Assert.ThrowsAsync<UnavailableException>(() => new EmailDirectory(index, Service<TimeProvider>()).FindAsync(ida.Email, Stop));
    }

    [Fact]
    public async Task Later_pages_of_many_suspensions_use_the_round_of_the_first()
    {
        var index = NewLargeIndex();
        var list = ActivatorUtilities.CreateInstance<SuspensionList>(_node.Node.Services, index);
        await list.ReadAsync(after: null, Stop);
        var round = index.View.WholeAt;

        await list.ReadAsync(after: "a", Stop);
        Assert.Equal(round, index.View.WholeAt);

        await list.ReadAsync(after: null, Stop);
        Assert.True(index.View.WholeAt > round);
    }

    [Fact]
    public async Task Empty_list_of_suspensions_says_so()
    {
        var listed = await CommandLine.RunAsync(_node, "suspension", "list");

        Assert.Equal("No device or subscriber is suspended.", listed.Output.Trim());
    }

    [Fact]
    public async Task Rebuild_of_the_names_reports_its_progress_while_it_runs()
    {
        foreach (var region in Service<ConfiguredRegions>().Breakable.Values)
            await region.InjectAsync(new Fault(FaultKind.Latency, TimeSpan.FromMilliseconds(300)), Stop);
        var rebuild = Service<NameRebuild>();

        var running = rebuild.RunAsync(Guid.NewGuid(), Stop);
        await Eventually.HoldsAsync("the rebuild reports its progress", () => rebuild.DescribeProgress() is not null);
        await running;

        Assert.Null(rebuild.DescribeProgress());
    }

    [Fact]
    public async Task Large_index_stays_current_for_two_rounds_and_a_minute()
    {
        var index = NewLargeIndex();

        await index.FollowAsync(Service<TimeProvider>().GetTimestamp(), Stop);

        var age = Service<TimeProvider>().GetElapsedTime(0, index.MaximumAge);
        Assert.True(index.View.Duration > TimeSpan.Zero);
        Assert.Equal(60 + (2 * index.View.Duration.TotalSeconds), age.TotalSeconds, tolerance: 1e-5);
        Assert.Null(index.Progress);
        Assert.Equal(0, Service<SubscriberIndex>().MaximumAge);
    }

    [Fact]
    public async Task Command_shows_who_was_found_and_tells_a_script_that_there_is_nobody()
    {
        var found = await CommandLine.RunAsync(_node, "subscriber", "find", "Mueller,", "Nora");
        var nobody = await CommandLine.RunAsync(_node, "subscriber", "find", "Meier");
        var nothing = await CommandLine.RunAsync(_node, "subscriber", "find", "?");

        Assert.Equal((0, 3, 2), (found.ExitCode, nobody.ExitCode, nothing.ExitCode));
        Assert.Matches("k1.*Nora Müller.*nora@example.org", found.Output);
    }

    private static RequestId NewRequest() => new RequestIdSource().Next();

    private T Service<T>()
        where T : notnull => _node.Node.Services.GetRequiredService<T>();

    private SubscriberIndex NewLargeIndex() => new(
        Service<SubscriberListing>(), Service<RegionSet>(), Service<ProfileSource>(), Service<SubscriberRound>(), Service<TimeProvider>(),
        Service<IHostApplicationLifetime>())
    { Few = 0 };

    private SubscriberClient Subscriber(string id) => Service<PimClient>().Operator.Subscriber(SubscriberId.Parse(id));

    private Task CutOffAsync(int region) =>
        Service<ConfiguredRegions>().Breakable[Service<RegionSet>().Regions[region].Name].InjectAsync(new Fault(FaultKind.Denied), Stop);

    // On a busy machine a round may take longer than a search waits.
    private async Task<IReadOnlyList<FoundSubscriber>> FindAsync(string text)
    {
        for (var attempt = 0; attempt < 30; attempt++)
        {
            if (await Service<SubscriberSearch>().FindAsync(text, SearchResult.DefaultLimit, Stop) is { IsComplete: true } result && !result.Subscribers.Any(one => one.IsHeld))
                return result.Subscribers;
        }

        throw new TimeoutException("No search was complete.");
    }
}
