using System.Globalization;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Metering;
using OrleansPim.Stores.S3;
using OrleansPim.TestKit;
using OrleansPim.Tests.Stores.Azure;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>Goal: each call is one request, only the service's own response counts, and a failure names its cause. Method: a scripted server.</summary>
public sealed class S3AnswerTests : IDisposable
{
    private const string Own = "x-amz-request-id: 1\r\n";
    private const string Owner = "123456789012";
    private static readonly BlobVersion Version = new("1-1");
    private static readonly string Written = ScriptedServer.Answer("200 OK", $"{Own}ETag: \"2-1\"\r\nx-amz-version-id: 2\r\n");

    private readonly TestClock _time = new();
    private S3Connections? _connections;

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose() => _connections?.Dispose();

    [Theory, InlineData(true), InlineData(false)]
    public async Task Request_whose_response_is_lost_on_a_pooled_connection_is_not_repeated(bool isWrite)
    {
        await using var server = new ScriptedServer(Written, null, Error("412 Precondition Failed", "PreconditionFailed"));
        var bucket = Open(server);
        await WriteAsync(bucket);

        var failure = await FailureOfAsync(() => isWrite ? WriteAsync(bucket) : (Task)bucket.TryDeleteAsync("a", Version, Stop));

        Assert.Equal(RegionFailure.Unreachable, failure.Reason);
        Assert.Equal(2, server.Requests.Count);
    }

    [Fact]
    public async Task Write_is_one_round_trip_with_its_condition_and_the_owner()
    {
        await using var server = new ScriptedServer(Written);

        Assert.Equal(new BlobVersion("2-1"), await WriteAsync(Open(server)));

        var head = Assert.Single(server.Heads);
        Assert.All(
            ["If-Match: \"1-1\"", $"x-amz-expected-bucket-owner: {Owner}", "Content-Length: 19"],
            header => Assert.Contains($"\r\n{header}\r\n", head, StringComparison.OrdinalIgnoreCase));
        Assert.All(
            ["\r\nExpect:", "chunked", "trailer", "x-amz-checksum", "UNSIGNED-PAYLOAD"],
            word => Assert.DoesNotContain(word, head, StringComparison.OrdinalIgnoreCase));
    }

    [Theory]
    [InlineData("412 Precondition Failed", "PreconditionFailed"), InlineData("409 Conflict", "ConditionalRequestConflict")]
    [InlineData("404 Not Found", "NoSuchKey")]
    public async Task Failed_condition_is_a_lost_race(string status, string code)
    {
        await using var server = new ScriptedServer(Error(status, code), Error(status, code));
        var bucket = Open(server);

        Assert.Null(await WriteAsync(bucket));
        Assert.False(await bucket.TryDeleteAsync("a", Version, Stop));
        Assert.Equal(2, server.Requests.Count);
    }

    [Theory, InlineData("412 Precondition Failed"), InlineData("404 Not Found"), InlineData("200 OK")]
    public async Task Response_of_a_proxy_is_neither_success_nor_absence_nor_a_lost_race(string status)
    {
        await using var server = new ScriptedServer(Enumerable.Repeat(ScriptedServer.Answer(status, "ETag: \"1\"\r\n", "<html></html>"), 4));

        foreach (var call in CallsOf(Open(server)))
            Assert.Contains($"status {status[..3]} and no request id.", (await FailureOfAsync(call)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Success_without_an_ETag_or_a_listing_is_a_failure()
    {
        await using var server = new ScriptedServer(Enumerable.Repeat(ScriptedServer.Answer("200 OK", Own, "<html></html>"), 3));

        foreach (var call in CallsOf(Open(server))[..3])
            Assert.Contains("not from an S3 service", (await FailureOfAsync(call)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("403 Forbidden", "AccessDenied", RegionFailure.Denied, $"belongs to another account than {Owner}")]
    [InlineData("301 Moved Permanently", "PermanentRedirect", RegionFailure.Denied, "in another region, eu-west-1")]
    [InlineData("307 Temporary Redirect", "TemporaryRedirect", RegionFailure.Denied, "in another region, eu-west-1")]
    [InlineData("400 Bad Request", "AuthorizationHeaderMalformed", RegionFailure.Denied, "in another region, eu-west-1")]
    [InlineData("400 Bad Request", "ExpiredToken", RegionFailure.Denied, "credential has expired")]
    [InlineData("403 Forbidden", "InvalidAccessKeyId", RegionFailure.Denied, "access key is unknown")]
    [InlineData("403 Forbidden", "SignatureDoesNotMatch", RegionFailure.Denied, "secret key is wrong")]
    [InlineData("400 Bad Request", "KeyTooLongError", RegionFailure.Denied, "name is too long")]
    [InlineData("400 Bad Request", "MaxVersionsExceeded", RegionFailure.Full, "limit of versions per object")]
    [InlineData("400 Bad Request", "KMS.DisabledException", RegionFailure.Denied, "kms:GenerateDataKey")]
    [InlineData("404 Not Found", "NoSuchBucket", RegionFailure.Missing, "bucket does not exist")]
    [InlineData("404 Not Found", "", RegionFailure.Unreachable, "404")]
    [InlineData("403 Forbidden", "InvalidObjectState", RegionFailure.Archived, "archive")]
    [InlineData("503 Slow Down", "SlowDown", RegionFailure.Busy, "503 SlowDown")]
    [InlineData("500 Internal Server Error", "InternalError", RegionFailure.Unreachable, "500 InternalError")]
    public async Task Error_names_its_cause_after_one_request(string status, string code, RegionFailure reason, string cause)
    {
        await using var server = new ScriptedServer(Enumerable.Repeat(Error(status, code, "x-amz-bucket-region: eu-west-1\r\nLocation: /other\r\n"), 8));

        foreach (var call in CallsOf(Open(server)))
        {
            var failure = await FailureOfAsync(call);
            Assert.Equal(reason, failure.Reason);
            Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
            Assert.DoesNotContain("their text", failure.ToString(), StringComparison.Ordinal);
        }

        Assert.Equal(4, server.Requests.Count);
    }

    [Fact]
    public async Task Body_that_breaks_off_or_an_internal_error_may_concern_one_object_but_throttling_or_a_closed_connection_may_not()
    {
        await using var server = new ScriptedServer(
            ScriptedServer.CutShort(ScriptedServer.Answer("200 OK", $"{Own}ETag: \"1\"\r\n", "body")),
            Error("500 Internal Server Error", "InternalError"),
            Error("503 Slow Down", "SlowDown"));
        var bucket = Open(server);

        foreach (var expected in (bool[])[true, true, false, false])
            Assert.Equal(expected, (await FailureOfAsync(() => bucket.ReadAsync("a", Stop))).MayConcernOneBlob);
    }

    [Fact]
    public async Task Bucket_that_cannot_be_listed_gets_no_write()
    {
        await using var server = new ScriptedServer(Error("403 Forbidden", "AccessDenied"));
        using var store = new S3RegionStore(S3Fixture.OptionsOf(server.Address.AbsoluteUri, "region"));

        var failure = await FailureOfAsync(() => store.TryWriteAsync(new BlobKey("a"), new byte[1], null, Stop).AsTask());

        Assert.Contains("lacks s3:ListBucket", failure.Message, StringComparison.Ordinal);
        Assert.StartsWith("GET ", Assert.Single(server.Requests), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Write_that_a_default_retention_prevents_names_object_lock()
    {
        const string text = "Content-MD5 OR x-amz-checksum- HTTP header is required for Put Object requests with Object Lock parameters";
        await using var server = new ScriptedServer(Error("400 Bad Request", "InvalidRequest", text: text));

        Assert.Contains("has Object Lock", (await FailureOfAsync(() => WriteAsync(Open(server)))).Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(10, "10 minutes behind"), InlineData(-10, "10 minutes ahead of")]
    public async Task Wrong_clock_is_a_warning_and_the_cause_of_a_denial(int minutes, string difference)
    {
        var date = $"Date: {_time.GetUtcNow().AddMinutes(minutes).ToString("R", CultureInfo.InvariantCulture)}\r\n";
        await using var server = new ScriptedServer(
            Written.Replace(Own, Own + date, StringComparison.Ordinal), Error("403 Forbidden", "RequestTimeTooSkewed", date));
        var bucket = Open(server);

        await WriteAsync(bucket);
        Assert.Contains(difference, Assert.Single(_connections!.Findings.Warnings), StringComparison.Ordinal);
        var failure = await FailureOfAsync(() => WriteAsync(bucket));

        Assert.Contains(difference, failure.Message, StringComparison.Ordinal);
        Assert.True(failure.IsClockSkew);

        // The probe and shared reads wrap a failure before the diagnosis sees it.
        var health = new StoreHealth(_time);
        health.Fail(new RegionUnavailableException(failure.Reason, "The probe stopped.", failure));
        Assert.True(Assert.Single(health.Troubles).IsClockSkew);
    }

    [Fact]
    public async Task Bucket_without_versioning_is_a_warning()
    {
        await using var server = new ScriptedServer(ScriptedServer.Answer("200 OK", $"{Own}ETag: \"2-1\"\r\n"));

        await WriteAsync(Open(server));

        Assert.Contains("versioning", Assert.Single(_connections!.Findings.Warnings), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Response_that_stops_or_is_cut_short_is_no_blob()
    {
        var blob = ScriptedServer.Answer("200 OK", $"{Own}ETag: \"2-1\"\r\n", new string('x', 20));
        await using var server = new ScriptedServer(ScriptedServer.FallSilent(blob), ScriptedServer.CutShort(blob));
        var bucket = Open(server);

        var read = bucket.ReadAsync("a", Stop);
        await server.Asked;
        _time.Advance(TimeSpan.FromMinutes(2));

        Assert.Equal(RegionFailure.TimedOut, (await FailureOfAsync(() => read)).Reason);
        Assert.Equal(RegionFailure.Unreachable, (await FailureOfAsync(() => bucket.ReadAsync("a", Stop))).Reason);
    }

    [Fact]
    public async Task Listing_resumes_after_the_empty_pages_of_a_failed_attempt_and_skips_foreign_names()
    {
        await using var server = new ScriptedServer(Page("one"), Error("503 Slow Down", "SlowDown"), Page(null, "a", "a.~b", "a/folder", "notes.txt"));
        var (bucket, cursor) = (Open(server), new ListingCursor());

        await FailureOfAsync(() => S3Listing.ReadAsync(bucket, "", new BlobKey("a"), 10, cursor, Stop));
        var page = await S3Listing.ReadAsync(bucket, "", new BlobKey("a"), 10, cursor, Stop);

        Assert.Equal(new BlobInfo(new BlobKey("a/b"), Version, 4), Assert.Single(page.Blobs));
        Assert.Contains("continuation-token=one", server.Requests[2], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Listing_that_is_out_of_order_or_makes_no_progress_is_a_failure()
    {
        await using var server = new ScriptedServer(Page(null, "b", "a"), Page("same"), Page("same"));
        var bucket = Open(server);

        foreach (var cause in (string[])["in order", "only empty pages"])
        {
            var failure = await FailureOfAsync(() => S3Listing.ReadAsync(bucket, "", null, 10, new ListingCursor(), Stop));
            Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task New_key_in_the_file_is_used_and_an_unusable_file_keeps_the_previous_one()
    {
        var folder = Directory.CreateTempSubdirectory("pim-s3-");
        try
        {
            await using var server = new ScriptedServer(Written, Written, Written);
            var file = Path.Combine(folder.FullName, "key");
            var bucket = Open(server, file);
            (string Text, string Key)[] steps = [(KeyFile("first"), "first"), ("[default]\nhalf a secret", "first"), (KeyFile("second"), "second")];
            foreach (var (text, key) in steps)
            {
                await File.WriteAllTextAsync(file, text, Stop);
                _time.Advance(S3Limits.CredentialInterval);
                await WriteAsync(bucket);

                Assert.Contains($"Credential={key}/", server.Heads[^1], StringComparison.Ordinal);
                Assert.Equal(text != KeyFile(key), _connections!.CredentialFailure is not null);
                Assert.DoesNotContain("half a secret", _connections.CredentialFailure ?? "", StringComparison.Ordinal);
            }
        }
        finally
        {
            folder.Delete(recursive: true);
        }

        static string KeyFile(string key) => $"[default]\naws_access_key_id = {key}\naws_secret_access_key = secret\n";
    }

    [Fact]
    public void Names_keep_the_order_and_the_prefixes_of_keys()
    {
        const string alphabet = "-./0_~";
        string[] ends = ["", .. alphabet.Select(character => $"{character}")];
        var texts = (from a in ends from b in ends from c in ends select $"k{a}{b}{c}").Distinct().ToList();

        foreach (var (left, right) in texts.SelectMany(left => texts.Select(right => (left, right))))
        {
            var (one, other) = (S3ObjectName.Of(left), S3ObjectName.Of(right));
            Assert.Equal(Math.Sign(string.CompareOrdinal(left, right)), Math.Sign(string.CompareOrdinal(one, other)));
            Assert.Equal(left.StartsWith(right, StringComparison.Ordinal), one.StartsWith(other, StringComparison.Ordinal));
        }

        Assert.All(texts.Where(BlobKey.IsValid), text => Assert.Equal(new BlobKey(text), S3ObjectName.KeyOf(S3ObjectName.Of(text))));
        Assert.Equal(1_024, S3ObjectName.Of(new string('.', BlobKey.MaximumLength)).Length);
    }

    private static string Error(string status, string code, string headers = "", string text = "their text") =>
        ScriptedServer.Answer(status, Own + headers, $"<Error><Code>{code}</Code><Message>{text}</Message></Error>");

    private static string Page(string? next, params string[] names) => ScriptedServer.Answer(
        "200 OK",
        Own,
        $"<ListBucketResult><IsTruncated>{(next is null ? "false" : "true")}</IsTruncated><NextContinuationToken>{next}</NextContinuationToken>"
        + string.Concat(names.Select(name => $"<Contents><Key>{name}</Key><ETag>\"1-1\"</ETag><Size>20</Size></Contents>")) + "</ListBucketResult>");

    private static Task<BlobVersion?> WriteAsync(S3Bucket bucket) => bucket.TryWriteAsync("a", new byte[3], Version, Stop);

    private static Func<Task>[] CallsOf(S3Bucket bucket) =>
    [
        () => bucket.ReadAsync("a", Stop), () => WriteAsync(bucket), () => bucket.ListAsync("", null, null, 1, Stop),
        () => bucket.TryDeleteAsync("a", Version, Stop),
    ];

    private static Task<RegionUnavailableException> FailureOfAsync(Func<Task> call) => Assert.ThrowsAsync<RegionUnavailableException>(call);

    private S3Bucket Open(ScriptedServer server, string? credentialFile = null)
    {
        var options = S3Fixture.OptionsOf(server.Address.AbsoluteUri, "region");
        if (credentialFile is not null)
            (options.AccessKey, options.SecretKey, options.CredentialFile) = (null, null, credentialFile);
        _connections = S3Connections.ForRegion(options, transport: null, _time);
        return new S3Bucket(_connections, options.Bucket, Owner);
    }
}
