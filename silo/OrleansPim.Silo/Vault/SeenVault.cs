using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Vault;

/// <summary>Records the location of this process's vault, in memory and in the data folder if there is one.</summary>
/// <remarks>Not thread-safe. A disk that is not mounted leaves an empty folder, which looks as if there had never been a vault.</remarks>
/// <param name="options">Where the data folder is.</param>
internal sealed class SeenVault(NodeOptions options)
{
    private readonly string? _path = Directory.Exists(options.DataPath) ? NodeFiles.SeenVault(options) : null;
    private string? _place;

    /// <summary>The recorded location; <see langword="null"/> if there is none.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public string? Read() => _place ??= _path is not null && File.Exists(_path) ? File.ReadAllText(_path).Trim() : null;

    /// <summary>Whether a vault existed at this location. Configuring a different location permits a new vault there.</summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public bool Had(string place) => Read() == place;

    /// <summary>Records that a vault exists at this location.</summary>
    /// <exception cref="IOException">The location was not saved, and will be unknown after a restart.</exception>
    /// <exception cref="UnauthorizedAccessException">The file is not accessible, with the same effect.</exception>
    public void Remember(string place)
    {
        if (Had(place))
            return;
        _place = place;
        if (_path is not null)
            AtomicFile.Replace(_path, Encoding.UTF8.GetBytes($"{place}\n"), isSecret: true);
    }
}
