using System.Text;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>The sync token key in the data folder of a single node. A new one is written only when the start has found that no other one is lost.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class SyncTokenKeyFile
{
    // 32 bytes in Base64, as the gateway requires.
    private const int MinimumLength = 44;

    private readonly Lazy<string?> _stored;
    private readonly string _unwritten = SecretFile.NewSecret();

    public SyncTokenKeyFile(NodeOptions options)
    {
        Path = NodeFiles.SyncTokenKey(options);
        _stored = new(() => SecretFile.ReadLines(Path).Sum(line => line.Length) >= MinimumLength ? SecretFile.ReadOrCreate(Path) : null);
    }

    /// <summary>Where it is.</summary>
    public string Path { get; }

    /// <summary>Whether the file was absent or too short, so that <see cref="Key"/> is a new one.</summary>
    public bool IsMissing => _stored.Value is null;

    /// <summary>The key.</summary>
    public string Key => _stored.Value ?? _unwritten;

    /// <summary>Writes a new key.</summary>
    /// <exception cref="StartRefusedException">Another process has written one meanwhile.</exception>
    public void Keep()
    {
        if (IsMissing && !AtomicFile.CreateSecretIfAbsent(Path, Encoding.ASCII.GetBytes($"{Key}\n")))
            throw new StartRefusedException(NodeExitCode.Failed, $"Another process created {Path} at the same time. Start again.");
    }
}
