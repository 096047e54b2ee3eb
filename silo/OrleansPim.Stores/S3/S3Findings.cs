using OrleansPim.Stores.Cloud;

namespace OrleansPim.Stores.S3;

/// <summary>Collects what a server's responses reveal about conditions that weaken the guarantees.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class S3Findings(TimeProvider time)
{
    private volatile bool _isSeaweed;
    private volatile bool _isMinio;
    private volatile bool _lacksVersioning;
    private volatile bool _hasVersioning;
    private long _ticksAhead;

    /// <summary>Whether the bucket is meant to have versioning.</summary>
    public bool ExpectsVersioning { get; init; } = true;

    /// <summary>Whether the last write created a version.</summary>
    public bool HasVersioning => _hasVersioning;

    /// <summary>Whether the server closes the connection after it has refused a write, without announcing that. MinIO does.</summary>
    public bool ClosesAfterRefusal => _isMinio;

    /// <summary>How far this machine's clock was ahead of the server's at the last response; negative if it was behind.</summary>
    public TimeSpan ClockAhead => new(Interlocked.Read(ref _ticksAhead));

    /// <summary>Whether the clocks differ enough to report it.</summary>
    public bool IsClockWrong => ClockAhead.Duration() >= S3Limits.ClockSkew;

    /// <summary>One warning for each such condition, with its remedy.</summary>
    public IEnumerable<string> Warnings
    {
        get
        {
            // SeaweedFS lists a versioned bucket wrongly, so it gets no advice to enable versioning.
            if (_isSeaweed)
                yield return "Its server is SeaweedFS, which acknowledges a write before it is on disk, so a power failure can lose it. Use it only for tests.";
            else if (_lacksVersioning && ExpectsVersioning)
                yield return "Its bucket has versioning disabled, so an overwritten blob may be unrecoverable. Enable versioning, or set WithoutVersioning.";
            if (_hasVersioning && !ExpectsVersioning)
                yield return "Its bucket has versioning although WithoutVersioning is set, so writes may fail at the provider's limit of versions per object.";
            if (IsClockWrong)
                yield return $"Its server may soon deny all requests. {ClockSkew.Describe(ClockAhead, "server")}";
        }
    }

    /// <summary>Tells whether a response is the service's own. A proxy's or a login page's has no request id.</summary>
    public static bool IsOwn(HttpResponseMessage answer) => answer.Headers.Contains("x-amz-request-id");

    /// <summary>Adapts the size of a race to the server that has responded last.</summary>
    public RaceSize Adapt(RaceSize size) => _isSeaweed ? size.ForSeaweed() : size;

    /// <summary>Records a response.</summary>
    public void See(HttpRequestMessage request, HttpResponseMessage answer)
    {
        if (!IsOwn(answer))
            return;
        if (answer.Headers.Date is { } theirs)
            Interlocked.Exchange(ref _ticksAhead, (time.GetUtcNow() - theirs).Ticks);
        if (answer.Headers.NonValidated.TryGetValues("Server", out var server))
        {
            _isSeaweed = server.ToString().StartsWith("SeaweedFS", StringComparison.OrdinalIgnoreCase);
            _isMinio = server.ToString().StartsWith("MinIO", StringComparison.OrdinalIgnoreCase);
        }

        if (request.Method == HttpMethod.Put && answer.IsSuccessStatusCode && answer.Headers.NonValidated.Contains("ETag"))
        {
            // A bucket with suspended versioning sends "null".
            var isVersioned = answer.Headers.NonValidated.TryGetValues("x-amz-version-id", out var id) && id.ToString() != "null";
            (_hasVersioning, _lacksVersioning) = (isVersioned, !isVersioned);
        }
    }
}
