using System.Security.Cryptography;

namespace OrleansPim.Vault.Storage;

/// <summary>A vault in a folder, which only the node's own user can read.</summary>
/// <remarks>Protects from loss and mistakes: whoever may write the folder may delete it as well.</remarks>
internal sealed class VaultFolder(string path) : IPrunableVault
{
    private const string DraftSuffix = ".new";
    private const string LockName = "writer.lock";
    private const UnixFileMode FolderMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _root = Path.GetFullPath(path);

    public string Place => _root;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Task.FromResult(Try<IReadOnlyList<VaultFile>>("read", () =>
        {
            try
            {
                return [.. new DirectoryInfo(Path.Combine(_root, folder)).EnumerateFiles()
                    .Where(file => !file.Name.EndsWith(DraftSuffix, StringComparison.Ordinal))
                    .Select(file => new VaultFile($"{folder}/{file.Name}", file.Length))
                    .OrderBy(file => file.Name, StringComparer.Ordinal)];
            }
            catch (DirectoryNotFoundException)
            {
                // Not asked for before: a folder that this user may not open does not exist for .NET either.
                return [];
            }
        }));
    }

    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        try
        {
            using var file = File.OpenHandle(Path.Combine(_root, name), options: FileOptions.Asynchronous);
            var buffer = new byte[Math.Clamp(RandomAccess.GetLength(file) - offset, 0, length)];
            var read = 0;
            while (read < buffer.Length && await RandomAccess.ReadAsync(file, buffer.AsMemory(read), offset + read, cancellationToken) is > 0 and var more)
                read += more;
            return read == buffer.Length ? buffer : buffer[..read];
        }
        catch (Exception exception) when (exception is FileNotFoundException or DirectoryNotFoundException)
        {
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new VaultUnavailableException(
                $"{name} in the vault {_root} cannot be read: {exception.Message} If only this file fails, move it away; "
                + "the vault then continues without it.", exception);
        }
    }

    public async Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        var target = Path.Combine(_root, name);
        var draft = $"{target}.{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(8))}{DraftSuffix}";
        try
        {
            CreateFolder(_root);
            CreateFolder(Path.GetDirectoryName(target)!);
            try
            {
                await WriteAsync(draft, content, cancellationToken);
                return FileName.TryGive(draft, target);
            }
            finally
            {
                File.Delete(draft);
            }
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unavailable("written", exception);
        }
    }

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Task.FromResult(Try("written", () =>
        {
            File.Delete(Path.Combine(_root, name));
            return true;
        }));
    }

    /// <summary>Keeps every other process from writing until the result is disposed.</summary>
    /// <returns><see langword="null"/> if another one writes.</returns>
    /// <exception cref="VaultUnavailableException">The folder cannot be written.</exception>
    public IDisposable? TryLock() => Try<IDisposable?>("written", () =>
    {
        CreateFolder(_root);
        var path = Path.Combine(_root, LockName);
        try
        {
            return new FileStream(path, System.IO.FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    });

    /// <summary>Removes what a writer left that broke off; only while nobody else writes.</summary>
    public void RemoveDrafts() => Try("written", () =>
    {
        if (Directory.Exists(_root))
        {
            foreach (var draft in Directory.EnumerateFiles(_root, $"*{DraftSuffix}", SearchOption.AllDirectories))
                File.Delete(draft);
        }

        return true;
    });

    private static async Task WriteAsync(string draft, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        var options = new FileStreamOptions
        {
            Mode = System.IO.FileMode.CreateNew,
            Access = FileAccess.Write,
            BufferSize = 0,
            Options = FileOptions.Asynchronous,
        };
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = FileMode;
        await using var stream = new FileStream(draft, options);
        foreach (var part in content)
            await stream.WriteAsync(part, cancellationToken);
        stream.Flush(flushToDisk: true);
    }

    private static void CreateFolder(string path)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, FolderMode);
    }

    private T Try<T>(string what, Func<T> act)
    {
        try
        {
            return act();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unavailable(what, exception);
        }
    }

    private VaultUnavailableException Unavailable(string what, Exception exception) =>
        new($"The vault {_root} cannot be {what}: {exception.Message}", exception);
}
