using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>A key that lies in a file, and is used without a restart when another takes its place.</summary>
internal sealed class S3CredentialFile(string path, TimeProvider time) : RefreshingAWSCredentials
{
    private const string Profile = "default";
    private static readonly TimeSpan Look = TimeSpan.FromMinutes(1);

    /// <inheritdoc/>
    /// <exception cref="AmazonClientException">It holds no key.</exception>
    protected override CredentialsRefreshState GenerateNewCredentials() =>
        new SharedCredentialsFile(path).TryGetProfile(Profile, out var profile) && profile.Options is { AccessKey: { Length: > 0 } id, SecretKey: { Length: > 0 } key }
            ? new CredentialsRefreshState(new ImmutableCredentials(id, key, profile.Options.Token), (time.GetUtcNow() + Look).UtcDateTime)
            : throw new AmazonClientException($"{path} contains no key: it needs [default], aws_access_key_id and aws_secret_access_key.");
}
