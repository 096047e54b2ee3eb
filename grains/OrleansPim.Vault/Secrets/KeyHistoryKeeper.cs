using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Secrets;

/// <summary>Adds one process's keys and region list to the vault's <see cref="KeyHistory"/>. It writes nothing to a vault without a recovery key.</summary>
/// <remarks>It remembers the history, and writes it again if its files are damaged or deleted. Not thread-safe.</remarks>
/// <param name="observe">Returns what the process has now.</param>
internal sealed class KeyHistoryKeeper(Func<KeyFacts> observe)
{
    private readonly Dictionary<string, (IReadOnlyList<string> Values, DateTimeOffset Since)> _used = new(StringComparer.Ordinal);
    private KeyHistory? _known;

    /// <summary>The <see cref="KeyFacts.Missing"/> of the last run; empty without a recovery key.</summary>
    public IReadOnlyList<string> Missing { get; private set; } = [];

    /// <summary>Stores the history, unless a stored version has all its entries in two intact files under the newest recovery key.</summary>
    /// <exception cref="VaultRefusedException">The process's recovery key has been replaced, or a newer version wrote the history.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task KeepAsync(IVaultStore store, VaultSeals seals, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (store is not LockedVault { Key: { } key } vault)
            return;
        var (facts, stored) = (observe(), await KeyHistoryFiles.ReadAsync(vault, seals, cancellationToken));
        var history = _known?.Merge(stored.History) ?? await KeyHistoryFiles.AddServiceSecretsAsync(stored.History, vault, seals, cancellationToken);
        history = Add(history, facts, now)
            .WithFormer(KeyKinds.Recovery, (await vault.FindFormerKeysAsync(cancellationToken)).Select(former => former.Text), now);

        // A full restore lowers the configuration version, which is recorded even if no entry is new.
        if (facts.ConfigurationVersion < history.ConfigurationVersion || !stored.Versions.Any(version => version.IsSafe && version.History.Covers(history)))
        {
            // Otherwise a process that has missed a change of the recovery key would reveal newer keys to the holders of the former one.
            if (await VaultSeals.ReadAsync(vault, cancellationToken) is { RecoveryKeyId: { } newest } && newest != key.Id)
            {
                throw new VaultRefusedException(
                    $"Recovery key {newest} locks the vault {vault.Place}, but this process locks with {key.Id}. Nothing was changed. "
                    + "Set the newest key as Pim:Vault:RecoveryKeys:0, and restart this process.");
            }

            history = history with { WrittenAt = KeyHistory.After(history.WrittenAt, now), ConfigurationVersion = facts.ConfigurationVersion };
            await KeyHistoryFiles.WriteAsync(vault, seals, history, cancellationToken);
        }

        (_known, Missing) = (history, facts.Missing);
    }

    private KeyHistory Add(KeyHistory history, KeyFacts facts, DateTimeOffset now)
    {
        foreach (var (kind, values) in facts.Current.Where(fact => fact.Value.Count > 0))
        {
            if (!_used.TryGetValue(kind, out var used) || !used.Values.SequenceEqual(values))
                _used[kind] = used = (values, now);
            history = history.WithCurrent(kind, values, facts.IsAlone ? DateTimeOffset.MaxValue : used.Since, now);
        }

        return facts.Others.Aggregate(history, (all, other) => all.WithFormer(other.Kind, [other.Value], now));
    }
}

/// <summary>The keys and the region list of the process that keeps the vault.</summary>
/// <param name="Current">The values in use, by <see cref="KeyKinds"/>.</param>
/// <param name="ConfigurationVersion">The version of the regions' configuration.</param>
internal sealed record KeyFacts(IReadOnlyDictionary<string, IReadOnlyList<string>> Current, long ConfigurationVersion)
{
    /// <summary>Whether it is a single node, whose values are never outdated.</summary>
    public bool IsAlone { get; init; }

    /// <summary>Further secrets in its settings and its data folder, which are not necessarily in use.</summary>
    public IReadOnlyList<(string Kind, string Value)> Others { get; init; } = [];

    /// <summary>The settings that it lacks, so that the vault cannot hold those secrets.</summary>
    public IReadOnlyList<string> Missing { get; init; } = [];
}
