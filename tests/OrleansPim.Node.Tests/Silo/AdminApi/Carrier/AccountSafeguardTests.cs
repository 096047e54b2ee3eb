using System.Diagnostics.Metrics;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Subscribers.Accounts;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Carrier;

/// <summary>Goal: limits, approvals and suspensions hold for people, in an upgrade and in bulk. Method: a node for each test.</summary>
public sealed class AccountSafeguardTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact, Trait("Category", "Slow")]
    public async Task With_one_owner_deletions_count_towards_the_limit_and_with_two_a_share_needs_both()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Admin:AccountsPerHour=3"] };
        await node.InitializeAsync();
        using var billing = await Billing.AddAsync(node, "billing", share: 1);
        var (olga, sam) = (await Billing.AddTokenAsync(node, "olga", "owner"), await Billing.AddTokenAsync(node, "sam", "support"));
        var (phone, since) = (await CommandLine.AddPhoneAsync(node, "ann"), $"{TimeProvider.System.GetUtcNow():O}");
        var exits = new List<int> { (await RunAsync(sam, "device revoke ann phone")).ExitCode };

        foreach (var id in (string[])["a", "b", "c"])
        {
            await billing.Api.ProvisionAsync(id, new NewAccount(), Stop);
            exits.Add((await RunAsync(sam, $"subscriber delete {id}")).ExitCode);
        }

        Assert.Equal([0, 0, 0, 1], exits);
        Assert.Contains("Accounts changed: 3.", (await RunAsync(olga, $"operator undo sam --since {since}")).Output, StringComparison.Ordinal);
        Assert.Equal(207, (await phone.SyncAsync(phone.Contacts, string.Empty)).Code);
        await Billing.AddTokenAsync(node, "otto", "owner");
        Assert.Contains("needs approval", (await RunAsync(olga, "operator grant billing --accounts 100")).Error, StringComparison.Ordinal);
        Assert.Equal(AccountStatus.Deleted, (await billing.Api.DeleteAsync("c", Stop)).Status);
        (await RunAsync(olga, "operator grant billing --accounts 0")).Succeeded();

        Task<CommandLine> RunAsync(string token, string line) => CommandLine.RunAsync(node, [.. line.Split(' '), "--token", token, "--reason", "test"]);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task One_of_two_owners_cannot_multiply_the_limit_with_new_tokens()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        using var olga = new Billing(node.NewAdministrationClient(withToken: false), await Billing.AddTokenAsync(node, "olga", "owner"));
        using var otto = new Billing(node.NewAdministrationClient(withToken: false), await Billing.AddTokenAsync(node, "otto", "owner"));

        var answers = await Task.WhenAll(Enumerable.Range(0, 14).Select(number => AddAsync($"p{number}", number % 2 == 0 ? "operator" : "support")));

        Assert.Equal(10, answers.Count(status => status == 201));
        var made = $"p{Array.IndexOf(answers, 201)}";
        await olga.SendAsync("DELETE", $"operators/{made}");
        Assert.Equal((412, 412, 201), (await AddAsync(made, "viewer"), await AddAsync("more", "operator"), await AddAsync("looks", "viewer")));
        var pending = JsonElement.Parse((await olga.SendAsync("POST", "operators/more?role=operator")).Text).GetProperty("approval").GetString();
        await otto.SendAsync("POST", $"approvals/{pending}");
        Assert.Equal(201, await AddAsync("more", "operator"));

        async Task<int> AddAsync(string name, string role) => (await olga.SendAsync("POST", $"operators/{name}?role={role}")).Status;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Largest_file_of_a_plan_replaces_the_default_in_both_directions()
    {
        const int MiB = 1024 * 1024;
        await using var node = new RunningNode { MoreArguments = [$"--Pim:Gateway:MaximumPhotoLength={2 * MiB}"] };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        Assert.Equal((413, 413), await PutAsync(3 * MiB));

        (await CommandLine.RunAsync(node, "subscriber", "plan", "ann", "--largest-file", "3MiB")).Succeeded();

        Assert.Equal((201, 200), await PutAsync(3 * MiB));
        Assert.Equal((413, 413), await PutAsync((3 * MiB) + 1));
        (await CommandLine.RunAsync(node, "subscriber", "plan", "ann", "--largest-file", "1MiB")).Succeeded();
        Assert.Equal((413, 413), await PutAsync(MiB + 1));
        (await CommandLine.RunAsync(node, "suspension", "add", "ann")).Succeeded();
        Assert.Equal((429, 429), await PutAsync(10));

        async Task<(int Dav, int Json)> PutAsync(int length) => (
            await SendAsync($"{phone.Photos}dav-{length}.jpg", length),
            await SendAsync($"/api/v1/subscribers/ann/content?kind=photos&name=json-{length}.jpg&requestId={Guid.NewGuid()}", length));

        async Task<int> SendAsync(string path, int length) =>
            (await phone.SendAsync("PUT", path, new ByteArrayContent(new byte[length]), ("Expect", "100-continue"))).Code;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Suspension_from_before_the_upgrade_moves_into_the_ledger_and_never_lapses()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Replication:FormsFinalized=false"] };
        await node.InitializeAsync();
        var (services, phone) = (node.Node.Services, await CommandLine.AddPhoneAsync(node, "ann"));
        (await CommandLine.RunAsync(node, "suspension", "add", "ann")).Succeeded();
        (await CommandLine.RunAsync(node, "suspension", "add", "ann", "phone")).Succeeded();
        var listed = (await CommandLine.RunAsync(node, "suspension", "list")).Output;
        await Eventually.HoldsAsync("the gateway refuses the phone", async () => await PollAsync() == 429);
        Assert.Null(await FindSuspensionAsync());
        foreach (var line in (string[])["subscriber plan ann --quota 1GiB", "operator add billing --role program"])
            Assert.Contains("pim upgrade finalize", (await CommandLine.RunAsync(node, line.Split(' '))).Error, StringComparison.Ordinal);

        (await CommandLine.PipeAsync(node, "yes\n", "upgrade", "finalize")).Succeeded();
        await services.GetRequiredService<AccountControl>().RunAsync(Stop);

        await Eventually.HoldsAsync(
            "only the device is left in the list", async () => await services.GetRequiredService<SuspensionStore>().ReadAsync(Stop) is [{ Device: "phone" }]);
        Assert.Equal("admin.token", (await FindSuspensionAsync())?.By);
        Assert.Equal(listed, (await CommandLine.RunAsync(node, "suspension", "list")).Output);
        (await CommandLine.RunAsync(node, "suspension", "remove", "ann", "phone")).Succeeded();
        Assert.Equal(429, await PollAsync());
        (await CommandLine.RunAsync(node, "suspension", "remove", "ann")).Succeeded();
        await Eventually.HoldsAsync("the phone is served", async () => await PollAsync() == 207);

        async Task<int> PollAsync() => (await phone.SyncAsync(phone.Contacts, string.Empty)).Code;

        async Task<AccountSuspension?> FindSuspensionAsync() =>
            (await services.GetRequiredService<PimClient>().Operator.Subscriber(SubscriberId.Parse("ann"))
                .GetInfoAsync(ReadConsistency.Linearizable, Stop)).Suspension;
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Account_on_hold_can_be_suspended_and_its_ledger_takes_the_suspension_afterwards()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (store, phone) = (node.Node.Services.GetRequiredService<SuspensionStore>(), await CommandLine.AddPhoneAsync(node, "ann"));
        using var http = new HttpClient { BaseAddress = node.Administration };
        var carrier = new CarrierClient(http, node.Token);
        Assert.False((await carrier.GetAsync("ann", Stop)).AreListingsPaused);
        (await CommandLine.RunAsync(node, "recover", "begin")).Succeeded();
        await Eventually.HoldsAsync("the account is on hold", async () => (await phone.SyncAsync(phone.Contacts, string.Empty)).Code == 503);
        Assert.Equal("OnHold", (await Assert.ThrowsAsync<AdministrationException>(() => carrier.GetAsync("ann", Stop))).Reason);

        (await CommandLine.RunAsync(node, "suspension", "add", "ann")).Succeeded();

        Assert.Single(await store.ReadAsync(Stop));
        (await CommandLine.RunAsync(node, "recover", "--all")).Succeeded();
        await node.Node.Services.GetRequiredService<AccountControl>().RunAsync(Stop);
        await Eventually.HoldsAsync("the list is empty", async () => await store.ReadAsync(Stop) is []);
        Assert.Matches("Suspended .* by admin.token", (await CommandLine.RunAsync(node, "subscriber", "show", "ann")).Output);
        Assert.True((await carrier.GetAsync("ann", Stop)).AreListingsPaused);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Thousands_of_suspensions_need_no_person_and_the_last_costs_no_more_than_the_first()
    {
        // Twice as many as the shared list could hold.
        const int Count = 2 * SuspensionStore.MaximumCount;
        const int Part = Count / 10;
        await using var node = new RunningNode();
        await node.InitializeAsync();
        using var billing = await Billing.AddAsync(node, "billing", Count);
        await Billing.AddTokenAsync(node, "olga", "owner");
        await Billing.AddTokenAsync(node, "otto", "owner");
        var options = new ParallelOptions { MaxDegreeOfParallelism = 32, CancellationToken = Stop };
        await Parallel.ForAsync(0, Count + 1, options, async (number, stop) => await billing.Api.ProvisionAsync($"{number}", new NewAccount(), stop));
        var (requests, sum) = (new List<double>(), 0L);
        using var listener = CountRequests(node, count => Interlocked.Add(ref sum, count));

        for (var first = 0; first < Count; first += Part)
        {
            await Parallel.ForAsync(first, first + Part, options, async (number, stop) => await billing.Api.SuspendAsync($"{number}", stop));
            requests.Add(Interlocked.Exchange(ref sum, 0) / (double)Part);
        }

        TestContext.Current.TestOutputHelper!.WriteLine($"Region requests for one suspension: {string.Join(", ", requests.Select(one => $"{one:0}"))}");
        Assert.InRange(requests.TakeLast(3).Min(), 1, 1.2 * requests[0]);
        Assert.Equal(429, (await billing.SendAsync("PUT", $"v1/accounts/{Count}/suspension")).Status);
        using var http = node.NewAdministrationClient(withToken: false);
        Assert.Equal(Count, (await new AdministrationClient(http, node.Token).GetSuspensionsAsync(Stop)).Count);
        (await CommandLine.RunAsync(node, "audit", "verify")).Succeeded();
    }

    private static MeterListener CountRequests(RunningNode node, Action<long> add)
    {
        var (meters, listener) = (node.Node.Services.GetRequiredService<IMeterFactory>(), new MeterListener());
        listener.InstrumentPublished = (instrument, self) =>
        {
            if (instrument.Name == "pim.replica.ops" && instrument.Meter.Scope == meters)
                self.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, value, _, _) => add(value));
        listener.Start();
        return listener;
    }
}
