using System.Net.Security;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>The bytes of a certificate's files, as they were at one moment.</summary>
internal sealed class CertificateFiles
{
    /// <summary>The longest file that is read, in bytes.</summary>
    public const int MaximumLength = 1024 * 1024;

    private readonly CertificateOptions _options;
    private readonly byte[] _certificate;
    private readonly byte[]? _key;
    private readonly byte[]? _authorities;

    private CertificateFiles(CertificateOptions options)
    {
        _options = options;
        _certificate = ReadBytes(options.Path!);
        _key = string.IsNullOrEmpty(options.KeyPath) ? null : ReadBytes(options.KeyPath);
        _authorities = string.IsNullOrEmpty(options.AuthorityPath) ? null : ReadBytes(options.AuthorityPath);
        Fingerprint = Convert.ToHexStringLower(SHA256.HashData([.. _certificate, .. _key ?? [], .. _authorities ?? []]));
    }

    /// <summary>A hash of all the files, for detecting changes.</summary>
    public string Fingerprint { get; }

    private bool IsPem => _certificate.AsSpan().IndexOf("-----BEGIN "u8) >= 0;

    /// <summary>Reads the files.</summary>
    /// <exception cref="CertificateException">One cannot be read.</exception>
    public static CertificateFiles Read(CertificateOptions options) => new(options);

    /// <summary>Parses the certificate.</summary>
    /// <exception cref="CertificateException">The files contain no usable certificate.</exception>
    public LoadedCertificate Load()
    {
        try
        {
            var (leaf, others) = IsPem ? LoadPem() : LoadPfx();
            return new LoadedCertificate(leaf, SslStreamCertificateContext.Create(leaf, others, offline: true), LoadAuthorities());
        }
        catch (Exception exception) when (exception is not CertificateException)
        {
            // Every parse error is wrapped, so that a running node keeps its current certificate.
            var names = string.IsNullOrEmpty(_options.KeyPath) ? _options.Path : $"{_options.Path} with the key {_options.KeyPath}";
            throw new CertificateException($"{names} cannot be used: {exception.Message}", exception);
        }
    }

    private static byte[] ReadBytes(string path)
    {
        try
        {
            using var file = File.OpenRead(path);
            if (file.Length > MaximumLength)
                throw new CertificateException($"{path} is longer than {MaximumLength} bytes, so it is not a certificate.");
            var bytes = new byte[file.Length];
            file.ReadExactly(bytes);
            return bytes;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CertificateException($"{path} cannot be read: {exception.Message}", exception);
        }
    }

    private (X509Certificate2 Leaf, X509Certificate2Collection Others) LoadPem()
    {
        var text = Encoding.UTF8.GetString(_certificate);
        var key = _key is null ? text : Encoding.UTF8.GetString(_key);
        var leaf = string.IsNullOrEmpty(_options.Password)
            ? X509Certificate2.CreateFromPem(text, key)
            : X509Certificate2.CreateFromEncryptedPem(text, key, _options.Password);
        var all = new X509Certificate2Collection();
        all.ImportFromPem(text);
        return (leaf, [.. all.Where(one => one.Thumbprint != leaf.Thumbprint)]);
    }

    private (X509Certificate2 Leaf, X509Certificate2Collection Others) LoadPfx()
    {
        var all = X509CertificateLoader.LoadPkcs12Collection(_certificate, _options.Password);
        var leaf = all.FirstOrDefault(one => one.HasPrivateKey) ?? throw new CertificateException($"{_options.Path} has no certificate with a key.");
        return (leaf, [.. all.Where(one => one != leaf)]);
    }

    private X509Certificate2Collection LoadAuthorities()
    {
        var authorities = new X509Certificate2Collection();
        if (_authorities is null)
            return authorities;
        authorities.ImportFromPem(Encoding.UTF8.GetString(_authorities));
        return authorities.Count > 0 ? authorities : throw new CertificateException($"{_options.AuthorityPath} contains no certificate.");
    }
}

/// <summary>A parsed certificate with its chain and trusted CAs.</summary>
/// <param name="Leaf">The certificate, with its key.</param>
/// <param name="Context">The certificate with the intermediate certificates that are sent with it.</param>
/// <param name="Authorities">The CAs that must have issued the peers' certificates; empty if peers need none.</param>
internal sealed record LoadedCertificate(X509Certificate2 Leaf, SslStreamCertificateContext Context, X509Certificate2Collection Authorities)
{
    /// <summary>How long before expiry the warning starts, capped at a quarter of the certificate's lifetime.</summary>
    public static readonly TimeSpan Notice = TimeSpan.FromDays(21);

    private const int NoticeShare = 4;

    /// <summary>The expiry time.</summary>
    public DateTimeOffset EndsAt => Leaf.NotAfter.ToUniversalTime();

    /// <summary>Whether the warning period has begun. Automatic renewal normally happens before it.</summary>
    public bool EndsSoon(DateTimeOffset now)
    {
        var share = (Leaf.NotAfter - Leaf.NotBefore) / NoticeShare;
        return EndsAt - now < (share < Notice ? share : Notice);
    }
}

/// <summary>The files of a certificate cannot be used.</summary>
/// <param name="message">Which file, and why.</param>
/// <param name="innerException">What caused it.</param>
internal sealed class CertificateException(string message, Exception? innerException = null) : Exception(message, innerException);
