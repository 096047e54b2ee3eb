namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>A certificate that this process needs, and its purpose.</summary>
/// <param name="Purpose">The label in messages and metrics: one of the constants below.</param>
/// <param name="Setting">The section that names its files.</param>
/// <param name="Files">Its files.</param>
internal sealed record CertificateUse(string Purpose, string Setting, CertificateOptions Files)
{
    /// <summary>For the gateway's listener.</summary>
    public const string Phones = "phones";

    /// <summary>For the admin listener.</summary>
    public const string Administration = "administration";

    /// <summary>Between silos and gateways.</summary>
    public const string Cluster = "cluster";
}
