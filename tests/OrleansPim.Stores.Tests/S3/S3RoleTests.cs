using System.Text;
using System.Web;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Cloud;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit;
using OrleansPim.Tests.Stores.Azure;
using OrleansPim.Tests.Stores.Sqlite;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: a region works with a role, and names the cause if it cannot. Method: a scripted token service on loopback, and a bucket in memory.</summary>
public sealed class S3RoleTests : IDisposable
{
    private static readonly BlobKey Key = new("a");

    private readonly TemporaryFolder _folder = new();
    private readonly TestClock _time = new();
    private readonly MemoryS3 _bucket = new();

    public S3RoleTests() => File.WriteAllText(TokenFile, "first-token\n");

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private string TokenFile => Path.Combine(_folder.Path, "token");

    public void Dispose()
    {
        _bucket.Dispose();
        _folder.Dispose();
    }

    [Fact]
    public async Task Requests_share_one_key_and_an_expired_key_is_renewed_with_the_current_token()
    {
        await using var sts = new ScriptedServer(TokenService.Key("ONE"), TokenService.Key("TWO"));
        using var store = Open(sts);

        await Task.WhenAll(Enumerable.Range(0, 8).Select(_ => store.ReadAsync(Key, Stop).AsTask()));

        Assert.Single(sts.Requests);
        AssertSignedWith("ONE");
        var form = HttpUtility.ParseQueryString(Encoding.ASCII.GetString(sts.LastBody));
        Assert.Equal(("AssumeRoleWithWebIdentity", TokenService.Role, "first-token"), (form["Action"], form["RoleArn"], form["WebIdentityToken"]));

        await File.WriteAllTextAsync(TokenFile, "second-token", Stop);
        _time.Advance(TimeSpan.FromHours(1));
        await store.ReadAsync(Key, Stop);

        AssertSignedWith("TWO");
        Assert.EndsWith("=second-token", Encoding.ASCII.GetString(sts.LastBody), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Failed_renewal_is_reported_while_the_previous_key_works()
    {
        await using var sts = new ScriptedServer(TokenService.Key("ONE"), TokenService.Error("403 Forbidden", "AccessDenied"));
        using var store = Open(sts);
        await store.ReadAsync(Key, Stop);
        _time.Advance(TimeSpan.FromMinutes(31));

        await store.ReadAsync(Key, Stop);
        while (((ICloudRegionStore)store).Credential.Failure is null)
            await Task.Delay(TimeSpan.FromMilliseconds(5), TimeProvider.System, Stop);
        await store.ReadAsync(Key, Stop);

        AssertSignedWith("ONE");
        Assert.Equal(2, sts.Requests.Count);
    }

    [Theory]
    [InlineData("403 Forbidden", "AccessDenied", RegionFailure.Denied), InlineData("400 Bad Request", "ExpiredTokenException", RegionFailure.Denied)]
    [InlineData("400 Bad Request", "Throttling", RegionFailure.Unreachable), InlineData("200 OK", "NoKey", RegionFailure.Unreachable)]
    public async Task Refusal_names_the_role_and_is_no_absence_and_is_retried_after_a_pause(string status, string code, RegionFailure reason)
    {
        await using var sts = new ScriptedServer(TokenService.Error(status, code), TokenService.Key("ONE"));
        using var store = Open(sts);

        var failure = await FailureOfAsync(store);
        await FailureOfAsync(store);
        _time.Advance(S3Limits.CredentialInterval);

        Assert.Equal((reason, false), (failure.Reason, failure.MayConcernOneBlob));
        Assert.All([TokenService.Role, code], word => Assert.Contains(word, failure.Message, StringComparison.Ordinal));
        Assert.All(["their text", "first-token"], word => Assert.DoesNotContain(word, failure.ToString(), StringComparison.Ordinal));
        Assert.Empty(_bucket.LastHeaders);
        Assert.Null(await store.ReadAsync(Key, Stop));
    }

    [Fact]
    public async Task Caller_stops_waiting_for_a_silent_token_service()
    {
        await using var sts = new ScriptedServer(ScriptedServer.FallSilent(TokenService.Key("ONE")));
        using var store = Open(sts);
        using var deadline = new CancellationTokenSource();

        var (impatient, patient) = (store.ReadAsync(Key, deadline.Token).AsTask(), FailureOfAsync(store));
        await sts.Asked;
        await deadline.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => impatient);
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(RegionFailure.Unreachable, (await patient).Reason);
    }

    [Fact]
    public async Task Missing_token_file_is_named()
    {
        await using var sts = new ScriptedServer();
        using var store = Open(sts);
        File.Delete(TokenFile);

        Assert.Contains($"WebIdentityTokenFile {TokenFile}", (await FailureOfAsync(store)).Message, StringComparison.Ordinal);
        Assert.Empty(sts.Requests);
    }

    [Theory]
    [InlineData("RoleArn must be", "pim", "token", "https://sts.invalid", null), InlineData("RoleArn is required", null, "token", null, "key")]
    [InlineData("RoleArn cannot be", TokenService.Role, "token", "https://sts.invalid", "key")]
    [InlineData("WebIdentityTokenFile must", TokenService.Role, "other", "https://sts.invalid", null)]
    [InlineData("StsEndpoint is required", TokenService.Role, "token", null, null)]
    [InlineData("StsEndpoint must", TokenService.Role, "token", "http://sts.invalid", null)]
    public void Wrong_settings_are_named(string failure, string? role, string file, string? service, string? key)
    {
        var options = MemoryS3.NewOptions();
        (options.RoleArn, options.WebIdentityTokenFile, options.StsEndpoint) = (role, Path.Combine(_folder.Path, file), service);
        (options.AccessKey, options.SecretKey) = (key, key);

        Assert.StartsWith(failure, Assert.Single(S3RegionStoreOptionsValidator.FailuresOf(options)), StringComparison.Ordinal);
    }

    [Theory, InlineData("eu-central-1", "sts.eu-central-1.amazonaws.com"), InlineData("cn-north-1", "sts.cn-north-1.amazonaws.com.cn")]
    public void Address_of_the_default_service_follows_from_the_region_alone(string region, string host) =>
        Assert.Equal(host, S3Role.ServiceOf(new S3RegionStoreOptions { Region = region }).Host);

    private static Task<RegionUnavailableException> FailureOfAsync(S3RegionStore store) =>
        Assert.ThrowsAsync<RegionUnavailableException>(() => store.ReadAsync(Key, Stop).AsTask());

    private void AssertSignedWith(string id) =>
        Assert.All([$"Credential={id}/", $"session-of-{id}"], text => Assert.Contains(text, _bucket.LastHeaders, StringComparison.Ordinal));

    private S3RegionStore Open(ScriptedServer sts)
    {
        var options = MemoryS3.NewOptions();
        (options.AccessKey, options.SecretKey) = (null, null);
        (options.RoleArn, options.WebIdentityTokenFile, options.StsEndpoint) = (TokenService.Role, TokenFile, sts.Address.AbsoluteUri);
        Assert.Empty(S3RegionStoreOptionsValidator.FailuresOf(options));
        return new S3RegionStore(options, _bucket, _time);
    }
}
