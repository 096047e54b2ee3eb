using System.Globalization;
using Azure.Storage.Blobs;

namespace OrleansPim.Stores.Azure;

/// <summary>Describes when a region's credential expires, as far as the credential itself states it.</summary>
/// <param name="HasSignature">Whether the credential is a SAS token. Account keys and Entra ID do not expire.</param>
/// <param name="EndsAt">The expiry time of the SAS token, or <see langword="null"/> if a stored access policy of the container determines it.</param>
/// <param name="Failure">The reason why a newer credential in the credential file is not used, or <see langword="null"/> if there is no such problem.</param>
public sealed record AzureCredentialState(bool HasSignature, DateTimeOffset? EndsAt, string? Failure = null)
{
    /// <summary>Returns a sentence that states when the SAS token expires, or <see langword="null"/> if the credential is not a SAS token.</summary>
    public string? Describe() => this switch
    {
        { HasSignature: false } => null,
        { EndsAt: { } end } => string.Create(CultureInfo.InvariantCulture, $"Its SAS token expires on {end.UtcDateTime:yyyy-MM-dd HH:mm} UTC."),
        _ => "Its SAS token has no visible expiry: a stored access policy of the container determines it.",
    };

    /// <summary>Derives the state from a container's URL.</summary>
    internal static AzureCredentialState Of(BlobContainerClient container)
    {
        if (new BlobUriBuilder(container.Uri).Sas is not { } signature)
            return new AzureCredentialState(HasSignature: false, EndsAt: null);

        // A user delegation SAS expires no later than its signing key, which lasts only days.
        DateTimeOffset[] ends = [.. new[] { signature.ExpiresOn, signature.KeyExpiresOn }.Where(end => end != default)];
        return new AzureCredentialState(HasSignature: true, ends.Length == 0 ? null : ends.Min());
    }
}
