using System.Net;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: the races of a probe avoid timeouts, and are not weakened by them. Method: a bucket in memory, behind a faulty network.</summary>
public sealed class S3ProbeTimeoutTests
{
    private const int Racers = 2;
    private const string Seaweed = "SeaweedFS 30GB 4.18";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Creations_that_time_out_do_not_make_later_probes_skip_their_race()
    {
        using var server = new MemoryS3();
        using var store = Open(new RacingWrites(server, "s3-create-", "If-None-Match", ApplyAndTimeOutAsync));

        for (var probe = 0; probe <= S3Probe.MostCreated; probe++)
            await AssertTimedOutAsync(store);
    }

    [Fact]
    public async Task Repeated_race_of_creations_is_not_skipped_because_of_its_own_objects()
    {
        using var server = new MemoryS3 { MayDelete = false };
        for (var process = 1; process < S3Probe.MostCreated; process++)
        {
            using var earlier = server.Open();
            await earlier.ProbeAsync(Stop);
        }

        using var store = Open(new RacingWrites(server, "s3-create-", "If-None-Match", ApplyAndTimeOutAsync));

        await AssertTimedOutAsync(store);
    }

    /// <summary>The server accepts all concurrent writes, unless a late write has changed their object before them.</summary>
    [Fact]
    public async Task Late_write_of_a_race_that_timed_out_does_not_hide_two_winners_of_the_next()
    {
        var writes = 0;
        string? changedLate = null;
        using var server = new MemoryS3();
        using var store = Open(new RacingWrites(server, S3Probe.Raced, "If-Match", RespondAsync));

        var failure = await Assert.ThrowsAsync<RegionUnavailableException>(() => store.ProbeAsync(Stop));

        Assert.Contains("2 of 2 concurrent writes with the same If-Match were accepted", failure.Message, StringComparison.Ordinal);

        Task<HttpResponseMessage> RespondAsync(string path, Func<Task<HttpResponseMessage>> apply)
        {
            if (Interlocked.Increment(ref writes) > Racers)
                return Task.FromResult(Tampering.Answer(path == changedLate ? HttpStatusCode.PreconditionFailed : HttpStatusCode.OK));
            changedLate = path;
            throw new TimeoutException();
        }
    }

    /// <summary>SeaweedFS may admit only one waiting write after each of its growing pauses, so that the eighth misses the default timeout.</summary>
    [Fact]
    public async Task No_race_on_SeaweedFS_has_more_than_three_writers()
    {
        using var server = new MemoryS3 { ServerName = Seaweed };
        var creations = 0;
        var replacements = 0;
        var inner = new RacingWrites(server, "s3-create-", "If-None-Match", (_, apply) => CountAsync(ref creations, apply));
        var outer = new RacingWrites(inner, S3Probe.Raced, "If-Match", (_, apply) => CountAsync(ref replacements, apply));
        using var store = new S3RegionStore(MemoryS3.NewOptions(), outer, TimeProvider.System);

        await store.ProbeAsync(Stop);

        Assert.Equal((3, 2 * 3), (creations, replacements));

        static Task<HttpResponseMessage> CountAsync(ref int count, Func<Task<HttpResponseMessage>> apply)
        {
            Interlocked.Increment(ref count);
            return apply();
        }
    }

    [Fact]
    public async Task SeaweedFS_that_passes_only_the_first_round_is_refused()
    {
        var writes = 0;
        using var server = new MemoryS3 { ServerName = Seaweed };
        using var store = new S3RegionStore(MemoryS3.NewOptions(), new RacingWrites(server, S3Probe.Raced, "If-Match", RespondAsync), TimeProvider.System);

        var failure = await Assert.ThrowsAsync<RegionUnavailableException>(() => store.ProbeAsync(Stop));

        Assert.Contains("3 of 3 concurrent writes with the same If-Match were accepted", failure.Message, StringComparison.Ordinal);

        Task<HttpResponseMessage> RespondAsync(string path, Func<Task<HttpResponseMessage>> apply) =>
            Interlocked.Increment(ref writes) <= 3 ? apply() : Task.FromResult(Tampering.Answer(HttpStatusCode.OK));
    }

    private static S3RegionStore Open(RacingWrites network) => new(MemoryS3.NewOptions(), network, TimeProvider.System, Racers);

    private static async Task<HttpResponseMessage> ApplyAndTimeOutAsync(string path, Func<Task<HttpResponseMessage>> apply)
    {
        using var lost = await apply();
        throw new TimeoutException();
    }

    private static async Task AssertTimedOutAsync(S3RegionStore store)
    {
        var failure = await Assert.ThrowsAsync<RegionUnavailableException>(() => store.ProbeAsync(Stop));
        Assert.Equal(RegionFailure.TimedOut, failure.Reason);
    }

    /// <summary>Passes the writes that have a header, and a name in their path, to <paramref name="respond"/>.</summary>
    private sealed class RacingWrites(
        HttpMessageHandler server, string name, string header, Func<string, Func<Task<HttpResponseMessage>>, Task<HttpResponseMessage>> respond)
        : DelegatingHandler(server)
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var path = request.RequestUri!.AbsolutePath;
            var hasCondition = request.Method == HttpMethod.Put && request.Headers.NonValidated.Contains(header);
            var isRacing = hasCondition && path.Contains(name, StringComparison.Ordinal);
            return isRacing ? respond(path, ApplyAsync) : ApplyAsync();

            Task<HttpResponseMessage> ApplyAsync() => base.SendAsync(request, cancellationToken);
        }
    }
}
