using OrleansPim.Stores.S3;

namespace OrleansPim.Silo.Settings;

/// <summary>The S3 bucket of a vault and its credentials, section <c>Pim:Vault:S3</c>.</summary>
internal sealed class S3VaultOptions
{
    /// <summary>The bucket; no default.</summary>
    public string Bucket { get; set; } = string.Empty;

    /// <summary>AWS's name of its region, such as <c>eu-central-1</c>; may be left out beside <see cref="Endpoint"/>.</summary>
    public string? Region { get; set; }

    /// <summary>The address of a server other than AWS's, https except on the loopback address.</summary>
    public string? Endpoint { get; set; }

    /// <inheritdoc cref="S3RegionStoreOptions.VirtualHosted"/>
    public bool VirtualHosted { get; set; }

    /// <summary>The access key id. By default, credentials come from the environment or the machine's identity.</summary>
    public string? AccessKey { get; set; }

    /// <summary>The key. A secret.</summary>
    public string? SecretKey { get; set; }

    /// <summary>An AWS credentials file with a <c>[default]</c> profile. It is read again when it changes.</summary>
    public string? CredentialFile { get; set; }

    /// <inheritdoc cref="S3RegionStoreOptions.RoleArn"/>
    public string? RoleArn { get; set; }

    /// <inheritdoc cref="S3RegionStoreOptions.WebIdentityTokenFile"/>
    public string? WebIdentityTokenFile { get; set; }

    /// <inheritdoc cref="S3RegionStoreOptions.StsEndpoint"/>
    public string? StsEndpoint { get; set; }

    /// <summary>What to do about files behind delete markers; <see cref="HiddenFiles.Report"/> by default.</summary>
    public HiddenFiles HiddenFiles { get; set; }

    /// <summary>The validation errors, each beginning with the name of a setting.</summary>
    public IEnumerable<string> Failures() => S3RegionStoreOptionsValidator.CommonFailuresOf(ToStoreOptions())
        .Concat(Enum.IsDefined(HiddenFiles) ? [] : ["HiddenFiles must be Report, Read or Ignore."]);

    /// <summary>The same settings in the form that the S3 client takes.</summary>
    public S3RegionStoreOptions ToStoreOptions() => new()
    {
        Bucket = Bucket,
        Region = Region,
        Endpoint = Endpoint,
        VirtualHosted = VirtualHosted,
        AccessKey = AccessKey,
        SecretKey = SecretKey,
        CredentialFile = CredentialFile,
        RoleArn = RoleArn,
        WebIdentityTokenFile = WebIdentityTokenFile,
        StsEndpoint = StsEndpoint,
    };
}

/// <summary>How a vault in S3 treats files behind delete markers.</summary>
internal enum HiddenFiles
{
    /// <summary>Fail if files are hidden that no pruning deletes.</summary>
    Report,

    /// <summary>Read the first version of every file, hidden or not, and write nothing.</summary>
    Read,

    /// <summary>Treat hidden files as deleted.</summary>
    Ignore,
}
