using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Google.Protobuf;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Subscribers.Garbage;
using OrleansPim.Tests.Grains.State;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim gc</c> does no work twice, and completes beside a writer. Method: a whole node, restarted or written during a run.</summary>
[Trait("Category", "Slow")]
public sealed class GarbageRunTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Interrupted_run_is_resumed_after_a_restart_and_the_next_run_examines_only_what_is_due()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber="] };
        await node.InitializeAsync();
        foreach (var id in (string[])["ann", "bob", "cy", "dee", "eve"])
            await CommandLine.AddPhoneAsync(node, id);
        using var http = node.NewAdministrationClient();
        using var refused = await http.PostAsync(new Uri("/admin/garbage?limit=0", UriKind.Relative), content: null, Stop);
        var first = await new AdministrationClient(http, node.Token).CollectGarbagePageAsync(null, 2, examinesAll: false, TimeSpan.FromMinutes(10), Stop);
        await node.StopAsync();
        await node.StartAsync();
        await node.AwaitReadyAsync();
        await node.AwaitHealthyAsync();

        Assert.Equal((HttpStatusCode.BadRequest, 2, "bob"), (refused.StatusCode, first.Examined, first.After));
        Assert.Equal((3, 3), await RunAsync(node));

        // One of them may have its monthly turn in these seconds.
        Assert.True(await RunAsync(node) is (5, <= 1));
        Assert.Equal((5, 5), await RunAsync(node, "--all"));
    }

    [Fact]
    public async Task Garbage_is_deleted_while_several_connections_write_without_a_gap()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Faults:Allowed=true"] };
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        await node.Node.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>("ann").WriteChunkAsync(new([1, 2, 3]), Stop);
        using var http = node.NewAdministrationClient();
        var administration = new AdministrationClient(http, node.Token);
        foreach (var region in (string[])["alpha", "beta", "gamma"])
            await administration.InjectFaultAsync(region, new FaultRequest("latency", DurationSeconds: 300, LatencyMilliseconds: 100), Stop);

        var collection = administration.CollectGarbageAsync("ann", TimeSpan.Zero, Stop);
        var written = await Task.WhenAll(Enumerable.Range(0, 3).Select(WriteAsync));

        Assert.True(await collection is { Copies: >= 3, Waiting: 0, Failures: [] });
        Assert.Equal(written.Sum() + 1, (await phone.PropfindAsync(phone.Contacts, 1, "<getetag/>")).Hrefs.Count);

        async Task<int> WriteAsync(int connection)
        {
            var count = 0;
            for (; !collection.IsCompleted; count++)
            {
                var uid = $"{connection}-{count}";
                (await phone.PutCardAsync($"{uid}.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{uid}\r\nFN:Ann\r\nEND:VCARD\r\n")).EnsureSuccess();
            }

            return count;
        }
    }

    /// <summary>Only a snapshot names Ann's chunk, so the collector, which follows the entries, takes it for garbage.</summary>
    [Fact]
    public async Task Failed_check_ends_one_run_and_is_reported_until_a_run_has_collected_that_subscriber()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Vault:Enabled=false"] };
        await node.InitializeAsync();
        var (phone, settings) = (await CommandLine.AddPhoneAsync(node, "ann"), node.Node.Services.GetRequiredService<LedgerSettings>());
        await CommandLine.AddPhoneAsync(node, "bob");
        (await phone.PutCardAsync("b.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:b\r\nFN:Bob\r\nEND:VCARD\r\n")).EnsureSuccess();
        await node.Node.Services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>("ann").WriteChunkAsync(new([1, 2, 3]), Stop);
        var hash = BlobHash.Of([1, 2, 3]).ToByteString();
        await WrongSnapshot.WriteAsync(
            settings, "ann", item => new StoredItem(item) { Body = ByteString.Empty, Length = 3, Content = new() { Sha256 = hash, Chunks = { hash } } });

        var stopped = await CommandLine.RunAsync(node, "gc", "--grace", "0");

        Assert.True(stopped.ExitCode != 0 && stopped.Error.Contains("failed a check", StringComparison.Ordinal), stopped.Output + stopped.Error);
        Assert.True((await new GarbageCursorStore(settings).ReadAsync(Stop)).Cursor is { FailedCheck: "ann", Succeeded: null });
        Assert.Contains("A check has stopped the garbage collector", (await CommandLine.RunAsync(node, "check")).Output, StringComparison.Ordinal);
        Assert.NotEqual(0, (await CommandLine.RunAsync(node, "gc", "--grace", "0")).ExitCode);
        Assert.True((await new GarbageCursorStore(settings).ReadAsync(Stop)).Cursor is { FailedCheck: "ann", Succeeded: null, Since: not null });
        Assert.Contains("unreferenced blobs: 1 ", (await CommandLine.RunAsync(node, "gc", "--dry-run")).Output, StringComparison.Ordinal);
        (await phone.PutCardAsync("b.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:b\r\nFN:Rob\r\nEND:VCARD\r\n")).EnsureSuccess();
        await RunAsync(node);
        Assert.Null((await new GarbageCursorStore(settings).ReadAsync(Stop)).Cursor.FailedCheck);
    }

    /// <summary>No check can see a bug in the delete itself before the first loss.</summary>
    [Fact]
    public async Task Version_that_has_deleted_live_blobs_collects_no_more_until_an_operator_insists()
    {
        await using var node = new RunningNode { MoreArguments = ["--Pim:Demo:Subscriber=", "--Pim:Vault:Enabled=false"] };
        await node.InitializeAsync();
        var (services, wiped) = (node.Node.Services, new ConcurrentDictionary<string, bool>());
        foreach (var id in Enumerable.Range(0, 12).Select(index => $"user-{index}"))
        {
            var phone = await CommandLine.AddPhoneAsync(node, id);
            (await phone.SendAsync("PUT", $"{phone.Photos}a.jpg", new ByteArrayContent(new byte[50_000]))).EnsureSuccess();
            await services.GetRequiredService<IGrainFactory>().GetGrain<ISubscriberGrain>(id).WriteChunkAsync(new([1, 2, 3]), Stop);
        }

        var settings = services.GetRequiredService<LedgerSettings>();
        var faulty = ActivatorUtilities.CreateInstance<GarbageSweep>(
            services, new SubscriberGarbage(settings with { Regions = settings.Regions.With(settings.Regions.Regions.Select(NewView)) }));
        await Assert.ThrowsAsync<UnavailableException>(() => faulty.RunPageAsync(null, 100, examinesAll: false, TimeSpan.Zero, Stop));
        var cohort = wiped.Count;

        await Record.ExceptionAsync(() => faulty.RunPageAsync(null, 100, examinesAll: false, TimeSpan.Zero, Stop));

        Assert.InRange(cohort, 1, 8);
        Assert.Equal(cohort, wiped.Count);
        Assert.Contains("pim gc --all", (await CommandLine.RunAsync(node, "gc")).Error, StringComparison.Ordinal);
        await RunAsync(node, "--all");
        await RunAsync(node);

        Region NewView(Region region)
        {
            var view = region.NewDetachedView(new GreedyStore(region.Store, wiped));
            view.Judge(region.Standing);
            return view;
        }
    }

    private static async Task<(int Subscribers, int Examined)> RunAsync(RunningNode node, params string[] options)
    {
        var run = await CommandLine.RunAsync(node, ["gc", "--json", .. options]);
        Assert.True(run.ExitCode == 0, run.Output + run.Error);
        using var report = JsonDocument.Parse(run.Output);
        return (report.RootElement.GetProperty("subscribers").GetInt32(), report.RootElement.GetProperty("examined").GetInt32());
    }

    /// <summary>Deletes all content of a subscriber together with any part of it.</summary>
    private sealed class GreedyStore(IRegionStore store, ConcurrentDictionary<string, bool> wiped) : IRegionStore
    {
        public async ValueTask<bool> TryDeleteAsync(BlobKey key, BlobVersion expected, CancellationToken cancellationToken)
        {
            if (!await store.TryDeleteAsync(key, expected, cancellationToken))
                return false;
            var prefix = key.Value[..(key.Value.LastIndexOf('/') + 1)];
            foreach (var other in (await store.ListAsync(prefix, after: null, 100, cancellationToken)).Blobs)
                wiped[prefix] = await store.TryDeleteAsync(other.Key, other.Version, cancellationToken);
            return true;
        }

        public ValueTask<Blob?> ReadAsync(BlobKey key, CancellationToken cancellationToken) => store.ReadAsync(key, cancellationToken);

        public ValueTask<BlobPage> ListAsync(string prefix, BlobKey? after, int limit, CancellationToken cancellationToken) =>
            store.ListAsync(prefix, after, limit, cancellationToken);

        public ValueTask<BlobVersion?> TryWriteAsync(BlobKey key, ReadOnlyMemory<byte> content, BlobVersion? expected, CancellationToken cancellationToken) =>
            store.TryWriteAsync(key, content, expected, cancellationToken);

        public ValueTask CreateAsync(CancellationToken cancellationToken) => store.CreateAsync(cancellationToken);
    }
}
