using Amazon.Runtime;
using Amazon.Runtime.CredentialManagement;

namespace OrleansPim.Stores.S3;

/// <summary>An access key in a file, which can be replaced without a restart.</summary>
/// <remarks>Thread-safe. While the file is unusable, for example half written, the previous key stays in use.</remarks>
internal sealed class S3CredentialFile(string path, TimeProvider time) : AWSCredentials
{
    private const string Profile = "default";

    private readonly Lock _gate = new();
    private ImmutableCredentials? _key;
    private string? _failure;
    private long? _readAt;

    /// <summary>The reason why the file's current contents are not used, or <see langword="null"/> if they are.</summary>
    public string? Failure => Refresh().Failure;

    /// <inheritdoc/>
    /// <exception cref="S3CredentialException">The file has never contained a key.</exception>
    public override ImmutableCredentials GetCredentials()
    {
        var (key, failure) = Refresh();
        return key ?? throw new S3CredentialException(failure!);
    }

    private (ImmutableCredentials? Key, string? Failure) Refresh()
    {
        lock (_gate)
        {
            if (_key is null || _readAt is not { } readAt || time.GetElapsedTime(readAt) >= S3Limits.CredentialInterval)
                (_readAt, _failure) = (time.GetTimestamp(), Read());
            return (_key, _failure);
        }
    }

    private string? Read()
    {
        try
        {
            // This throws if the file is missing, which the SDK would read as empty.
            File.OpenHandle(path).Dispose();
            if (!new SharedCredentialsFile(path).TryGetProfile(Profile, out var profile)
                || profile.Options is not { AccessKey: { Length: > 0 } id, SecretKey: { Length: > 0 } secret })
                return $"CredentialFile {path} contains no key: it needs [default], aws_access_key_id and aws_secret_access_key.";
            _key = new ImmutableCredentials(id, secret, profile.Options.Token);
            return null;
        }
        catch (Exception failure) when (
            failure is IOException or InvalidDataException or UnauthorizedAccessException or ArgumentException or AmazonClientException)
        {
            // Only the exception's type is reported, because the SDK's message may quote a secret from the file.
            return $"CredentialFile {path} cannot be read as an AWS credentials file ({failure.GetType().Name}).";
        }
    }
}

/// <summary>The exception that is thrown when there is no key to sign a request with.</summary>
internal sealed class S3CredentialException(string message) : AmazonClientException(message);
