using System.Net;
using System.Xml;
using System.Xml.Linq;

namespace OrleansPim.Stores.S3;

/// <summary>Sends a region's request exactly once, and passes only the S3 service's own successful responses to the SDK.</summary>
/// <remarks>The SDK never sees an error or a redirect, so it cannot follow one, look up the bucket's region, or take a proxy's 412 for the store's.</remarks>
internal sealed class OneAttemptHandler(S3Findings findings) : DelegatingHandler
{
    /// <summary>The metadata header to which this handler moves the ETag of a GET response, to hide it from the SDK.</summary>
    /// <remarks>
    /// The SDK verifies the body against the ETag as an MD5, and has no setting to stop that. It would withhold a damaged object, which could then not be
    /// replaced, and every object of a server whose ETags are not MD5s. The callers have their own checksums.
    /// </remarks>
    public const string MovedETag = "x-amz-meta-pim-etag";

    /// <inheritdoc/>
    /// <exception cref="S3RefusalException">The service returned an error.</exception>
    protected override async Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
    {
        // Otherwise each write takes two round trips.
        request.Headers.ExpectContinue = false;

        // Otherwise the next request could be sent on the connection that the server is closing, and nothing would repeat it.
        if (request.Method == HttpMethod.Put && findings.ClosesAfterRefusal)
            request.Headers.ConnectionClose = true;

        // .NET's client repeats a request without a body if a pooled connection turns out to be closed. An empty body prevents that.
        if (request.Method != HttpMethod.Get)
            request.Content ??= new ByteArrayContent([]);
        var answer = await base.SendAsync(request, cancellationToken).ConfigureAwait(false);
        var isOwn = S3Findings.IsOwn(answer);
        if (isOwn && answer.IsSuccessStatusCode)
            return request.Method == HttpMethod.Get ? MoveETag(answer) : answer;
        using (answer)
        {
            if (!isOwn)
                throw S3Failure.Foreign($"It has status {(int)answer.StatusCode} and no request id.");
            var error = Parse(await answer.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false));
            throw new S3RefusalException(answer.StatusCode, Field(error, "Code"), Field(error, "Message"))
            {
                BucketRegion = answer.Headers.TryGetValues("x-amz-bucket-region", out var regions) ? regions.First() : Field(error, "Region"),
                RetryAfter = answer.Headers.RetryAfter?.Delta,
            };
        }
    }

    private static HttpResponseMessage MoveETag(HttpResponseMessage answer)
    {
        answer.Headers.Remove(MovedETag);
        if (answer.Headers.NonValidated.TryGetValues("ETag", out var etag))
            answer.Headers.TryAddWithoutValidation(MovedETag, etag.ToString());
        answer.Headers.Remove("ETag");
        return answer;
    }

    private static XElement? Parse(Stream body)
    {
        try
        {
            using var reader = XmlReader.Create(body);
            return XElement.Load(reader);
        }
        catch (XmlException)
        {
            return null;
        }
    }

    private static string? Field(XElement? error, string name) => error?.Elements().FirstOrDefault(field => field.Name.LocalName == name)?.Value;
}

/// <summary>An error response of the S3 service. It keeps none of the response's text, which may quote the request.</summary>
internal sealed class S3RefusalException(HttpStatusCode status, string? code, string? text) : Exception($"The server returned {(int)status}.")
{
    /// <summary>The HTTP status.</summary>
    public int Status { get; } = (int)status;

    /// <summary>The error code; empty if the response has none.</summary>
    public string Code { get; } = S3Failure.IsWord(code) ? code : string.Empty;

    /// <summary>Whether the text names Object Lock. Amazon has no error code for a write that Object Lock prevents.</summary>
    public bool MentionsObjectLock { get; } = text?.Contains("Object Lock", StringComparison.OrdinalIgnoreCase) ?? false;

    /// <summary>Whether the object has as many versions as the provider allows. The codes are those of OVHcloud and MinIO.</summary>
    public bool IsAtVersionLimit { get; } = code is "MaxVersionsReached" or "MaxVersionsExceeded"
        || (text?.Contains("number of versions", StringComparison.OrdinalIgnoreCase) ?? false);

    /// <summary>Whether the bucket's encryption key (SSE-KMS) is the cause.</summary>
    public bool MentionsKms { get; init; } = NamesKms(code, text);

    /// <summary>The bucket's actual region, if the response names it.</summary>
    public string? BucketRegion { get; init; }

    /// <summary>The pause that the server asks for.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the request's condition did not hold, or another conditional request was in progress. Either way, nothing was changed.</summary>
    public bool IsLostRace => this is { Status: 412 } or { Status: 409, Code: "ConditionalRequestConflict" } or { IsAbsent: true };

    /// <summary>Whether the bucket exists and has no such object.</summary>
    public bool IsAbsent => this is { Status: 404, Code: "NoSuchKey" };

    /// <summary>Tells whether an error is one of KMS, or names a permission of KMS.</summary>
    public static bool NamesKms(string? code, string? text) =>
        code?.StartsWith("KMS.", StringComparison.Ordinal) == true || text?.Contains("kms:", StringComparison.Ordinal) == true;
}
