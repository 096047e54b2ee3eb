using OrleansPim.Replication.Stores;

namespace OrleansPim.Vault.Storage;

/// <summary>The storage of a vault. Files can be read and added, but never changed.</summary>
/// <remarks>Thread-safe. Every call throws <see cref="VaultUnavailableException"/> if the storage fails.</remarks>
internal interface IVaultStore
{
    /// <summary>The path or address, for messages.</summary>
    string Place { get; }

    /// <summary>The files directly in a folder, in ordinal order of their names; none if there is no such folder.</summary>
    Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken);

    /// <summary>One page of <see cref="ListAsync"/>, for a folder that may be too large for memory. <see cref="VaultPages"/> walks through all pages.</summary>
    async Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
        VaultPage.Of(await ListAsync(folder, cancellationToken), start.After);

    /// <summary>Reads a part of a file.</summary>
    /// <returns>Fewer bytes than asked where the file ends; <see langword="null"/> if there is no such file.</returns>
    Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken);

    /// <summary>Creates an immutable file atomically.</summary>
    /// <param name="name">Its path inside the vault.</param>
    /// <param name="content">The content, in consecutive parts.</param>
    /// <param name="cancellationToken">Stops the wait; the file may be there or not.</param>
    /// <returns><see langword="false"/> if there was a file of that name, which stays as it was.</returns>
    Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken);
}

/// <summary>A vault for the pruner, which alone has a credential that may delete.</summary>
/// <inheritdoc cref="IVaultStore"/>
internal interface IPrunableVault : IVaultStore
{
    /// <summary>Deletes a file; one that is not there counts as deleted.</summary>
    /// <returns><see langword="false"/> if the storage still protects it.</returns>
    Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken);
}

/// <summary>One file of a vault.</summary>
/// <param name="Name">Its path inside the vault, with <c>/</c>.</param>
/// <param name="Length">In bytes.</param>
internal readonly record struct VaultFile(string Name, long Length)
{
    private const int ReadConcurrency = 8;

    /// <summary>Splits files into groups to read at the same time, keeping their order. A group has at most that many bytes, or only one file.</summary>
    public static IEnumerable<List<VaultFile>> InGroups(IEnumerable<VaultFile> files, long length)
    {
        var group = new List<VaultFile>();
        foreach (var file in files)
        {
            if (group.Count == ReadConcurrency || (group.Count > 0 && group.Sum(other => other.Length) + file.Length > length))
            {
                yield return group;
                group = [];
            }

            group.Add(file);
        }

        yield return group;
    }
}

/// <summary>The vault's storage could not do, or could not confirm, what it was asked.</summary>
/// <param name="message">A sentence for the operator that names the place.</param>
/// <param name="innerException">The storage's own exception.</param>
internal sealed class VaultUnavailableException(string message, Exception? innerException = null) : Exception(message, innerException)
{
    /// <summary>The meaning of a cloud store's failure; <see langword="null"/> for other failures, such as those of a folder.</summary>
    public StoreAnswer? Answer { get; init; }

    /// <summary>The pause that the storage asked for.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the storage throttled the request or did not respond. That says nothing about the file.</summary>
    public bool IsBusy => Answer is StoreAnswer.Throttled or StoreAnswer.ServerTimeout or StoreAnswer.Silent;

    /// <summary>Whether <see cref="PacedVault"/> found the file unreadable; <see langword="null"/> if it has not examined the failure.</summary>
    public bool? IsUnreadable { get; init; }

    /// <summary>Whether a listed file has been deleted since, so that a reader with a new listing can continue.</summary>
    public bool IsOutdated { get; init; }
}
