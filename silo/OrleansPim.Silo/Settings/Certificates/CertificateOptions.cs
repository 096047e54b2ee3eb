namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>The files of one certificate, sections <c>Pim:Gateway:Certificate</c>, <c>Pim:Admin:Certificate</c> and <c>Pim:Cluster:Certificate</c>.</summary>
internal sealed class CertificateOptions
{
    /// <summary>The certificate and its intermediates, as PEM or as PFX, which includes the key. None by default.</summary>
    public string? Path { get; set; }

    /// <summary>The PEM key file, if the key is not in the certificate's file.</summary>
    public string? KeyPath { get; set; }

    /// <summary>The password of the key or the PFX file.</summary>
    public string? Password { get; set; }

    /// <summary>A PEM file with the CAs that must have issued the peers' certificates; only for TLS between silos and gateways.</summary>
    public string? AuthorityPath { get; set; }

    /// <summary>Whether there is a certificate.</summary>
    public bool IsSet => !string.IsNullOrEmpty(Path);
}
