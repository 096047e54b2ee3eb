using Microsoft.Extensions.Options;

namespace OrleansPim.Stores.S3;

/// <summary>Validates the options when the host starts. Its messages never include a secret.</summary>
public sealed class S3RegionStoreOptionsValidator : IValidateOptions<S3RegionStoreOptions>
{
    private const int ShortestTimeoutMilliseconds = 100;
    private const int LongestTimeoutMilliseconds = 60_000;

    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, S3RegionStoreOptions options)
    {
        var failures = FailuresOf(options).ToList();
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }

    /// <summary>Returns the validation errors. Each begins with the name of a setting.</summary>
    public static IEnumerable<string> FailuresOf(S3RegionStoreOptions options)
    {
        foreach (var failure in CommonFailuresOf(options))
            yield return failure;
        if (options.Bucket is { } bucket && !bucket.All(character => char.IsAsciiLetterOrDigit(character) || character is '-' or '.' or '_'))
            yield return "Bucket must be the name alone, without s3:// or a path.";
        if (!string.IsNullOrEmpty(options.CredentialFile))
        {
            if (new S3CredentialFile(options.CredentialFile, TimeProvider.System).Failure is { } unusable)
                yield return unusable;
        }
        else if (string.IsNullOrEmpty(options.AccessKey) && string.IsNullOrEmpty(options.SecretKey) && string.IsNullOrEmpty(options.RoleArn))
            yield return "AccessKey with SecretKey, or CredentialFile, is required, or else RoleArn: a region never uses the machine's default credentials.";
        if (!string.IsNullOrEmpty(options.Owner) && (options.Owner.Length != 12 || !options.Owner.All(char.IsAsciiDigit)))
            yield return "Owner must be the id of an AWS account: 12 digits.";
        if (options.NetworkTimeoutMilliseconds is < ShortestTimeoutMilliseconds or > LongestTimeoutMilliseconds)
            yield return $"NetworkTimeoutMilliseconds must be {ShortestTimeoutMilliseconds} to {LongestTimeoutMilliseconds}.";
    }

    /// <summary>Returns the errors that apply to a vault's bucket too.</summary>
    internal static IEnumerable<string> CommonFailuresOf(S3RegionStoreOptions options)
    {
        if (options.Bucket is not { Length: >= 3 and <= S3Limits.LongestBucketName })
            yield return "Bucket must name a bucket, of 3 to 63 characters.";
        if (string.IsNullOrEmpty(options.Region) && string.IsNullOrEmpty(options.Endpoint))
            yield return "Region must name the bucket's region, such as eu-central-1.";
        if (options.Region is { } region && !region.All(character => char.IsAsciiLetterOrDigit(character) || character == '-'))
            yield return "Region may contain only letters, digits and hyphens, as in eu-central-1.";
        if (!string.IsNullOrEmpty(options.Endpoint) && !IsSecure(options.Endpoint))
            yield return "Endpoint must be an address with https, except on the loopback address.";
        if (string.IsNullOrEmpty(options.AccessKey) != string.IsNullOrEmpty(options.SecretKey))
            yield return "AccessKey and SecretKey must be set together.";
        if (!string.IsNullOrEmpty(options.CredentialFile) && !string.IsNullOrEmpty(options.AccessKey))
            yield return "CredentialFile and AccessKey cannot both be set: remove one.";

        // The SDK would silently fall back to a path-style URL.
        if (options.VirtualHosted && Uri.TryCreate(options.Endpoint, UriKind.Absolute, out var server) && !CanBeHost(options.Bucket, server))
            yield return "VirtualHosted needs a host name in Endpoint, and a bucket's name of lowercase letters, digits and hyphens.";
        foreach (var failure in RoleFailuresOf(options))
            yield return failure;
    }

    private static IEnumerable<string> RoleFailuresOf(S3RegionStoreOptions options)
    {
        if (string.IsNullOrEmpty(options.RoleArn))
        {
            if (!string.IsNullOrEmpty(options.WebIdentityTokenFile) || !string.IsNullOrEmpty(options.StsEndpoint))
                yield return "RoleArn is required with WebIdentityTokenFile or StsEndpoint.";
            yield break;
        }

        if (!options.RoleArn.StartsWith("arn:", StringComparison.Ordinal))
            yield return "RoleArn must be the ARN of a role, such as arn:aws:iam::111122223333:role/pim.";
        if (!string.IsNullOrEmpty(options.AccessKey) || !string.IsNullOrEmpty(options.CredentialFile))
            yield return "RoleArn cannot be set together with AccessKey or CredentialFile: remove one.";
        if (!File.Exists(options.WebIdentityTokenFile))
            yield return "WebIdentityTokenFile must name an existing file with the token for RoleArn.";
        if (string.IsNullOrEmpty(options.StsEndpoint) && !string.IsNullOrEmpty(options.Endpoint))
            yield return "StsEndpoint is required with RoleArn and Endpoint, so that the token is not sent to Amazon by mistake.";
        if (!string.IsNullOrEmpty(options.StsEndpoint) && !IsSecure(options.StsEndpoint))
            yield return "StsEndpoint must be an address with https, except on the loopback address.";
    }

    private static bool CanBeHost(string? bucket, Uri server) => server.HostNameType == UriHostNameType.Dns
        && bucket is not null && bucket.All(character => char.IsAsciiLetterLower(character) || char.IsAsciiDigit(character) || character == '-');

    private static bool IsSecure(string endpoint) => Uri.TryCreate(endpoint, UriKind.Absolute, out var address)
        && (address.Scheme == Uri.UriSchemeHttps || (address.Scheme == Uri.UriSchemeHttp && address.IsLoopback));
}
