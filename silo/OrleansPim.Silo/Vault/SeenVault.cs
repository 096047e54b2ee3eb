using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Vault;

/// <summary>Where this process had its vault: in its memory, and in its data folder if it has one.</summary>
/// <remarks>Not thread-safe. A disk that is not mounted leaves an empty folder, which looks as if there had never been a vault.</remarks>
/// <param name="options">Where the data folder is.</param>
internal sealed class SeenVault(NodeOptions options)
{
    private readonly string? _path = Directory.Exists(options.DataPath) ? NodeFiles.SeenVault(options) : null;
    private string? _place;

    /// <summary>Where it was; <see langword="null"/> if there was none.</summary>
    /// <exception cref="IOException">It cannot be told.</exception>
    public string? Read() => _place ??= _path is not null && File.Exists(_path) ? File.ReadAllText(_path).Trim() : null;

    /// <summary>Whether there was a vault in this place. Whoever names another one in the settings has said that a new one may begin there.</summary>
    /// <exception cref="IOException">It cannot be told.</exception>
    public bool Had(string place) => Read() == place;

    /// <summary>Remembers that there is one.</summary>
    /// <exception cref="IOException">Only as long as the process runs.</exception>
    /// <exception cref="UnauthorizedAccessException">Only as long as the process runs.</exception>
    public void Remember(string place)
    {
        if (Had(place))
            return;
        _place = place;
        if (_path is not null)
            AtomicFile.Replace(_path, Encoding.UTF8.GetBytes($"{place}\n"), isSecret: true);
    }
}
