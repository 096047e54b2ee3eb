using System.Security.Cryptography;

namespace OrleansPim.Vault.Storage;

/// <summary>A temporary folder of one process. It is deleted on disposal, or else by the next process that needs one.</summary>
/// <param name="parent">The folder in which it is created.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class ScratchFolder(string parent) : IPrunableVault, IDisposable
{
    private const string Prefix = "orleanspim-scratch-";

    private readonly VaultFolder _folder = new(Path.Combine(parent, Prefix + RandomNumberGenerator.GetHexString(16, lowercase: true))) { SyncFolder = null };
    private readonly Lock _gate = new();
    private IDisposable? _lock;

    public string Place => _folder.Place;

    /// <summary>Describes a failure of the scratch space to the operator.</summary>
    public static VaultUnavailableException Explain(string place, Exception cause) => new(
        $"The scratch folder {place} cannot be used: {cause.Message.TrimEnd('.')}. "
        + "Free space on its disk, or set Pim:Vault:ScratchPath to a writable folder on a larger one.", cause);

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) =>
        ExplainAsync(() => _folder.ListAsync(folder, cancellationToken));

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
        ExplainAsync(() => _folder.ReadAsync(name, offset, length, cancellationToken));

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) => ExplainAsync(() =>
    {
        Claim();
        return _folder.TryCreateAsync(name, content, cancellationToken);
    });

    public Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) => ExplainAsync(() => _folder.TryDeleteAsync(name, cancellationToken));

    public void Dispose()
    {
        lock (_gate)
        {
            if (_lock is null)
                return;
            _lock.Dispose();
            _lock = null;
            TryRemove(Place);
        }
    }

    // A process locks its folder before it creates the subfolder "sort". So if such a folder can be locked, its process no longer uses it.
    private static void TryRemove(string path)
    {
        try
        {
            using var unused = new VaultFolder(path).TryLock();
            if (unused is not null)
                Directory.Delete(path, recursive: true);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException or VaultUnavailableException)
        {
            // It belongs to another user, or another process is removing it.
        }
    }

    private void Claim()
    {
        lock (_gate)
        {
            if (_lock is not null)
                return;
            _lock = _folder.TryLock();
            foreach (var other in new DirectoryInfo(parent).EnumerateDirectories($"{Prefix}*").Where(other => other.LinkTarget is null))
            {
                if (Directory.Exists(Path.Combine(other.FullName, "sort")))
                    TryRemove(other.FullName);
            }
        }
    }

    private async Task<T> ExplainAsync<T>(Func<Task<T>> act)
    {
        try
        {
            return await act();
        }
        catch (VaultUnavailableException exception)
        {
            throw Explain(Place, exception.InnerException ?? exception);
        }
    }
}
