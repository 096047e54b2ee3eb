using System.Net;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: the store works with the documented traits of real providers, or names the obstacle. Method: a bucket in memory.</summary>
public sealed class S3ProviderTests
{
    private static readonly BlobKey Key = new("a");
    private static readonly byte[] Content = [1, 2, 3];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Theory, InlineData(false), InlineData(true)]
    public async Task Flipped_bit_reaches_the_caller_with_a_version_that_replaces_it_whatever_the_ETag_is(bool isOpaque)
    {
        using var server = new MemoryS3 { HasOpaqueETags = isOpaque };
        using var store = server.Open();
        await store.TryWriteAsync(Key, Content, null, Stop);
        server.Rot("a");

        var damaged = (await store.ReadAsync(Key, Stop))!.Value;
        await store.TryWriteAsync(Key, Content, damaged.Version, Stop);

        Assert.Equal([1, 2, 2], damaged.Content.ToArray());
        Assert.Equal(Content, (await store.ReadAsync(Key, Stop))!.Value.Content.ToArray());
    }

    [Theory, InlineData(null), InlineData(HttpStatusCode.PreconditionFailed), InlineData(HttpStatusCode.BadRequest)]
    public async Task Probe_finds_the_form_of_ETags_and_writes_and_deletions_keep_it(HttpStatusCode? refusesQuotes)
    {
        using var server = new MemoryS3 { RefusesQuotes = refusesQuotes };
        using var store = server.Open();
        var first = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;

        var second = (await store.TryWriteAsync(Key, Content, first, Stop))!.Value;

        Assert.Null(await store.TryWriteAsync(Key, Content, first, Stop));
        Assert.False(await store.TryDeleteAsync(Key, first, Stop));
        Assert.True(await store.TryDeleteAsync(Key, second, Stop));
        Assert.Equal(refusesQuotes is not null, store.SendsBareETags);
    }

    [Fact]
    public async Task Server_that_refuses_every_deletion_is_reported_and_not_taken_for_a_lost_race()
    {
        using var server = new MemoryS3 { RefusesDeletions = true };
        using var store = server.Open();
        var version = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;

        var failure = await FailureOfAsync(() => store.TryDeleteAsync(Key, version, Stop).AsTask());

        Assert.Equal(RegionFailure.Denied, failure.Reason);
        Assert.Contains("refuses a deletion with the correct If-Match", failure.Message, StringComparison.Ordinal);
        Assert.Contains(failure.Message, store.Warnings);
    }

    [Fact]
    public async Task Server_without_path_style_URLs_works_with_virtual_hosted_ones()
    {
        using var server = new MemoryS3 { IsVirtualHosted = true };
        var options = MemoryS3.NewOptions();
        using var pathStyle = server.Open(options);
        options.VirtualHosted = true;
        using var store = server.Open(options);

        await FailureOfAsync(() => pathStyle.ReadAsync(Key, Stop).AsTask());
        await store.TryWriteAsync(Key, Content, null, Stop);

        Assert.Empty(S3RegionStoreOptionsValidator.FailuresOf(options));
        Assert.Equal(Key, Assert.Single((await store.ListAsync("", null, 10, Stop)).Blobs).Key);
    }

    [Theory, InlineData("http://127.0.0.1:1", "region"), InlineData("https://s3.invalid", "a.b"), InlineData("https://s3.invalid", "Region")]
    public void Virtual_hosted_URL_that_cannot_be_formed_is_a_wrong_setting(string endpoint, string bucket)
    {
        var options = S3Fixture.OptionsOf(endpoint, bucket);
        options.VirtualHosted = true;

        Assert.StartsWith("VirtualHosted needs", Assert.Single(S3RegionStoreOptionsValidator.FailuresOf(options)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Server_whose_creations_are_not_atomic_is_refused_also_by_a_later_process_that_would_not_see_it()
    {
        using var server = new MemoryS3 { HasRacyCreates = true };
        using var first = server.Open();
        using var later = server.Open();

        var failure = await FailureOfAsync(() => first.ProbeAsync(Stop));
        server.HasRacyCreates = false;

        Assert.Contains("step \"create race\". 8 of 8", failure.Message, StringComparison.Ordinal);
        Assert.Contains("An earlier probe found", (await FailureOfAsync(() => later.ProbeAsync(Stop))).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true, 10), InlineData(false, 10 + S3Probe.MostCreated)]
    public async Task Objects_of_the_probe_do_not_accumulate(bool mayDelete, int objects)
    {
        using var server = new MemoryS3 { MayDelete = mayDelete };
        using var connections = S3Connections.ForRegion(MemoryS3.NewOptions(), server, TimeProvider.System);
        var probe = new S3Probe(new S3Bucket(connections, "region", owner: null), racers: 2, TimeProvider.System);

        for (var start = 0; start < S3Probe.MostCreated + 2; start++)
            await new S3Admission(probe).AdmitAsync(Stop);

        Assert.Equal(objects, server.Count);
    }

    [Fact]
    public async Task Object_at_its_limit_of_versions_names_that_limit_and_keeps_its_content()
    {
        using var server = new MemoryS3 { VersionLimit = 3 };
        using var store = server.Open();
        BlobVersion? version = null;
        for (var write = 0; write < 3; write++)
            version = await store.TryWriteAsync(Key, Content, version, Stop);

        var failure = await FailureOfAsync(() => store.TryWriteAsync(Key, new byte[1], version, Stop).AsTask());

        Assert.Equal(RegionFailure.Full, failure.Reason);
        Assert.Contains("limit of versions per object", failure.Message, StringComparison.Ordinal);
        Assert.Equal(Content, (await store.ReadAsync(Key, Stop))!.Value.Content.ToArray());
    }

    [Fact]
    public async Task Credential_that_may_not_delete_is_told_so_and_the_blob_stays_listed()
    {
        using var server = new MemoryS3 { MayDelete = false };
        using var store = server.Open();
        var version = (await store.TryWriteAsync(Key, Content, null, Stop))!.Value;

        var failure = await FailureOfAsync(() => store.TryDeleteAsync(Key, version, Stop).AsTask());

        Assert.Contains("lacks s3:DeleteObject", failure.Message, StringComparison.Ordinal);
        Assert.Single((await store.ListAsync("", null, 10, Stop)).Blobs);
    }

    [Theory]
    [InlineData(null, false, "versioning disabled"), InlineData(null, true, null), InlineData(100, false, null), InlineData(100, true, "limit of versions")]
    public async Task Warning_appears_if_the_versioning_differs_from_the_setting(int? limit, bool withoutVersioning, string? warning)
    {
        using var server = new MemoryS3 { VersionLimit = limit };
        var options = MemoryS3.NewOptions();
        options.WithoutVersioning = withoutVersioning;
        using var store = server.Open(options);

        await store.ProbeAsync(Stop);

        Assert.Equal(warning is null ? 0 : 1, store.Warnings.Count);
        Assert.All(store.Warnings, text => Assert.Contains(warning!, text, StringComparison.Ordinal));
    }

    private static Task<RegionUnavailableException> FailureOfAsync(Func<Task> call) => Assert.ThrowsAsync<RegionUnavailableException>(call);
}
