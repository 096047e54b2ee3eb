using System.Text;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>The record key in the data folder of a node that is alone: made at its first start, and on the disk before anything is sealed with it.</summary>
/// <remarks>A new one beside regions that another has sealed would open nothing, and hide that the right one is missing.</remarks>
internal sealed class RecordKeyFile(NodeOptions options)
{
    private string? _unwritten;

    /// <summary>Where it is.</summary>
    public string Path { get; } = NodeFiles.RecordKey(options);

    /// <summary>Whether there was no file: the key is a new one, and nowhere until <see cref="Keep"/>.</summary>
    public bool IsMissing => _unwritten is not null;

    /// <summary>Reads the key, or makes one up.</summary>
    /// <exception cref="StartRefusedException">The file is there but holds no key.</exception>
    public RecordKey Read()
    {
        if (!File.Exists(Path))
            return new RecordKey(_unwritten = SecretFile.NewSecret());
        var text = SecretFile.ReadOrCreate(Path);
        return text.Length >= RecordKey.MinimumLength
            ? new RecordKey(text)
            : throw new StartRefusedException(
                NodeExitCode.WrongSetting, $"{Path} contains no integrity key (record key): a key has at least {RecordKey.MinimumLength} characters. "
                    + "Restore the correct file. No other key can authenticate the regions' data.");
    }

    /// <summary>Reads all keys that are on the disk now, the first key first.</summary>
    public IReadOnlyList<RecordKey> ReadAll() =>
    [
        .. SecretFile.ReadLines(Path).Concat(SecretFile.ReadLines(NodeFiles.FormerKeys(options)))
            .Where(line => line.Length >= RecordKey.MinimumLength).Select(line => new RecordKey(line)),
    ];

    /// <summary>Writes a new key down: nothing lies in the regions that needs another one.</summary>
    /// <exception cref="StartRefusedException">Another process has made one meanwhile.</exception>
    public void Keep()
    {
        if (_unwritten is not { } secret)
            return;
        AtomicFile.CreateSecretIfAbsent(Path, Encoding.ASCII.GetBytes($"{secret}\n"));
        if (SecretFile.ReadOrCreate(Path) != secret)
            throw new StartRefusedException(NodeExitCode.Failed, $"Another process created {Path} at the same time. Start again.");
        _unwritten = null;
    }
}
