using System.Collections.Concurrent;
using OrleansPim.Replication.Files;

namespace OrleansPim.Vault.Storage;

/// <summary>A vault in a folder, which only the node's own user can read.</summary>
/// <remarks>
/// <para>It protects from loss and mistakes, but not from an attacker: a user who can write the folder can also delete it.</para>
/// <para>Symbolic links are followed. New files and folders go to the owner of <c>vault.json</c>, so a command that root runs cannot lock the node out.</para>
/// <para>
/// A file gets its name only after its content is synced. The name may still be unsynced when it is listed: its writer may be at work, or killed, or have
/// failed to sync the folder. So a change syncs every folder that was listed or changed since its last sync, both before and after it is made. No new file
/// and no deletion then outlives a file that it relies on.
/// </para>
/// </remarks>
internal sealed class VaultFolder(string path) : IPrunableVault
{
    public const string DraftSuffix = ".new";

    private const string LockName = "writer.lock";
    private const UnixFileMode FolderMode = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
    private const UnixFileMode FileMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _root = Path.GetFullPath(path);
    private readonly ConcurrentDictionary<string, bool> _unsynced = new(StringComparer.Ordinal);
    private readonly Lock _syncing = new();
    private volatile bool _isRootNameSynced;
    private volatile bool _requiresOwner;
    private int _deletedLinks;

    public string Place => _root;

    /// <summary>How many of the deleted files were symbolic links. Their targets stay, because a copy of the vault may link to them too.</summary>
    public int DeletedLinks => _deletedLinks;

    /// <summary>Syncs the names in one folder; <see langword="null"/> if the files need not survive a power failure.</summary>
    public Action<string>? SyncFolder { get; init; } = DiskSync.Folder;

    /// <summary>The most files in a page. A folder has no order, so each page reads all of its names.</summary>
    public int PageSize { get; init; } = 50_000;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        Task.FromResult(List(folder, string.Empty, int.MaxValue, cancellationToken).Files);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
        Task.FromResult(List(folder, start.After, PageSize, cancellationToken));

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
            SymbolicLinks.ThrowIfDangling(Path.Combine(_root, name));
            return null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unavailable("read", exception, name);
        }
    }

    public async Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        var target = Path.Combine(_root, name);
        var draft = VaultFileNames.NewDraft(target);
        try
        {
            CreateRoot();
            CreateFolder(Path.GetDirectoryName(target)!);
            try
            {
                await WriteAsync(draft, content, cancellationToken);
                return Change(name, () => FileName.TryGive(draft, target));
            }
            finally
            {
                TryDeleteDraft(draft);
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
        return Task.FromResult(Try("written", () => Change(name, () =>
        {
            var isLink = new FileInfo(Path.Combine(_root, name)).LinkTarget is not null;
            File.Delete(Path.Combine(_root, name));
            if (isLink)
                Interlocked.Increment(ref _deletedLinks);
            return true;
        })));
    }

    /// <summary>Makes every name durable that was listed or created so far.</summary>
    /// <exception cref="VaultUnavailableException">The disk failed.</exception>
    public void Sync() => Try("written", SyncFolders);

    /// <summary>Keeps every other process from writing until the result is disposed.</summary>
    /// <returns><see langword="null"/> if another one writes.</returns>
    /// <exception cref="VaultUnavailableException">The folder cannot be written.</exception>
    public IDisposable? TryLock() => Try<IDisposable?>("written", () =>
    {
        CreateRoot();
        var path = Path.Combine(_root, LockName);
        try
        {
            return Path.Exists(path)
                ? new FileStream(path, System.IO.FileMode.Open, FileAccess.ReadWrite, FileShare.None)
                : CreateFile(path, new FileStreamOptions { Access = FileAccess.ReadWrite, Share = FileShare.None });
        }
        catch (IOException exception) when (FolderErrors.IsLocked(exception) || FolderErrors.IsTaken(exception))
        {
            return null;
        }
    });

    /// <summary>Checks that this process can create files that the vault's owner can read, and from then on creates no others.</summary>
    /// <remarks>A process other than the node calls it before its first change. The node itself may run as a new user, and then keeps its files.</remarks>
    /// <exception cref="VaultUnavailableException">The folder cannot be written, or only as another user.</exception>
    public void RequireOwner() => Try("written", () =>
    {
        _requiresOwner = true;
        if (!Directory.Exists(_root))
            return;
        var draft = VaultFileNames.NewDraft(Path.Combine(_root, "probe"));
        try
        {
            CreateFile(draft, new FileStreamOptions { Access = FileAccess.Write }).Dispose();
        }
        finally
        {
            TryDeleteDraft(draft);
        }
    });

    /// <summary>Removes the drafts (files that do not have their final name yet) of an interrupted writer. The caller holds the lock.</summary>
    public void RemoveDrafts() => Try("written", () =>
    {
        var accessible = new EnumerationOptions { IgnoreInaccessible = true };
        var folders = Directory.Exists(_root) ? Directory.EnumerateDirectories(_root).Where(VaultFileNames.MayBeOwnFolder).Append(_root) : [];
        foreach (var draft in folders.SelectMany(folder => Directory.EnumerateFiles(folder, $"*{DraftSuffix}", accessible)).Where(VaultFileNames.IsDraft))
            TryDeleteDraft(draft);
    });

    private static void TryDeleteDraft(string draft)
    {
        try
        {
            File.Delete(draft);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // A disk that has failed is often read-only, and this failure would hide the first. The next writer removes the draft.
        }
    }

    private async Task WriteAsync(string draft, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken)
    {
        await using var stream = CreateFile(draft, new FileStreamOptions { Access = FileAccess.Write, BufferSize = 0, Options = FileOptions.Asynchronous });
        foreach (var part in content)
            await stream.WriteAsync(part, cancellationToken);
        DiskSync.Content(stream);
    }

    private FileStream CreateFile(string path, FileStreamOptions options)
    {
        options.Mode = System.IO.FileMode.CreateNew;
        if (!OperatingSystem.IsWindows())
            options.UnixCreateMode = FileMode;
        var stream = new FileStream(path, options);
        try
        {
            GiveToOwner(owner => owner.TryGive(stream.SafeFileHandle));
            return stream;
        }
        catch
        {
            stream.Dispose();
            throw;
        }
    }

    private void CreateFolder(string path)
    {
        if (Directory.Exists(path))
            return;
        SymbolicLinks.ThrowIfDangling(path);
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(path);
        else
            Directory.CreateDirectory(path, FolderMode);
        GiveToOwner(owner => owner.TryGive(path));
    }

    // The owner is not taken from the vault's top folder, because a mount point often belongs to the user root.
    private void GiveToOwner(Func<FileOwner, string?> tryGive)
    {
        if ((FileOwner.Of(Path.Combine(_root, "vault.json")) ?? FileOwner.Of(Path.Combine(_root, "packs"))) is { } owner
            && tryGive(owner) is { } error && _requiresOwner)
        {
            throw new IOException($"It belongs to user {owner.User}, who could not read this process's files, and they cannot be given to that user "
                + $"({error}). Run this command as user {owner.User}.");
        }
    }

    private VaultPage List(string folder, string after, int limit, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        return Try("read", () =>
        {
            try
            {
                var page = FolderListing.Read(_root, folder, after, limit);
                MarkUnsynced(folder);
                return page;
            }
            catch (DirectoryNotFoundException)
            {
                // Directory.Exists cannot replace this: it is false for a folder that this user may not open too.
                SymbolicLinks.ThrowIfDangling(Path.Combine(_root, folder));
                return new VaultPage([], HasMore: false);
            }
        });
    }

    private void CreateRoot()
    {
        if (!Directory.Exists(_root))
            _isRootNameSynced = false;
        CreateFolder(_root);
    }

    // A new file stays if its folder cannot be synced, because another process may already rely on it.
    private bool Change(string name, Func<bool> change)
    {
        SyncFolders();
        var result = change();
        MarkUnsynced(Path.GetDirectoryName(name)!);
        SyncFolders();
        return result;
    }

    // The folder may be new, so the top folder, which holds its name, needs a sync too.
    private void MarkUnsynced(string folder) => _unsynced[Path.Combine(_root, folder)] = _unsynced[_root] = true;

    private void SyncFolders()
    {
        if (SyncFolder is null)
            return;

        // A folder leaves _unsynced before its sync ends. The lock makes other callers wait for that sync.
        lock (_syncing)
        {
            foreach (var folder in _unsynced.Keys)
            {
                _unsynced.TryRemove(folder, out _);
                try
                {
                    SyncFolder(folder);
                }
                catch (DirectoryNotFoundException)
                {
                    // It was moved away or unmounted, so no file in it counts any more.
                }
                catch (IOException)
                {
                    _unsynced[folder] = true;
                    throw;
                }
            }

            if (!_isRootNameSynced && Directory.Exists(_root))
            {
                DiskSync.FoldersAbove(_root);
                _isRootNameSynced = true;
            }
        }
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

    private void Try(string what, Action act) => Try(what, () =>
    {
        act();
        return true;
    });

    private VaultUnavailableException Unavailable(string what, Exception exception, string? name = null) =>
        new($"{(name is null ? "The" : $"{name} in the")} vault {_root} cannot be {what}: {exception.Message}{AdviceFor(exception)}", exception)
        {
            IsUnreadable = FolderErrors.IsLackOfHandles(exception) ? false : null,
        };

    private static string AdviceFor(Exception exception) =>
        exception is UnauthorizedAccessException ? " Check its owner and permissions: all of the vault must belong to the node's user."
        : FolderErrors.IsLackOfHandles(exception) ? " Raise the limit of open files (ulimit -n)."
        : string.Empty;
}
