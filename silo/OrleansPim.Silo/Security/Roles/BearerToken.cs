using System.Security.Cryptography;
using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>The node's own token.</summary>
/// <param name="token">The token, in clear text.</param>
/// <remarks>Hashes are compared, so that the time it takes tells nothing about the token, not even its length.</remarks>
internal sealed class BearerToken(string token)
{
    private const string Scheme = "Bearer ";

    private readonly Lock _renewal = new();
    private volatile byte[] _hash = Hash(token);

    private string? Path { get; init; }

    /// <summary>The token's hash, which is as secret as the token.</summary>
    /// <remarks>The file is read each time, since another process may share the folder and have renewed it. Without the file the last token holds: it is for emergencies.</remarks>
    public byte[] Present
    {
        get
        {
            try
            {
                return Path is not null && File.ReadAllText(Path).Trim() is { Length: >= AdministrationOptions.MinimumTokenLength } text ? _hash = Hash(text) : _hash;
            }
            catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
            {
                return _hash;
            }
        }
    }

    /// <summary>The token in a file, whatever that holds from now on; makes the file if there is none.</summary>
    public static BearerToken InFile(string path) => new(SecretFile.ReadOrCreate(path)) { Path = path };

    /// <summary>The bearer token that a request carries; <see langword="null"/> if it carries none.</summary>
    public static string? Read(HttpRequest request)
    {
        var header = request.Headers.Authorization.ToString();
        return header.StartsWith(Scheme, StringComparison.OrdinalIgnoreCase) ? header[Scheme.Length..].Trim() : null;
    }

    /// <summary>Whether this is the node's own token.</summary>
    public bool Is(string other) => CryptographicOperations.FixedTimeEquals(Hash(other), Present);

    /// <summary>Puts a new token into its file.</summary>
    /// <returns><see langword="false"/> if it is in the settings, and stays.</returns>
    public bool TryRenew()
    {
        if (Path is null)
            return false;
        lock (_renewal)
        {
            var renewed = SecretFile.NewSecret();
            AtomicFile.Replace(Path, Encoding.ASCII.GetBytes($"{renewed}\n"), isSecret: true);
            _hash = Hash(renewed);
        }

        return true;
    }

    private static byte[] Hash(string text) => SHA256.HashData(Encoding.UTF8.GetBytes(text));
}
