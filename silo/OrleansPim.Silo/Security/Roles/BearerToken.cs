using System.Security.Cryptography;
using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>The node's own token.</summary>
/// <param name="token">The token, in clear text.</param>
/// <remarks>Hashes are compared, so that timing reveals nothing about the token, not even its length.</remarks>
internal sealed class BearerToken(string token)
{
    private const string Scheme = "Bearer ";

    private readonly Lock _renewal = new();
    private volatile byte[] _hash = Hash(token);

    private string? Path { get; init; }

    /// <summary>The token's hash, which is as secret as the token.</summary>
    /// <remarks>Rereads the file, as another process may have renewed the token. If that fails, the last token stays valid for emergencies.</remarks>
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

    /// <summary>Returns a token that follows the contents of a file. Creates the file if it is missing.</summary>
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
    /// <returns><see langword="false"/> if the token comes from the settings, and so cannot be renewed.</returns>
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
