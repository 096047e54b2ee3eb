using Amazon;
using Amazon.Runtime;
using Amazon.S3;

namespace OrleansPim.Stores.S3;

/// <summary>The SDK's client for one bucket, with a credential and connections that no other client shares.</summary>
/// <remarks>Thread-safe. Creating it sends no request.</remarks>
internal sealed class S3Connections : HttpClientFactory, IDisposable
{
    /// <summary>The region in the signature for a server that has no regions.</summary>
    private const string AnyRegion = "us-east-1";

    private readonly HttpClient _http;
    private readonly S3CredentialFile? _file;
    private readonly S3Role? _role;

    private S3Connections(S3RegionStoreOptions options, AmazonS3Config config, HttpMessageHandler handler, S3Findings findings, TimeProvider time)
    {
        Findings = findings;

        // The handler has the timeout.
        _http = new HttpClient(handler) { Timeout = Timeout.InfiniteTimeSpan };
        config.HttpClientFactory = this;

        // Other providers refuse Amazon's checksums at the end of a chunked body.
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        config.ResponseChecksumValidation = ResponseChecksumValidation.WHEN_REQUIRED;
        if (string.IsNullOrEmpty(options.Endpoint))
        {
            config.RegionEndpoint = RegionEndpoint.GetBySystemName(options.Region);
        }
        else
        {
            (config.ServiceURL, config.ForcePathStyle) = (options.Endpoint, !options.VirtualHosted);
            config.AuthenticationRegion = options.Region is { Length: > 0 } region ? region : AnyRegion;
        }

        _file = string.IsNullOrEmpty(options.CredentialFile) ? null : new S3CredentialFile(options.CredentialFile, time);
        _role = string.IsNullOrEmpty(options.RoleArn) ? null : new S3Role(options, NewSockets(Timeout.InfiniteTimeSpan), time);
        var key = (AWSCredentials?)_file ?? (AWSCredentials?)_role
            ?? (string.IsNullOrEmpty(options.AccessKey) ? null : new BasicAWSCredentials(options.AccessKey, options.SecretKey));
        Client = key is null ? new AmazonS3Client(config) : new AmazonS3Client(key, config);
    }

    /// <summary>The client.</summary>
    public AmazonS3Client Client { get; }

    /// <summary>What the responses have revealed about the server.</summary>
    public S3Findings Findings { get; }

    /// <summary>The reason why the current contents of the credential file are not used or the role's key is not renewed, if any.</summary>
    public string? CredentialFailure => _file?.Failure ?? _role?.Failure;

    /// <summary>Creates a client that repeats failed requests. Without a configured key or role, it uses the SDK's default credentials.</summary>
    /// <remarks>With <paramref name="isPaced"/>, the caller repeats the throttled ones.</remarks>
    public static S3Connections ForVault(S3RegionStoreOptions options, TimeProvider time, bool isPaced = false)
    {
        var findings = new S3Findings(time);
        var handler = new WholeAnswerHandler(_ => S3Limits.VaultTimeout, int.MaxValue, findings, time) { InnerHandler = NewSockets(Timeout.InfiniteTimeSpan) };
        return new S3Connections(options, new AmazonS3Config(), isPaced ? new ThrottlingHandler { InnerHandler = handler } : handler, findings, time);
    }

    /// <summary>Creates a client that sends each request once: a retried conditional write would fail if its first attempt had succeeded.</summary>
    /// <param name="options">Validated options.</param>
    /// <param name="transport">Sends the requests; <see langword="null"/> for the network.</param>
    /// <param name="time">The clock.</param>
    /// <exception cref="ArgumentException">The options name no credential.</exception>
    public static S3Connections ForRegion(S3RegionStoreOptions options, HttpMessageHandler? transport, TimeProvider time)
    {
        if (string.IsNullOrEmpty(options.AccessKey) && string.IsNullOrEmpty(options.CredentialFile) && string.IsNullOrEmpty(options.RoleArn))
            throw new ArgumentException("An S3 region needs AccessKey with SecretKey, or CredentialFile, or RoleArn.", nameof(options));
        var findings = new S3Findings(time) { ExpectsVersioning = !options.WithoutVersioning };
        var timeout = TimeSpan.FromMilliseconds(options.NetworkTimeoutMilliseconds);
        var whole = new WholeAnswerHandler(request => IsSlow(request) ? timeout * S3Limits.SlowFactor : timeout, S3Limits.LongestResponse, findings, time)
        {
            InnerHandler = transport ?? NewSockets(S3Limits.ConnectTimeout),
        };
        var config = new AmazonS3Config
        {
            // Each of these would send a request again.
            MaxErrorRetry = 0,
            MaxStaleConnectionRetries = 0,
            DisableClockSkewCorrection = true,
            AllowAutoRedirect = false,

            // Otherwise the environment could redirect the region, or make the SDK ask the machine's metadata service.
            IgnoreConfiguredEndpointUrls = true,
            DefaultConfigurationMode = DefaultConfigurationMode.Standard,
            RetryMode = RequestRetryMode.Standard,
        };
        return new S3Connections(options, config, new OneAttemptHandler(findings) { InnerHandler = whole }, findings, time);
    }

    /// <summary>Waits until a request can be signed. Call it before each request.</summary>
    /// <exception cref="Replication.Stores.RegionUnavailableException">The role cannot be assumed.</exception>
    public ValueTask WaitForCredentialAsync(CancellationToken cancellationToken) => _role?.WaitAsync(cancellationToken) ?? ValueTask.CompletedTask;

    /// <inheritdoc/>
    public override HttpClient CreateHttpClient(IClientConfig clientConfig) => _http;

    /// <inheritdoc/>
    public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;

    /// <inheritdoc/>
    public override bool DisposeHttpClientsAfterUse(IClientConfig clientConfig) => false;

    /// <summary>Closes the connections.</summary>
    public void Dispose()
    {
        Client.Dispose();
        _http.Dispose();
        _role?.Dispose();
    }

    private static bool IsSlow(HttpRequestMessage request) => request.RequestUri is { } address
        && (address.Query.Contains("list-type=", StringComparison.Ordinal) || address.AbsolutePath.EndsWith(S3Probe.Raced, StringComparison.Ordinal));

    private static SocketsHttpHandler NewSockets(TimeSpan connectTimeout) => new()
    {
        AllowAutoRedirect = false,
        UseCookies = false,
        ConnectTimeout = connectTimeout,
        MaxConnectionsPerServer = S3Limits.Connections,
        PooledConnectionLifetime = S3Limits.ConnectionLifetime,
    };
}
