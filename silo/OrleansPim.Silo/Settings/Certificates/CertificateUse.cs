namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>What this process needs a certificate for.</summary>
/// <param name="Purpose">For people and metrics, one of the constants below.</param>
/// <param name="Setting">The section that names its files.</param>
/// <param name="Files">Its files.</param>
internal sealed record CertificateUse(string Purpose, string Setting, CertificateOptions Files)
{
    /// <summary>For the listener of phones.</summary>
    public const string Phones = "phones";

    /// <summary>For the listener of operators.</summary>
    public const string Administration = "administration";

    /// <summary>Between silos and gateways.</summary>
    public const string Cluster = "cluster";
}
