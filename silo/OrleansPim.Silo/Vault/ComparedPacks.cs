using System.Text;
using OrleansPim.Silo.Settings;
using OrleansPim.Stores.Files;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Silo.Vault;

/// <summary>Records in a single node's data folder up to which pack the node has seen its vault. A copy of the folder thus shows its own age.</summary>
/// <remarks>Every method throws <see cref="IOException"/> or <see cref="UnauthorizedAccessException"/> if the disk fails. Not thread-safe.</remarks>
internal sealed class ComparedPacks(NodeOptions options)
{
    private const string Unfinished = "unfinished";
    private const string Behind = "behind";

    private readonly string _path = NodeFiles.ComparedPacks(options);
    private DateTimeOffset? _recorded;

    /// <summary>Whether a start has begun to continue the ledgers from the vault, and has not finished.</summary>
    public bool IsUnfinished => ReadText() == Unfinished;

    /// <summary>Whether a start has seen that the regions lack entries of the vault, and no later start has settled that.</summary>
    public bool IsBehind => ReadText() is Behind or Unfinished;

    /// <summary>The time of the newest pack that the node has seen; <see langword="null"/> if it is unknown.</summary>
    public DateTimeOffset? Read() => PackName.TryParseTime(ReadText(), out var time) ? time : null;

    /// <summary>Records the time of the newest pack.</summary>
    public void Record(DateTimeOffset time)
    {
        if (time != _recorded)
            Write(PackName.TextOf(time));
        _recorded = time;
    }

    /// <summary>Sets <see cref="IsBehind"/>.</summary>
    public void RecordBehind() => Write(Behind);

    /// <summary>Undoes <see cref="RecordBehind"/>, because the lacking entries have proved harmless.</summary>
    public void ClearBehind()
    {
        if (ReadText() == Behind)
            Write(string.Empty);
    }

    /// <summary>Sets <see cref="IsUnfinished"/>.</summary>
    public void BeginCatchUp() => Write(Unfinished);

    /// <summary>Resets <see cref="IsUnfinished"/>.</summary>
    public void EndCatchUp() => Write(string.Empty);

    private string ReadText() => File.Exists(_path) ? File.ReadAllText(_path).Trim() : string.Empty;

    private void Write(string text) => AtomicFile.Replace(_path, Encoding.UTF8.GetBytes($"{text}\n"));
}
