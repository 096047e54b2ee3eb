namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>The files of one certificate, sections <c>Pim:Gateway:Certificate</c>, <c>Pim:Admin:Certificate</c> and <c>Pim:Cluster:Certificate</c>.</summary>
internal sealed class CertificateOptions
{
    /// <summary>The certificate and those between it and its authority: PEM, or PFX, which has the key as well. None by default.</summary>
    public string? Path { get; set; }

    /// <summary>The key, as PEM, if it does not lie in the same file.</summary>
    public string? KeyPath { get; set; }

    /// <summary>What the key or the PFX is encrypted with.</summary>
    public string? Password { get; set; }

    /// <summary>The certificates of the authorities that others' certificates have to come from, as PEM; only between silos and gateways.</summary>
    public string? AuthorityPath { get; set; }

    /// <summary>Whether there is a certificate.</summary>
    public bool IsSet => !string.IsNullOrEmpty(Path);
}
