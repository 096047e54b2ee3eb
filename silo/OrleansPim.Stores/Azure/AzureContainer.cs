using Azure.Core;
using Azure.Core.Pipeline;
using Azure.Identity;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Specialized;

namespace OrleansPim.Stores.Azure;

/// <summary>Creates the client for the container that the options specify.</summary>
public static class AzureContainer
{
    /// <summary>
    /// The first version whose listings can start at a key. The package defaults to its newest version, which may not have reached every Azure region yet.
    /// </summary>
    private const BlobClientOptions.ServiceVersion ApiVersion = BlobClientOptions.ServiceVersion.V2026_02_06;

    /// <summary>Returns the address of the account, which is used to detect two regions in the same account. It contains no secret.</summary>
    /// <param name="options">Validated options.</param>
    public static string AccountOf(AzureRegionStoreOptions options)
    {
        var container = Connect(AzureCredentialFile.Resolve(options), new BlobClientOptions());
        return new UriBuilder(container.GetParentBlobServiceClient().Uri) { Query = "" }.Uri.AbsoluteUri.TrimEnd('/');
    }

    /// <summary>Returns the address of the container, for display. It contains no secret.</summary>
    /// <param name="options">Validated options.</param>
    public static string AddressOf(AzureRegionStoreOptions options) =>
        new UriBuilder(Connect(AzureCredentialFile.Resolve(options), new BlobClientOptions()).Uri) { Query = "" }.Uri.AbsoluteUri;

    /// <summary>Checks that the options identify a container. The error omits the value, which may be secret.</summary>
    /// <returns>An error that begins with the name of a setting; <see langword="null"/> if the options are valid.</returns>
    internal static string? FailureOf(AzureRegionStoreOptions options)
    {
        var setting = string.IsNullOrEmpty(options.ContainerUri) ? "ConnectionString" : "ContainerUri";
        try
        {
            if (setting == "ContainerUri" && !Uri.TryCreate(options.ContainerUri, UriKind.Absolute, out _))
                return "ContainerUri is not a valid URL.";
            if (setting == "ConnectionString" && !IsName(options.Container))
                return "Container must have 3 to 63 characters from a-z 0-9 -.";
            var container = Connect(options, new BlobClientOptions());
            if (!IsName(container.Name) || new BlobUriBuilder(container.Uri).BlobName.Length > 0)
                return $"{setting} must name a container of 3 to 63 characters from a-z 0-9 -.";
            if (container.Uri.Scheme != Uri.UriSchemeHttps && !container.Uri.IsLoopback)
                return $"{setting} must use https, except on the loopback address.";
            return null;
        }
        catch (Exception failure) when (failure is FormatException or ArgumentException or InvalidOperationException)
        {
            return $"{setting} is not valid.";
        }
    }

    /// <summary>Makes the client that a region store uses.</summary>
    /// <param name="options">Checked options.</param>
    /// <param name="transport">Sends requests.</param>
    /// <param name="retries">How often a request is repeated.</param>
    internal static BlobContainerClient Open(AzureRegionStoreOptions options, HttpPipelineTransport transport, int retries = 0)
    {
        var client = new BlobClientOptions(ApiVersion) { Transport = transport };
        // Regions use no retries: if the response to a successful conditional write is lost, the retry would report a lost race.
        client.Retry.MaxRetries = retries;
        client.Retry.NetworkTimeout = TimeSpan.FromMilliseconds(options.NetworkTimeoutMilliseconds);
        // URLs may contain SAS tokens, and must not appear in logs or traces.
        client.Diagnostics.IsLoggingEnabled = false;
        client.Diagnostics.IsDistributedTracingEnabled = false;
        client.Diagnostics.IsTelemetryEnabled = false;
        client.AddPolicy(new OneAttemptPolicy(), HttpPipelinePosition.PerCall);
        client.AddPolicy(new OwnAnswersPolicy(), HttpPipelinePosition.PerCall);
        client.AddPolicy(new SlowListingPolicy(client.Retry.NetworkTimeout * AzureLimits.ListingFactor), HttpPipelinePosition.PerCall);
        return Connect(options, client);
    }

    private static BlobContainerClient Connect(AzureRegionStoreOptions options, BlobClientOptions client)
    {
        if (!string.IsNullOrEmpty(options.ConnectionString))
            return new BlobContainerClient(options.ConnectionString, options.Container, client);
        var address = new Uri(options.ContainerUri!);
        if (new BlobUriBuilder(address).Sas is not null)
            return new BlobContainerClient(address, client);
        var identity = new DefaultAzureCredentialOptions();
        if (!string.IsNullOrEmpty(options.ClientId))
        {
            identity.ManagedIdentityClientId = options.ClientId;
            identity.WorkloadIdentityClientId = options.ClientId;
        }

        // Callers already retry every second. Exponential backoff would keep a region unavailable after the failure has ended.
        identity.Retry.MaxRetries = 0;
        return new BlobContainerClient(address, new SharedTokens(new DefaultAzureCredential(identity), TimeProvider.System), client);
    }

    private static bool IsName(string? name) =>
        name is { Length: >= AzureLimits.ShortestContainerName and <= AzureLimits.LongestContainerName }
        && name.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '-')
        && name[0] != '-' && name[^1] != '-' && !name.Contains("--", StringComparison.Ordinal);
}
