using System.Collections.Concurrent;
using System.Net;
using Amazon.S3.Model;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: only a server that honours conditions gets a write. Method: SeaweedFS, MinIO, and SeaweedFS with some responses falsified.</summary>
[Trait("Category", "Slow")]
public sealed class S3ProbeTests(S3Fixture s3)
{
    private static readonly BlobKey Key = new("heads/ann");
    private static readonly byte[] Content = [1, 2, 3];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Minio_is_refused_by_every_process_and_then_answers_nothing()
    {
        await using var minio = await StartMinioAsync();
        var options = await CreateRegionAsync(minio);

        for (var process = 0; process < 2; process++)
        {
            using var store = new S3RegionStore(options);

            // A probe whose request times out has no verdict, and the next write repeats it.
            for (var attempt = 0; attempt < 10; attempt++)
            {
                if ((await FailureOfAsync(() => store.TryWriteAsync(Key, Content, null, Stop).AsTask())).Reason != RegionFailure.Unreachable)
                    break;
            }

            await AssertRefusedAsync(store, "replace absent");
        }

        Assert.All(await minio.NamesAsync("region", Stop), name => Assert.StartsWith(S3Probe.Prefix, name, StringComparison.Ordinal));
    }

    /// <summary>MinIO closes the connection after each refused write. The client reuses it unless the response says so.</summary>
    [Fact]
    public async Task No_request_follows_a_write_that_minio_has_refused_on_its_connection()
    {
        await using var minio = await StartMinioAsync();
        var options = await CreateRegionAsync(minio);
        var server = new Tampering();
        using var store = new S3RegionStore(options, server, TimeProvider.System);

        await FailureOfAsync(() => store.TryWriteAsync(Key, Content, null, Stop).AsTask());

        Assert.NotEmpty(server.RefusalsAnnouncedClose);
        Assert.DoesNotContain(false, server.RefusalsAnnouncedClose);
    }

    [Theory]
    [InlineData("create", "If-None-Match", "-write", HttpStatusCode.OK)]
    [InlineData("replace", "If-Match", "-write", HttpStatusCode.OK)]
    [InlineData("replace", "If-Match", "-write", HttpStatusCode.PreconditionFailed)]
    [InlineData("replace absent", "If-Match", "-absent", HttpStatusCode.OK)]
    [InlineData("race", "If-Match", "-race", HttpStatusCode.OK)]
    public async Task Server_that_ignores_a_condition_is_refused_at_that_step(string step, string header, string name, HttpStatusCode status)
    {
        var server = Tampering.Answering(
            request => request.Headers.NonValidated.Contains(header) && request.RequestUri!.AbsolutePath.EndsWith(name, StringComparison.Ordinal), status);
        using var store = new S3RegionStore(await s3.NewBucketAsync(), server, TimeProvider.System);

        await AssertRefusedAsync(store, step);
    }

    [Fact]
    public async Task Bucket_that_throttles_requests_of_every_kind_passes()
    {
        var seen = new ConcurrentDictionary<string, bool>(StringComparer.Ordinal);
        var server = Tampering.Answering(
            request => seen.TryAdd($"{request.Method} {request.RequestUri!.Query.Split('&', '=')[0]}", true), HttpStatusCode.ServiceUnavailable);
        using var store = Open(await s3.NewBucketAsync(), server);

        await store.ProbeAsync(Stop);

        Assert.InRange(seen.Count, 5, 8);
    }

    [Theory, InlineData("race", "If-Match"), InlineData("create race", "If-None-Match")]
    public async Task Race_that_times_out_is_repeated_twice(string step, string header)
    {
        var timeouts = 5;
        var server = Tampering.Answering(request => IsRacing(request) && timeouts-- > 0 ? throw new TimeoutException() : false, HttpStatusCode.OK);
        using var store = Open(await s3.NewBucketAsync(), server);

        var failure = await FailureOfAsync(() => store.ProbeAsync(Stop));
        Assert.Equal((RegionFailure.TimedOut, 2), (failure.Reason, timeouts));
        Assert.Contains($"its step \"{step}\"", failure.Message, StringComparison.Ordinal);

        await store.ProbeAsync(Stop);

        bool IsRacing(HttpRequestMessage request)
        {
            var path = request.RequestUri!.AbsolutePath;
            var isOfStep = path.Contains("s3-create-", StringComparison.Ordinal) == (step == "create race");
            return isOfStep && path.EndsWith(S3Probe.Raced, StringComparison.Ordinal) && request.Headers.NonValidated.Contains(header);
        }
    }

    [Fact]
    public async Task Two_winners_are_refused_although_a_third_write_times_out()
    {
        var writes = 0;
        var server = Tampering.Answering(IsAccepted, HttpStatusCode.OK);
        using var store = new S3RegionStore(await s3.NewBucketAsync(), server, TimeProvider.System, racers: 3);

        await AssertRefusedAsync(store, "race");

        bool IsAccepted(HttpRequestMessage request)
        {
            if (!request.Headers.NonValidated.Contains("If-Match") || !request.RequestUri!.AbsolutePath.EndsWith(S3Probe.Raced, StringComparison.Ordinal))
                return false;
            var number = Interlocked.Increment(ref writes);
            return number == 3 ? throw new TimeoutException() : number < 3;
        }
    }

    [Fact]
    public async Task Shared_probe_does_not_depend_on_the_scheduler_of_its_first_caller()
    {
        using var store = Open(await s3.NewBucketAsync());
        var (caller, previous) = (new RecordingContext(), SynchronizationContext.Current);
        SynchronizationContext.SetSynchronizationContext(caller);
        var probing = store.ProbeAsync(Stop);
        SynchronizationContext.SetSynchronizationContext(previous);

        await probing;

        Assert.False(caller.IsUsed);
    }

    [Fact]
    public async Task Server_whose_listing_ends_early_is_refused()
    {
        var server = new Tampering { RewriteListing = body => body.Replace("<IsTruncated>true", "<IsTruncated>false", StringComparison.Ordinal) };
        using var store = Open(await s3.NewBucketAsync(), server);

        await AssertRefusedAsync(store, "list");
    }

    [Fact]
    public async Task Bucket_with_object_lock_is_refused_before_anything_is_written()
    {
        var (server, name) = (await s3.GetAsync(), s3.NewName());
        await server.Admin.PutBucketAsync(new PutBucketRequest { BucketName = name, ObjectLockEnabledForBucket = true }, Stop);
        using var store = Open(S3Fixture.OptionsOf(server.Endpoint, name));

        Assert.Contains("has Object Lock", await AssertRefusedAsync(store, "object lock"), StringComparison.Ordinal);
        Assert.Empty(await server.NamesAsync(name, Stop));
    }

    [Fact]
    public async Task Concurrent_and_repeated_probes_pass_and_leave_the_same_invisible_objects()
    {
        var options = await s3.NewBucketAsync();
        var server = await s3.GetAsync();

        await Task.WhenAll(Enumerable.Range(0, 3).Select(async _ =>
        {
            using var process = new S3RegionStore(options);
            await process.ProbeAsync(Stop);
            Assert.Contains("SeaweedFS", Assert.Single(process.Warnings), StringComparison.Ordinal);
        }));
        var names = await server.NamesAsync(options.Bucket, Stop);
        var requests = new Tampering();
        using var store = Open(options, requests);
        await store.ProbeAsync(Stop);
        requests.Methods.Clear();
        var page = await store.ListAsync("", null, 1, Stop);

        Assert.Equal(10, names.Count);
        Assert.Equal(names, await server.NamesAsync(options.Bucket, Stop));
        Assert.Empty(page.Blobs);
        Assert.Null(page.After);
        Assert.Single(requests.Methods);
    }

    [Fact]
    public async Task After_the_probe_a_write_is_one_request()
    {
        var requests = new Tampering();
        using var store = Open(await s3.NewBucketAsync(), requests);
        var version = await store.TryWriteAsync(Key, Content, null, Stop);
        requests.Methods.Clear();

        Assert.NotNull(await store.TryWriteAsync(Key, Content, version, Stop));

        Assert.Equal(HttpMethod.Put, Assert.Single(requests.Methods));
    }

    [Fact]
    public async Task Unreachable_server_is_probed_when_it_returns()
    {
        var options = await s3.NewBucketAsync();
        var network = new Tampering();
        var works = network.Intercept;
        network.Intercept = _ => throw new HttpRequestException("No route.");
        using var store = Open(options, network);

        var failure = await FailureOfAsync(() => store.ProbeAsync(Stop));
        network.Intercept = works;

        Assert.Equal(RegionFailure.Unreachable, failure.Reason);
        Assert.NotNull(await store.TryWriteAsync(Key, Content, null, Stop));
        Assert.Equal(11, (await (await s3.GetAsync()).NamesAsync(options.Bucket, Stop)).Count);
    }

    [Fact]
    public async Task Write_that_stops_waiting_for_the_probe_is_never_sent_and_the_probe_continues()
    {
        var open = new TaskCompletionSource<HttpResponseMessage?>(TaskCreationOptions.RunContinuationsAsynchronously);
        using var store = Open(await s3.NewBucketAsync(), new Tampering { Intercept = _ => open.Task });
        using var timeout = new CancellationTokenSource();

        var write = store.TryWriteAsync(Key, Content, null, timeout.Token).AsTask();
        var probe = store.ProbeAsync(Stop);
        await timeout.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => write);
        open.SetResult(null);

        await probe;
        Assert.Null(await store.ReadAsync(Key, Stop));
    }

    [Fact]
    public async Task Read_only_credential_reads_and_lists_even_after_a_denied_write()
    {
        var options = await s3.NewBucketAsync();
        using var writer = Open(options);
        await writer.TryWriteAsync(Key, Content, null, Stop);
        options.AccessKey = S3Process.ReadOnlyKey;
        using var reader = Open(options);

        var failure = await FailureOfAsync(() => reader.TryWriteAsync(Key, Content, null, Stop).AsTask());

        Assert.Contains("s3:PutObject", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Content, (await reader.ReadAsync(Key, Stop))?.Content.ToArray());
        Assert.Single((await reader.ListAsync("", null, 10, Stop)).Blobs);
    }

    [Fact]
    public async Task Credential_without_the_permission_to_delete_writes_and_deletes_once_it_has_it()
    {
        var server = Tampering.Answering(request => request.Method == HttpMethod.Delete, HttpStatusCode.Forbidden);
        using var store = Open(await s3.NewBucketAsync(), server);
        var version = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;

        var failure = await FailureOfAsync(() => store.TryDeleteAsync(Key, version, Stop).AsTask());
        server.Intercept = _ => Task.FromResult<HttpResponseMessage?>(null);

        Assert.Contains("s3:DeleteObject", failure.Message, StringComparison.Ordinal);
        Assert.True(await store.TryDeleteAsync(Key, version, Stop));
    }

    [Fact]
    public async Task Server_that_deletes_unconditionally_gets_no_deletion()
    {
        var server = Tampering.Answering(request => request.Method == HttpMethod.Delete, HttpStatusCode.NoContent);
        using var store = Open(await s3.NewBucketAsync(), server);
        var version = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;
        server.Methods.Clear();

        var failure = await FailureOfAsync(() => store.TryDeleteAsync(Key, version, Stop).AsTask());

        Assert.Contains("ignores If-Match on a deletion", failure.Message, StringComparison.Ordinal);
        Assert.Contains(failure.Message, store.Warnings);
        Assert.Empty(server.Methods);
    }

    [Fact]
    public async Task Deleted_bucket_is_missing_and_neither_a_write_nor_a_probe_recreates_it()
    {
        var options = await s3.NewBucketAsync();
        using var running = Open(options);
        await running.TryWriteAsync(Key, Content, null, Stop);
        await (await s3.GetAsync()).DeleteBucketAsync(options.Bucket, Stop);
        options.AccessKey = S3Process.AdminKey;
        using var starting = Open(options);

        await FailureOfAsync(() => running.TryWriteAsync(Key, Content, null, Stop).AsTask());
        Func<Task>[] calls =
        [
            () => starting.ProbeAsync(Stop),
            () => starting.CreateAsync(Stop).AsTask(),
            () => running.ReadAsync(Key, Stop).AsTask(),
            () => running.ListAsync("", null, 1, Stop).AsTask(),
            () => running.TryWriteAsync(Key, Content, null, Stop).AsTask(),
        ];

        foreach (var call in calls)
            Assert.Equal(RegionFailure.Missing, (await FailureOfAsync(call)).Reason);
    }

    [Fact]
    public async Task Deleted_bucket_is_recreated_only_on_request()
    {
        var server = await s3.GetAsync();
        var options = S3Fixture.OptionsOf(server.Endpoint, s3.NewName());
        (options.AccessKey, options.MayCreateBucket) = (S3Process.AdminKey, true);
        using var store = Open(options);
        await store.CreateAsync(Stop);
        await server.DeleteBucketAsync(options.Bucket, Stop);

        var failure = await FailureOfAsync(() => store.CreateAsync(Stop).AsTask());
        using var ordered = new S3RegionStore(options, transport: null, TimeProvider.System, racers: 1) { MayReplaceDeleted = true };
        await ordered.CreateAsync(Stop);

        Assert.Contains("existed, but is gone", failure.Message, StringComparison.Ordinal);
        Assert.Null(await store.ReadAsync(Key, Stop));
    }

    [Fact]
    public async Task Late_deletion_spares_a_blob_that_was_recreated_from_the_same_bytes()
    {
        using var store = Open(await s3.NewBucketAsync());
        var first = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;
        await store.TryDeleteAsync(Key, first, Stop);
        await store.TryWriteAsync(Key, Content, null, Stop);

        Assert.False(await store.TryDeleteAsync(Key, first, Stop));
    }

    private static async Task<S3Process> StartMinioAsync()
    {
        Assert.SkipWhen(S3Program.Minio.Path is null, S3Program.Minio.Missing);
        return await S3Process.StartNewAsync(S3Program.Minio, Stop);
    }

    private static async Task<S3RegionStoreOptions> CreateRegionAsync(S3Process minio)
    {
        await minio.CreateBucketAsync("region", Stop);
        var options = S3Fixture.OptionsOf(minio.Endpoint, "region");
        options.AccessKey = S3Process.AdminKey;
        return options;
    }

    private static S3RegionStore Open(S3RegionStoreOptions options, HttpMessageHandler? transport = null) =>
        new(options, transport, TimeProvider.System, racers: 1);

    private static Task<RegionUnavailableException> FailureOfAsync(Func<Task> call) => Assert.ThrowsAsync<RegionUnavailableException>(call);

    private static async Task<string> AssertRefusedAsync(S3RegionStore store, string step)
    {
        var failure = await FailureOfAsync(() => store.TryWriteAsync(Key, Content, null, Stop).AsTask());

        Assert.Equal(RegionFailure.Denied, failure.Reason);
        Assert.Contains($"failed the probe's step \"{step}\"", failure.Message, StringComparison.Ordinal);
        Assert.Equal(failure.Message, (await FailureOfAsync(() => store.ReadAsync(Key, Stop).AsTask())).Message);
        Assert.Equal(failure.Message, (await FailureOfAsync(() => store.ListAsync("", null, 1, Stop).AsTask())).Message);
        Assert.Equal(failure.Message, (await FailureOfAsync(() => store.CreateAsync(Stop).AsTask())).Message);
        return failure.Message;
    }

    private sealed class RecordingContext : SynchronizationContext
    {
        public bool IsUsed { get; private set; }

        public override void Post(SendOrPostCallback d, object? state)
        {
            IsUsed = true;
            base.Post(d, state);
        }
    }
}
