using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Reporting;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Finds the histories of single subscribers in the vault. For a list of them, the vault is opened only once.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class VaultCatalog(IVaultStore store, TimeProvider time)
{
    /// <summary>A later restore opens the vault again, to see the backups since.</summary>
    private static readonly TimeSpan MaximumAge = TimeSpan.FromMinutes(10);

    private volatile Excerpt? _prepared;
    private volatile WorkProgress? _reading;

    /// <summary>The vault.</summary>
    public IVaultStore Store => store;

    /// <summary>Describes how far the latest opening of the vault has come; <see langword="null"/> if it has ended.</summary>
    public string? Progress => _reading?.Current is { } step ? ProgressText.Describe(step, time) : null;

    /// <summary>Opens the vault for the subscribers that will be restored next.</summary>
    /// <exception cref="VaultRefusedException">There is no vault, or it cannot be read by this release.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task PrepareAsync(IEnumerable<string> subscribers, CancellationToken cancellationToken) =>
        _prepared = await ReadAsync(subscribers, cancellationToken);

    /// <summary>Reads one subscriber's whole history.</summary>
    /// <inheritdoc cref="PrepareAsync"/>
    public async Task<VaultHistory> FindAsync(string subscriber, CancellationToken cancellationToken)
    {
        var excerpt = _prepared is { } prepared && prepared.Subscribers.Contains(subscriber) && time.GetUtcNow() - prepared.ReadAt < MaximumAge
            ? prepared
            : await ReadAsync([subscriber], cancellationToken);
        return await excerpt.Reader.ReadWholeAsync(new LedgerId(subscriber), cancellationToken);
    }

    /// <summary>Forgets what was prepared.</summary>
    public void Forget() => _prepared = null;

    private async Task<Excerpt> ReadAsync(IEnumerable<string> subscribers, CancellationToken cancellationToken)
    {
        var wanted = subscribers.ToHashSet(StringComparer.Ordinal);
        var progress = new WorkProgress(time);
        _reading = progress;
        try
        {
            var reader = await VaultReader.OpenAsync(store, wanted, progress, cancellationToken);
            return new Excerpt(reader, wanted, time.GetUtcNow());
        }
        finally
        {
            progress.End();
        }
    }

    private sealed record Excerpt(VaultReader Reader, HashSet<string> Subscribers, DateTimeOffset ReadAt);
}
