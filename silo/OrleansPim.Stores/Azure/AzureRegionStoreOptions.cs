namespace OrleansPim.Stores.Azure;

/// <summary>Configures the location and the credential of an Azure region store. Each region has one account and one credential.</summary>
/// <remarks>
/// Set either <see cref="ConnectionString"/> with <see cref="Container"/>, or <see cref="ContainerUri"/>. <see cref="CredentialFile"/> may contain either of
/// them, or only the secret part.
/// </remarks>
public sealed class AzureRegionStoreOptions
{
    /// <summary>Gets or sets the connection string of the account, with its key or a SAS token. It is a secret.</summary>
    public string? ConnectionString { get; set; }

    /// <summary>Gets or sets the name of the container in the account of <see cref="ConnectionString"/>.</summary>
    /// <value>3 to 63 characters from <c>a-z 0-9 -</c>. No default.</value>
    public string? Container { get; set; }

    /// <summary>Gets or sets the URL of the container. With a SAS token, it is a secret. Without one, the store authenticates with Entra ID.</summary>
    /// <value><c>https://ACCOUNT.blob.core.windows.net/CONTAINER</c>, with or without a SAS token. No default.</value>
    public string? ContainerUri { get; set; }

    /// <summary>Gets or sets the file that contains the credential. It is reloaded when it changes, so a new credential needs no restart.</summary>
    /// <value>
    /// The path of a file that contains the container URL with its SAS token, a connection string (with <see cref="Container"/>), or the SAS token alone (with
    /// <see cref="ContainerUri"/>). No default.
    /// </value>
    public string? CredentialFile { get; set; }

    /// <summary>Gets or sets the managed identity to use if <see cref="ContainerUri"/> has no SAS token and the machine has several identities.</summary>
    /// <value>A client id. By default, the identity comes from the environment, a workload identity or the machine.</value>
    public string? ClientId { get; set; }

    /// <summary>Gets or sets a value indicating whether the store may create a container that has never existed.</summary>
    /// <value>The default is false. This setting alone never recreates a deleted container, which can be restored only until its name is reused.</value>
    public bool MayCreateContainer { get; set; }

    /// <summary>Gets or sets the network timeout of one request, including the time to connect.</summary>
    /// <value>
    /// 100 to 60,000 milliseconds; the default is 5,000. A page of a listing may take six times as long. Callers of the store time out earlier. A request waits
    /// at most 1.5 s for an Entra ID token.
    /// </value>
    public int NetworkTimeoutMilliseconds { get; set; } = 5_000;
}
