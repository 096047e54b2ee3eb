namespace OrleansPim.Silo.Settings;

/// <summary>A bucket of S3 that holds a vault, and as whom it is reached, section <c>Pim:Vault:S3</c>.</summary>
internal sealed class S3VaultOptions
{
    /// <summary>The bucket; no default.</summary>
    public string Bucket { get; set; } = string.Empty;

    /// <summary>AWS's name of its region, such as <c>eu-central-1</c>; may be left out beside <see cref="Endpoint"/>.</summary>
    public string? Region { get; set; }

    /// <summary>The address of a server other than AWS's, https except on the loopback address.</summary>
    public string? Endpoint { get; set; }

    /// <summary>The key's id; by default, the environment or the machine tells who we are.</summary>
    public string? AccessKey { get; set; }

    /// <summary>The key. A secret.</summary>
    public string? SecretKey { get; set; }

    /// <summary>A file with the key as AWS's tools keep it, <c>[default]</c>; it is read again every minute.</summary>
    public string? CredentialFile { get; set; }

    /// <summary>What is wrong; each text begins with the name of a setting.</summary>
    public IEnumerable<string> Failures()
    {
        if (Bucket.Length is < 3 or > 63)
            yield return "Bucket must name a bucket, of 3 to 63 characters.";
        if (string.IsNullOrEmpty(Region) && string.IsNullOrEmpty(Endpoint))
            yield return "Region must name the bucket's region, such as eu-central-1.";
        if (!string.IsNullOrEmpty(Endpoint) && !(Uri.TryCreate(Endpoint, UriKind.Absolute, out var address) && (address.Scheme == Uri.UriSchemeHttps || address.IsLoopback)))
            yield return "Endpoint must be an address with https, except on the loopback address.";
        if (string.IsNullOrEmpty(AccessKey) != string.IsNullOrEmpty(SecretKey))
            yield return "AccessKey and SecretKey must be set together.";
        if (!string.IsNullOrEmpty(CredentialFile) && !string.IsNullOrEmpty(AccessKey))
            yield return "CredentialFile and AccessKey cannot both be set: remove one.";
    }
}
