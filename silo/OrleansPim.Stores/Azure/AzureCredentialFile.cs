namespace OrleansPim.Stores.Azure;

/// <summary>Resolves the CredentialFile setting into a container URL or a connection string.</summary>
internal static class AzureCredentialFile
{
    private const char Query = '?';

    /// <summary>The same options with the credential in them; reads the file, if there is one.</summary>
    /// <exception cref="InvalidOperationException">The file is unreadable or has no credential. The message omits its content.</exception>
    public static AzureRegionStoreOptions Resolve(AzureRegionStoreOptions options) =>
        string.IsNullOrEmpty(options.CredentialFile) ? options : Resolve(options, Read(options.CredentialFile));

    /// <summary>Reads the file's current content.</summary>
    /// <exception cref="InvalidOperationException">It cannot be read.</exception>
    public static string Read(string path)
    {
        try
        {
            using var reader = new StreamReader(path);
            var text = new char[AzureLimits.LongestCredential + 1];
            var length = reader.ReadBlock(text);
            return length <= AzureLimits.LongestCredential
                ? new string(text, 0, length).Trim()
                : throw new InvalidOperationException("CredentialFile is too large to be a credential.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or ArgumentException or NotSupportedException)
        {
            throw new InvalidOperationException($"CredentialFile cannot be read ({failure.GetType().Name}).");
        }
    }

    /// <summary>Returns the options with the given file content as their credential.</summary>
    /// <exception cref="InvalidOperationException">The text is not a valid credential for these options.</exception>
    public static AzureRegionStoreOptions Resolve(AzureRegionStoreOptions options, string text)
    {
        var isAddress = text.StartsWith("https://", StringComparison.OrdinalIgnoreCase) || text.StartsWith("http://", StringComparison.OrdinalIgnoreCase);
        var isSignature = !isAddress && text.Contains("sig=", StringComparison.Ordinal) && !text.Contains(';', StringComparison.Ordinal);
        if (text.Length == 0 || isSignature == string.IsNullOrEmpty(options.ContainerUri))
        {
            throw new InvalidOperationException(string.IsNullOrEmpty(options.ContainerUri)
                ? "CredentialFile must contain the container URL with its SAS token, or a connection string. A SAS token alone needs ContainerUri."
                : "CredentialFile must contain only the SAS token if ContainerUri is set: sv=...&sig=...");
        }

        return new AzureRegionStoreOptions
        {
            ContainerUri = isSignature ? $"{options.ContainerUri}{Query}{text.TrimStart(Query)}" : isAddress ? text : null,
            ConnectionString = isAddress || isSignature ? null : text,
            Container = options.Container,
            MayCreateContainer = options.MayCreateContainer,
            NetworkTimeoutMilliseconds = options.NetworkTimeoutMilliseconds,
        };
    }
}
