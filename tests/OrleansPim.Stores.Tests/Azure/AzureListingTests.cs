using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.Faults;

namespace OrleansPim.Tests.Stores.Azure;

/// <summary>Goal: empty pages neither stall a listing nor hide a blob. Method: a scripted server.</summary>
public sealed class AzureListingTests
{
    private const string Line = "<Blob><Name>heads/ann</Name><Properties><Etag>0x8D</Etag><Content-Length>1</Content-Length></Properties></Blob>";
    private static readonly string Busy = ScriptedServer.Answer("503 Busy", "x-ms-request-id: 1\r\nx-ms-error-code: ServerBusy\r\n");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_listing_that_advances_is_resumed_however_often_it_is_interrupted()
    {
        var pages = Enumerable.Range(1, 2 * BoundedRetry.MaximumAttempts).ToList();
        await using var server = new ScriptedServer(pages.SelectMany(page => new[] { Page("", $"m{page}"), Busy }).Append(Page(Line, "")));
        using var store = NewStore(server);
        await using var wrapped = new FaultInjectionStore(store, TimeProvider.System);

        var listed = await Patient(wrapped).ListAsync("", null, 10, Stop);

        Assert.Equal("heads/ann", Assert.Single(listed.Blobs).Key.Value);
        Assert.Equal(pages.SelectMany(page => new[] { $"m{page}", $"m{page}" }).Prepend(""), server.Requests.Select(MarkerOf));
    }

    [Fact]
    public async Task A_listing_that_stops_advancing_fails_and_the_next_listing_skips_nothing()
    {
        await using var server = new ScriptedServer([Page("", "m1"), .. Enumerable.Repeat(Busy, 2 * BoundedRetry.MaximumAttempts), Page(Line, "")]);
        using var store = NewStore(server);
        var patient = Patient(store);

        await Assert.ThrowsAsync<RegionUnavailableException>(() => patient.ListAsync("", null, 10, Stop).AsTask());

        Assert.Single((await patient.ListAsync("", null, 10, Stop)).Blobs);
        Assert.Equal("", MarkerOf(server.Requests[^1]));
    }

    [Fact]
    public async Task Endless_empty_pages_end_in_a_failure()
    {
        await using var server = new ScriptedServer(Page("", "last"), Page(Line, ""));
        using var store = NewStore(server);
        var cursor = new ListingCursor();
        while (cursor.EmptyPages < AzureLimits.EmptyPages - 1)
            cursor.Advance("earlier");

        await Assert.ThrowsAsync<RegionUnavailableException>(() => store.ListAsync("", null, 10, cursor, Stop).AsTask());

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task One_empty_page_proves_that_the_container_exists()
    {
        await using var server = new ScriptedServer(Page("", "m1"));
        using var store = NewStore(server);

        await store.CreateAsync(Stop);

        Assert.Single(server.Requests);
    }

    [Fact]
    public async Task Requests_name_the_pinned_API_version()
    {
        await using var server = new ScriptedServer(Page("", ""));
        using var store = NewStore(server);

        await store.ListAsync("", null, 10, Stop);

        Assert.Contains("x-ms-version: 2026-02-06\r\n", Assert.Single(server.Heads), StringComparison.Ordinal);
    }

    private static string Page(string lines, string next) => ScriptedServer.Answer(
        "200 OK",
        "x-ms-request-id: 1\r\nContent-Type: application/xml\r\n",
        $"<?xml version=\"1.0\"?><EnumerationResults><Blobs>{lines}</Blobs><NextMarker>{next}</NextMarker></EnumerationResults>");

    private static string MarkerOf(string request) => request.Split("marker=") is [_, var rest] ? rest.Split('&', ' ')[0] : "";

    private static AzureRegionStore NewStore(ScriptedServer server) =>
        new(new AzureRegionStoreOptions { ConnectionString = server.ConnectionString, Container = "region" });

    private static RetryingRegionStore Patient(IRegionStore store)
    {
        var options = new RegisterOptions { LaneMaximumDelay = TimeSpan.FromMilliseconds(1) };
        var clock = new ReplicaClock(TimeProvider.System, TimeSpan.FromMinutes(1));
        return new RetryingRegionStore(
            new Region(new RegionName("r0"), store), new RepairContext(new RandomIdSource(), TimeProvider.System, options, clock, NullLogger.Instance));
    }
}
