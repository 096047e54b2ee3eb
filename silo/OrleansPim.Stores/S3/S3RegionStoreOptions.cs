namespace OrleansPim.Stores.S3;

/// <summary>Configures the location and the credential of an S3 region store. Each region has one account and one credential.</summary>
/// <remarks>
/// Set <see cref="AccessKey"/> with <see cref="SecretKey"/>, or <see cref="CredentialFile"/>, or <see cref="RoleArn"/> with <see cref="WebIdentityTokenFile"/>.
/// The store never takes a credential from the environment or from the machine's metadata service, because all regions would then share it.
/// </remarks>
public sealed class S3RegionStoreOptions
{
    /// <summary>Gets or sets the name of the bucket.</summary>
    /// <value>3 to 63 characters. No default.</value>
    public string Bucket { get; set; } = string.Empty;

    /// <summary>Gets or sets the provider's name of the bucket's region, such as <c>eu-central-1</c>.</summary>
    /// <value>Required for Amazon S3. With <see cref="Endpoint"/>, the default is <c>us-east-1</c>.</value>
    public string? Region { get; set; }

    /// <summary>Gets or sets the URL of a server other than Amazon's.</summary>
    /// <value>A URL with https, except on the loopback address. By default, the store uses Amazon S3.</value>
    public string? Endpoint { get; set; }

    /// <summary>Gets or sets a value indicating whether the bucket's name is put before the host of <see cref="Endpoint"/> instead of into the path.</summary>
    /// <value>The default is false: path-style URLs. Without <see cref="Endpoint"/>, URLs are virtual-hosted anyway.</value>
    public bool VirtualHosted { get; set; }

    /// <summary>Gets or sets a value indicating whether the bucket is meant to have no versioning, because its provider limits an object's versions.</summary>
    /// <value>The default is false, and a bucket without versioning causes a warning. If it is true, a bucket with versioning does.</value>
    public bool WithoutVersioning { get; set; }

    /// <summary>Gets or sets the id of the access key.</summary>
    public string? AccessKey { get; set; }

    /// <summary>Gets or sets the secret part of the access key. It is a secret.</summary>
    public string? SecretKey { get; set; }

    /// <summary>Gets or sets the file that contains the credential. It is reloaded when it changes, so a new credential needs no restart.</summary>
    /// <value>The path of an AWS credentials file with the profile <c>[default]</c>. No default.</value>
    public string? CredentialFile { get; set; }

    /// <summary>Gets or sets the IAM role that the store assumes with the token in <see cref="WebIdentityTokenFile"/>.</summary>
    /// <value>An ARN such as <c>arn:aws:iam::111122223333:role/pim</c>. No default.</value>
    public string? RoleArn { get; set; }

    /// <summary>Gets or sets the file with an OpenID Connect token, such as a Kubernetes service account's. It is read for each renewal.</summary>
    public string? WebIdentityTokenFile { get; set; }

    /// <summary>Gets or sets the URL of the security token service (STS) that issues the role's keys.</summary>
    /// <value>A URL with https, except on the loopback address. Required with <see cref="Endpoint"/>; otherwise Amazon's in <see cref="Region"/>.</value>
    public string? StsEndpoint { get; set; }

    /// <summary>Gets or sets the AWS account that owns the bucket. Every request names it, because anyone can take the name of a deleted bucket.</summary>
    /// <value>An account id of 12 digits. By default, the owner is not checked.</value>
    public string? Owner { get; set; }

    /// <summary>Gets or sets a value indicating whether the store may create a bucket that has never existed.</summary>
    /// <value>The default is false.</value>
    public bool MayCreateBucket { get; set; }

    /// <summary>Gets or sets the network timeout of one request, including the time to connect.</summary>
    /// <value>100 to 60,000 milliseconds; the default is 5,000. A page of a listing may take six times as long. Callers of the store time out earlier.</value>
    public int NetworkTimeoutMilliseconds { get; set; } = 5_000;
}
