using System.Security.Cryptography;
using OrleansPim.Replication.Stores;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Files;

/// <summary>Writes a small local file atomically and durably: it syncs a draft, renames the draft, and syncs the folder.</summary>
/// <remarks>
/// A reader, or a start after a power failure, finds the old content or the new one. Drafts have random names, so processes may share a folder. The folder
/// must exist. A secret file is readable only by its owner. Failures are <see cref="IOException"/> and <see cref="UnauthorizedAccessException"/>.
/// </remarks>
internal static class AtomicFile
{
    private const string DraftSuffix = ".new";

    // A move that must not overwrite checks first and renames then, so two threads could overwrite each other.
    private static readonly Lock Creation = new();

    /// <summary>Creates or replaces a file.</summary>
    public static void Replace(string path, ReadOnlySpan<byte> content, bool isSecret = false) =>
        Write(path, content, isSecret, draft => File.Move(draft, path, overwrite: true));

    /// <summary>Creates a secret file. An existing file stays as it is.</summary>
    public static void CreateSecretIfAbsent(string path, ReadOnlySpan<byte> content) => Write(path, content, isSecret: true, draft =>
    {
        lock (Creation)
        {
            if (!File.Exists(path))
                File.Move(draft, path, overwrite: false);
        }
    });

    /// <summary>Whether a file name is that of a draft which a killed process left beside its target.</summary>
    public static bool IsDraftOf(string name, string target) =>
        name.StartsWith($"{target}.", StringComparison.Ordinal) && name.EndsWith(DraftSuffix, StringComparison.Ordinal);

    private static void Write(string path, ReadOnlySpan<byte> content, bool isSecret, Action<string> rename)
    {
        var draft = $"{path}.{RandomNumberGenerator.GetHexString(16, lowercase: true)}{DraftSuffix}";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (isSecret && !OperatingSystem.IsWindows())
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        try
        {
            using (var stream = new FileStream(draft, options))
            {
                stream.Write(content);
                stream.Flush(flushToDisk: true);
            }

            // The folders above a new file may be new as well, and a secret must outlive the data that it protects.
            var syncsAll = isSecret || !File.Exists(path);
            rename(draft);
            for (var folder = Path.GetDirectoryName(Path.GetFullPath(path)); folder is not null; folder = syncsAll ? Path.GetDirectoryName(folder) : null)
                DurableFolder.Synchronize(folder);
        }
        catch (RegionUnavailableException exception)
        {
            throw new IOException($"{path} could not be saved. {exception.Message}", exception);
        }
        finally
        {
            if (File.Exists(draft))
                File.Delete(draft);
        }
    }
}
