using System.Text;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Runtime;
using OrleansPim.Stores.Files;

namespace OrleansPim.Silo.Settings.Secrets;

/// <summary>The integrity keys in the data folder of a single node. Each is on the disk before anything is sealed with it.</summary>
/// <remarks>
/// The first start creates the first key. A new key saved next to regions that another key sealed would verify nothing, and hide the loss of that key.
/// A rotation moves the former keys into a second file, because version 0.5.0 reads all of <c>record.key</c> as one key.
/// </remarks>
internal sealed class RecordKeyFile(NodeOptions options)
{
    private readonly string _formerPath = NodeFiles.FormerKeys(options);
    private string? _unwritten;

    /// <summary>The path of the first key's file.</summary>
    public string Path { get; } = NodeFiles.RecordKey(options);

    /// <summary>Whether no stored key was found. The generated key exists only in memory until <see cref="Keep"/>.</summary>
    public bool IsMissing => _unwritten is not null;

    /// <summary>Whether <see cref="Read"/> found a file that is too short for a key.</summary>
    public bool IsDamaged { get; private set; }

    /// <summary>Reads the first key, or generates one in memory.</summary>
    public RecordKey Read()
    {
        IsDamaged = File.Exists(Path) && !IsKey(File.ReadAllText(Path).Trim());
        if (IsDamaged || !File.Exists(Path))
            return new RecordKey(_unwritten = SecretFile.NewSecret());
        var text = SecretFile.ReadOrCreate(Path);
        return new RecordKey(text.Split('\n')[0].Trim() is var first && IsKey(first) ? first : text);
    }

    /// <summary>Refuses a file that <see cref="IsDamaged"/>.</summary>
    /// <exception cref="StartRefusedException">The file is damaged.</exception>
    public void RequireIntact()
    {
        if (IsDamaged)
        {
            throw new StartRefusedException(
                NodeExitCode.WrongSetting,
                $"{Path} contains no integrity key (record key): a key has at least {RecordKey.MinimumLength} characters. Nothing was changed. "
                + $"For the command that restores it, run this with the same settings:{Environment.NewLine}  pim doctor")
            { HasVerdict = true };
        }
    }

    /// <summary>Reads all keys that are on the disk now, the first key first.</summary>
    public IReadOnlyList<RecordKey> ReadAll()
    {
        // A key that was written by hand may be wrapped over several lines.
        var lines = SecretFile.ReadLines(Path);
        var wrapped = lines.Length > 1 ? [File.ReadAllText(Path).Trim()] : Array.Empty<string>();
        return [.. lines.Concat(wrapped).Concat(SecretFile.ReadLines(_formerPath)).Where(IsKey).Select(text => new RecordKey(text))];
    }

    /// <summary>Returns the text of a key; <see langword="null"/> if no line of the files has it.</summary>
    public string? Find(RecordKeyId id) =>
        SecretFile.ReadLines(Path).Concat(SecretFile.ReadLines(_formerPath)).FirstOrDefault(text => IsKey(text) && new RecordKey(text).Id == id);

    /// <summary>Makes a key the first, and keeps all others. Wherever it is interrupted, the files have every key that they had.</summary>
    /// <param name="key">The key.</param>
    /// <param name="confirmAsync">Runs once the key is on the disk. If it returns a refusal or throws, the files are put back.</param>
    /// <returns>That refusal.</returns>
    /// <exception cref="IOException">A file could not be written.</exception>
    public async Task<string?> PutFirstAsync(string key, Func<Task<string?>> confirmAsync)
    {
        var (first, former) = (SecretFile.ReadLines(Path), SecretFile.ReadLines(_formerPath));
        if (first is [var only] && only == key)
            return await confirmAsync();
        Write(_formerPath, first.Union(former, StringComparer.Ordinal));
        Write(Path, [key]);
        var isConfirmed = false;
        try
        {
            var refusal = await confirmAsync();
            isConfirmed = refusal is null;
            return refusal;
        }
        finally
        {
            if (!isConfirmed)
            {
                Write(Path, first);
                Write(_formerPath, former);
            }
        }
    }

    /// <summary>Saves the generated key. Call it only once it is certain that the regions need no other key.</summary>
    /// <exception cref="StartRefusedException">The file is damaged, or another process has made one meanwhile.</exception>
    public void Keep()
    {
        if (_unwritten is not { } secret)
            return;
        RequireIntact();
        AtomicFile.CreateSecretIfAbsent(Path, Encoding.ASCII.GetBytes($"{secret}\n"));
        if (SecretFile.ReadOrCreate(Path) != secret)
            throw new StartRefusedException(NodeExitCode.Failed, $"Another process created {Path} at the same time. Start again.");
        _unwritten = null;
    }

    private static bool IsKey(string text) => text.Length >= RecordKey.MinimumLength;

    private static void Write(string path, IEnumerable<string> lines)
    {
        if (string.Concat(lines.Select(line => $"{line}\n")) is { Length: > 0 } text)
            AtomicFile.Replace(path, Encoding.UTF8.GetBytes(text), isSecret: true);
        else
            File.Delete(path);
    }
}
