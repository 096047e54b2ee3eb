namespace OrleansPim.Vault.Storage;

/// <summary>A view of a vault that tells one unreadable file from an outage. A busy storage never makes a file unreadable.</summary>
/// <param name="store">The vault.</param>
/// <param name="maximumUnreadable">If more files than this fail, the cause is taken to be the storage, such as a missing permission.</param>
/// <remarks>
/// A restore, a repair or a pruning gives up an unreadable file permanently, so <see cref="PacedVault"/> first retries for minutes. Other callers, such as
/// the vault process, read the file again in their next run. For them it is unreadable if it fails twice while the storage answers. Thread-safe.
/// </remarks>
internal sealed class CheckedReads(IVaultStore store, int maximumUnreadable = CheckedReads.DefaultMaximum) : IVaultStore
{
    private const int DefaultMaximum = 64;

    /// <summary>Small files whose reads show that the storage answers, even if they do not exist.</summary>
    public static readonly string[] Probes = ["vault.json", "seals/first.json"];

    private readonly Lock _gate = new();
    private readonly HashSet<string> _unreadable = new(StringComparer.Ordinal);

    public string Place => store.Place;

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => store.ListAsync(folder, cancellationToken);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
        store.ListPageAsync(folder, start, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        store.TryCreateAsync(name, content, cancellationToken);

    /// <inheritdoc/>
    /// <exception cref="InvalidDataException">This file is unreadable, and the storage answers.</exception>
    public async Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken)
    {
        for (var isRetry = false; ; isRetry = true)
        {
            try
            {
                return await store.ReadAsync(name, offset, length, cancellationToken);
            }
            catch (VaultUnavailableException exception) when (exception.IsUnreadable ?? !exception.IsBusy)
            {
                if (exception.IsUnreadable is null)
                {
                    // This throws during an outage.
                    await store.ReadAsync(Array.Find(Probes, probe => probe != name)!, 0, 1, cancellationToken);
                    if (!isRetry)
                        continue;
                }

                if (!IsAmongFew(name))
                    throw;
                throw new InvalidDataException($"it cannot be read, although the storage answers: {exception.Message.TrimEnd('.')}", exception);
            }
        }
    }

    private bool IsAmongFew(string name)
    {
        lock (_gate)
            return _unreadable.Contains(name) || (_unreadable.Count < maximumUnreadable && _unreadable.Add(name));
    }
}
