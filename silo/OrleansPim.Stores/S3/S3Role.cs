using System.Globalization;
using System.Xml;
using System.Xml.Linq;
using Amazon;
using Amazon.Runtime;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>The temporary keys of an IAM role, which a security token service (STS) issues for the token in a file.</summary>
/// <remarks>
/// <para>
/// The SDK's own class takes the service's address from the environment or the machine's metadata service, and a wait for it cannot be canceled. This one sends
/// one unsigned request (Amazon, "AssumeRoleWithWebIdentity" in the STS API reference), and only to the configured service.
/// </para>
/// <para>
/// Thread-safe. A renewal starts halfway through a key's life, and delays no request. It continues when a wait is canceled, because it may take longer than a
/// replica timeout. While renewals fail, the previous key stays in use until it expires.
/// </para>
/// </remarks>
internal sealed class S3Role(S3RegionStoreOptions options, HttpMessageHandler transport, TimeProvider time) : AWSCredentials, IDisposable
{
    /// <summary>The life of a key. Every role permits an hour.</summary>
    private static readonly TimeSpan Life = TimeSpan.FromHours(1);

    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RequestTimeout = TimeSpan.FromSeconds(10);

    private readonly HttpClient _http = new(transport) { Timeout = Timeout.InfiniteTimeSpan, MaxResponseContentBufferSize = 65_536 };
    private readonly Lock _gate = new();
    private Task _renewal = Task.CompletedTask;
    private long? _renewalEndedAt;
    private volatile Key? _key;
    private volatile RegionUnavailableException? _failure;

    /// <summary>The reason why the last renewal failed, or <see langword="null"/>.</summary>
    public string? Failure => _failure?.Message;

    /// <summary>Returns the address of the token service.</summary>
    public static Uri ServiceOf(S3RegionStoreOptions options) => new(string.IsNullOrEmpty(options.StsEndpoint)
        ? $"https://sts.{options.Region}.{RegionEndpoint.GetBySystemName(options.Region).PartitionDnsSuffix}"
        : options.StsEndpoint);

    /// <summary>Waits until there is a valid key. Call it before each request.</summary>
    /// <exception cref="RegionUnavailableException">No key could be obtained.</exception>
    public async ValueTask WaitAsync(CancellationToken cancellationToken)
    {
        if (IsYoungerThan(Life / 2))
            return;
        var renewal = RenewIfDueAsync();
        if (IsYoungerThan(Life - Margin))
            return;
        await renewal.WaitAsync(cancellationToken).ConfigureAwait(false);
        if (_failure is { } failure)
            throw new RegionUnavailableException(failure.Reason, failure.Message, failure);
    }

    /// <inheritdoc/>
    public override ImmutableCredentials GetCredentials() => _key?.Value ?? throw new S3CredentialException($"Role {options.RoleArn} is not assumed yet.");

    /// <summary>Closes the connections.</summary>
    public void Dispose() => _http.Dispose();

    private static string? Field(XElement answer, string name) => answer.Descendants().FirstOrDefault(field => field.Name.LocalName == name)?.Value;

    // By the wall clock, which also advances while the machine is suspended.
    private bool IsYoungerThan(TimeSpan age) => _key is { } key && (time.GetUtcNow() - key.RequestedAt).Duration() < age;

    private Task RenewIfDueAsync()
    {
        lock (_gate)
        {
            var isPausing = _failure is not null && _renewalEndedAt is { } end && time.GetElapsedTime(end) < S3Limits.CredentialInterval;
            return _renewal.IsCompleted && !isPausing && !IsYoungerThan(Life / 2) ? _renewal = RenewAsync() : _renewal;
        }
    }

    // Stores a failure instead of throwing it, because all callers may have stopped waiting.
    private async Task RenewAsync()
    {
        using var timeout = new CancellationTokenSource(RequestTimeout, time);
        try
        {
            var requestedAt = time.GetUtcNow();
            _key = new Key(await RequestAsync(await ReadTokenAsync(timeout.Token).ConfigureAwait(false), timeout.Token).ConfigureAwait(false), requestedAt);
            _failure = null;
        }
        catch (RegionUnavailableException failure)
        {
            _failure = failure;
        }
        catch (Exception failure) when (S3Failure.IsOfStore(failure, CancellationToken.None))
        {
            _failure = Failed(RegionFailure.Unreachable, $"{ServiceOf(options).Authority} cannot be reached, or is not a token service.");
        }

        lock (_gate)
            _renewalEndedAt = time.GetTimestamp();
    }

    private async Task<string> ReadTokenAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await File.ReadAllTextAsync(options.WebIdentityTokenFile!, cancellationToken).ConfigureAwait(false)).Trim();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException)
        {
            throw Failed(RegionFailure.Denied, $"WebIdentityTokenFile {options.WebIdentityTokenFile} cannot be read.");
        }
    }

    private async Task<ImmutableCredentials> RequestAsync(string token, CancellationToken cancellationToken)
    {
        using var form = new FormUrlEncodedContent(
        [
            new("Action", "AssumeRoleWithWebIdentity"), new("Version", "2011-06-15"), new("RoleArn", options.RoleArn!), new("RoleSessionName", "orleanspim"),
            new("DurationSeconds", Life.TotalSeconds.ToString(CultureInfo.InvariantCulture)), new("WebIdentityToken", token),
        ]);
        using var response = await _http.PostAsync(ServiceOf(options), form, cancellationToken).ConfigureAwait(false);
        using var reader = XmlReader.Create(await response.Content.ReadAsStreamAsync(cancellationToken).ConfigureAwait(false));
        var answer = XElement.Load(reader);
        if (response.IsSuccessStatusCode && Field(answer, "AccessKeyId") is { Length: > 0 } id && Field(answer, "SecretAccessKey") is { Length: > 0 } secret)
            return new ImmutableCredentials(id, secret, Field(answer, "SessionToken"));

        // Only the error code is reported, because the response's text may quote the token.
        var code = Field(answer, "Code") is var word && S3Failure.IsWord(word) ? word : string.Empty;
        var told = $"The token service returned {(int)response.StatusCode} {code}".TrimEnd();
        throw (int)response.StatusCode is 400 or 401 or 403 && code is not ("Throttling" or "IDPCommunicationError")
            ? Failed(RegionFailure.Denied, $"{told}. Check the role's trust policy, and the token in WebIdentityTokenFile.")
            : Failed(RegionFailure.Unreachable, $"{told}.");
    }

    private RegionUnavailableException Failed(RegionFailure reason, string cause) => new(reason, $"Role {options.RoleArn} cannot be assumed. {cause}");

    private sealed record Key(ImmutableCredentials Value, DateTimeOffset RequestedAt);
}
