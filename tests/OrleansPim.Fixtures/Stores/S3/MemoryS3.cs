using System.Net;
using System.Security.Cryptography;
using System.Web;
using System.Xml.Linq;
using OrleansPim.Stores.S3;

namespace OrleansPim.Tests.Stores.S3;

/// <summary>One bucket in memory, with the documented traits of providers that no local server has. It opens no socket, and checks no signature.</summary>
internal sealed class MemoryS3 : HttpMessageHandler
{
    private const string Bucket = "region";

    private readonly Lock _gate = new();
    private readonly SortedDictionary<string, (byte[] Body, string ETag)> _objects = new(StringComparer.Ordinal);
    private readonly Dictionary<string, int> _versions = new(StringComparer.Ordinal);

    /// <summary>The header <c>Server</c> of each response, or <see langword="null"/> for none.</summary>
    public string? ServerName { get; init; }

    /// <summary>Whether ETags are unrelated to the body.</summary>
    public bool HasOpaqueETags { get; init; }

    /// <summary>The status for an <c>If-Match</c> with quotes, or <see langword="null"/> if the server requires quotes.</summary>
    public HttpStatusCode? RefusesQuotes { get; init; }

    /// <summary>Whether the server answers only virtual-hosted URLs, instead of only path-style ones.</summary>
    public bool IsVirtualHosted { get; init; }

    /// <summary>Whether every write with <c>If-None-Match</c> to an object of a race succeeds.</summary>
    public bool HasRacyCreates { get; set; }

    /// <summary>The limit of versions per object, or <see langword="null"/> for a bucket without versioning.</summary>
    public int? VersionLimit { get; init; }

    /// <summary>Whether the credential may delete.</summary>
    public bool MayDelete { get; init; } = true;

    /// <summary>Whether no <c>If-Match</c> of a deletion ever matches.</summary>
    public bool RefusesDeletions { get; init; }

    /// <summary>The headers of the last request.</summary>
    public string LastHeaders { get; private set; } = string.Empty;

    /// <summary>The number of objects.</summary>
    public int Count
    {
        get
        {
            lock (_gate)
                return _objects.Count;
        }
    }

    /// <summary>Returns the options of the bucket.</summary>
    public static S3RegionStoreOptions NewOptions() => S3Fixture.OptionsOf("https://s3.invalid", Bucket);

    /// <summary>Returns a store whose requests come here.</summary>
    public S3RegionStore Open(S3RegionStoreOptions? options = null) => new(options ?? NewOptions(), this, TimeProvider.System);

    /// <summary>Flips the last bit of an object, and keeps its ETag.</summary>
    public void Rot(string name)
    {
        lock (_gate)
            _objects[name].Body[^1] ^= 1;
    }

    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        var body = request.Content is null ? [] : await request.Content.ReadAsByteArrayAsync(cancellationToken);
        HttpResponseMessage response;
        lock (_gate)
            response = Respond(request, body);
        if (ServerName is not null)
            response.Headers.TryAddWithoutValidation("Server", ServerName);
        return response;
    }

    private static HttpResponseMessage Response(HttpStatusCode status, byte[] body, string? etag = null)
    {
        var response = new HttpResponseMessage(status) { Headers = { { "x-amz-request-id", "1" } }, Content = new ByteArrayContent(body) };
        response.Content.Headers.ContentLength = body.Length;
        if (etag is not null)
            response.Headers.TryAddWithoutValidation("ETag", $"\"{etag}\"");
        return response;
    }

    private static HttpResponseMessage Response(HttpStatusCode status, XElement body) => Response(status, System.Text.Encoding.UTF8.GetBytes(body.ToString()));

    private static HttpResponseMessage Error(HttpStatusCode status, string code) => Response(status, new XElement("Error", new XElement("Code", code)));

    private HttpResponseMessage Respond(HttpRequestMessage request, byte[] body)
    {
        var address = request.RequestUri!;
        LastHeaders = request.Headers.ToString();
        if (address.Host != (IsVirtualHosted ? $"{Bucket}.s3.invalid" : "s3.invalid"))
            return Error(HttpStatusCode.Forbidden, "AccessDenied");
        var name = Uri.UnescapeDataString(address.AbsolutePath[(IsVirtualHosted ? 0 : $"/{Bucket}".Length)..]).TrimStart('/');
        if (name.Length == 0)
            return address.Query.Contains("list-type", StringComparison.Ordinal) ? List(address.Query) : Error(HttpStatusCode.NotFound, "NoSuchConfiguration");
        var exists = _objects.TryGetValue(name, out var current);
        var expected = request.Headers.NonValidated.TryGetValues("If-Match", out var values) ? values.ToString() : null;
        if (request.Method == HttpMethod.Delete && !MayDelete)
            return Error(HttpStatusCode.Forbidden, "AccessDenied");
        if (RefusesQuotes is { } status && expected is ['"', ..])
            return Error(status, status == HttpStatusCode.BadRequest ? "InvalidArgument" : "PreconditionFailed");
        if (!exists && (request.Method == HttpMethod.Get || expected is not null))
            return Error(HttpStatusCode.NotFound, "NoSuchKey");
        if (request.Method == HttpMethod.Get)
            return Response(HttpStatusCode.OK, [.. current.Body], current.ETag);
        var isRacy = HasRacyCreates && name.EndsWith(S3Probe.Raced, StringComparison.Ordinal);
        if (expected is null ? exists && !isRacy : expected != (RefusesQuotes is null ? $"\"{current.ETag}\"" : current.ETag))
            return Error(HttpStatusCode.PreconditionFailed, "PreconditionFailed");
        if (request.Method == HttpMethod.Put)
            return Put(name, body);
        if (RefusesDeletions)
            return Error(HttpStatusCode.PreconditionFailed, "PreconditionFailed");
        _objects.Remove(name);
        return Response(HttpStatusCode.NoContent, []);
    }

    private HttpResponseMessage Put(string name, byte[] body)
    {
        if (_versions.GetValueOrDefault(name) >= VersionLimit)
            return Error(HttpStatusCode.Forbidden, "MaxVersionsReached");
        _versions[name] = _versions.GetValueOrDefault(name) + 1;
#pragma warning disable CA5351 // The ETag of Amazon S3.
        var etag = Convert.ToHexStringLower(HasOpaqueETags ? SHA256.HashData(body)[..16] : MD5.HashData(body));
#pragma warning restore CA5351
        _objects[name] = (body, etag);
        var response = Response(HttpStatusCode.OK, [], etag);
        if (VersionLimit is not null)
            response.Headers.Add("x-amz-version-id", etag);
        return response;
    }

    private HttpResponseMessage List(string text)
    {
        var query = HttpUtility.ParseQueryString(text);
        var (after, limit) = (query["continuation-token"] ?? query["start-after"], int.Parse(query["max-keys"]!, provider: null));
        var found = _objects.Where(one => one.Key.StartsWith(query["prefix"] ?? "", StringComparison.Ordinal) && string.CompareOrdinal(one.Key, after) > 0)
            .Take(limit + 1).ToList();
        return Response(HttpStatusCode.OK, new XElement(
            "ListBucketResult",
            new XElement("IsTruncated", found.Count > limit),
            found.Count > limit ? new XElement("NextContinuationToken", found[limit - 1].Key) : null,
            found.Take(limit).Select(one => new XElement(
                "Contents", new XElement("Key", one.Key), new XElement("ETag", $"\"{one.Value.ETag}\""), new XElement("Size", one.Value.Body.Length)))));
    }
}
