using System.Security.Cryptography;
using System.Text;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>Brings everybody back whom a vault knows, into regions that were formed a moment ago.</summary>
/// <remarks>
/// First that they exist, while nobody is served: so nobody is ever taken for unknown. Then one by one, while those who are back are served. Begun again after
/// it broke off, it goes on with those who are not back yet.
/// </remarks>
internal sealed class DeploymentWriteBack
{
    /// <summary>How many small subscribers are written at a time.</summary>
    private const int Concurrency = 128;

    /// <summary>One whose history is longer is not small, and takes memory: few at a time. In bytes.</summary>
    private const long SmallLength = 256 * 1024;

    private const int LargeConcurrency = 4;

    private readonly LedgerSettings _settings;
    private readonly RestoreAttempt _attempt;
    private readonly FirstRecords _records;
    private readonly SubscriberWriteBack _restorer;
    private readonly VaultIndex _index;
    private readonly IVaultStore _vault;
    private readonly List<VaultHistory> _histories;
    private readonly Lock _telling = new();
    private int _done;

    public DeploymentWriteBack(LedgerSettings settings, IVaultStore vault, VaultIndex index, RestoreAttempt attempt)
    {
        (_settings, _attempt, _index, _vault) = (settings, attempt, index, vault);
        _records = new FirstRecords(settings.Regions, new ProposerId(attempt.Id));
        _restorer = new SubscriberWriteBack(settings, new PackReader(vault), attempt) { Report = effects => Report?.Invoke(effects) };
        _histories = [.. index.Subscribers.Values.Where(history => history.Pieces.Count + history.Detached.Count > 0)];
    }

    /// <summary>Receives the shares, links and accounts of one subscriber that the restore closes. Called concurrently.</summary>
    public Action<IReadOnlyList<AccessEffect>>? Report { get; init; }

    /// <summary>How many there are.</summary>
    public int Total => _histories.Count;

    /// <summary>How many are back.</summary>
    public int Done => Volatile.Read(ref _done);

    /// <summary>Brings them back.</summary>
    /// <param name="serve">Called once all are known to exist: from then on, whoever is back may be served.</param>
    /// <param name="tell">Hears who lacks something, and what, in words for an operator; called once at a time.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">It broke off; begin it again.</exception>
    /// <exception cref="Replication.Stores.RegionUnavailableException">It broke off; begin it again.</exception>
    /// <exception cref="VaultUnavailableException">It broke off; begin it again.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> serve, Action<string> tell, CancellationToken cancellationToken)
    {
        await TellMissingAsync(tell, cancellationToken);

        // What only some regions have is written again.
        var known = await ListAsync(LedgerKeys.ExistencePrefix, static (some, others) => some.IntersectWith(others), cancellationToken);
        await Parallel.ForEachAsync(
            _histories.Where(history => !known.Contains(history.Subscriber.Value)), Among(Concurrency, cancellationToken),
            async (history, stop) => await KeepExistenceAsync(history.Subscriber, stop));
        await serve(cancellationToken);

        // Those who are served soonest come first.
        var begun = await ListAsync(LedgerKeys.HeadPrefix, static (some, others) => some.UnionWith(others), cancellationToken);
        foreach (var group in _histories.ToLookup(IsSmall).OrderByDescending(group => group.Key))
        {
            await Parallel.ForEachAsync(
                group, Among(group.Key ? Concurrency : LargeConcurrency, cancellationToken),
                (history, stop) => RestoreAsync(history, begun.Contains(history.Subscriber.Value), tell, stop));
        }
    }

    // Whoever has a key in the vault was in it, and did not end there.
    private async Task TellMissingAsync(Action<string> tell, CancellationToken cancellationToken)
    {
        var (keys, back) = (new KeyRing(_vault), _histories.Select(history => history.Subscriber.Value).ToHashSet(StringComparer.Ordinal));
        await keys.RefreshAsync(cancellationToken);
        keys.Forget(_index.EndedKeys);
        foreach (var subscriber in (await keys.ListAsync(cancellationToken)).Where(subscriber => !back.Contains(subscriber)))
        {
            tell(_index.Subscribers.ContainsKey(subscriber)
                ? $"{subscriber} is missing all data: a pack marks the account as deleted, but its key still exists. "
                    + "If the account was not deleted, that pack is forged: move it away, and restore into new regions."
                : $"{subscriber} is missing all data: no remaining pack contains this subscriber. "
                    + "Add the subscriber again, and import the data that is still on their devices.");
        }
    }

    private static bool IsSmall(VaultHistory history) => history.Pieces.Concat(history.Detached).Sum(stored => (long)stored.Piece.Length) <= SmallLength;

    private static ParallelOptions Among(int concurrency, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = concurrency, CancellationToken = cancellationToken };

    // Whoever is not back yet is held, and never unknown.
    private Task KeepExistenceAsync(LedgerId id, CancellationToken cancellationToken)
    {
        // Begun again while others are served, it may find somebody whose pack could not be read before.
        if (_settings.Regions.Recovery is not { Cause: RecoveryCause.Restored })
            return new LedgerExistence(_settings, id).ReachAsync(ExistenceStage.Active, cancellationToken);
        return _records.WriteAsync(
            new LedgerKeys(id).Existence, _attempt.IdFor("existence", id),
            LedgerExistence.Write(id, ExistenceStage.Active, _attempt.StartedAt, _settings.WriterRelease), cancellationToken);
    }

    private async ValueTask RestoreAsync(VaultHistory history, bool hasBegun, Action<string> tell, CancellationToken cancellationToken)
    {
        // A record without a value is left where it broke off.
        var isBack = hasBegun && await _restorer.IsThereAsync(history.Subscriber, cancellationToken);
        if (!isBack && await _restorer.RunAsync(history, cancellationToken) is { } lack)
        {
            lock (_telling)
                tell($"{history.Subscriber.Value} is missing {lack}.");
        }

        Interlocked.Increment(ref _done);
    }

    private async Task<HashSet<string>> ListAsync(string prefix, Action<HashSet<string>, HashSet<string>> unite, CancellationToken cancellationToken)
    {
        HashSet<string>? all = null;
        foreach (var region in _settings.Regions.Regions.Where(region => region.Standing.HasVote))
        {
            var there = await ListAsync(region, prefix, cancellationToken);
            if (all is null)
                all = there;
            else
                unite(all, there);
        }

        return all ?? throw new QuorumUnavailableException("No region has a vote.");
    }

    private static async Task<HashSet<string>> ListAsync(Region region, string prefix, CancellationToken cancellationToken)
    {
        var found = new HashSet<string>(StringComparer.Ordinal);
        Replication.Stores.BlobKey? after = null;
        do
        {
            var page = await region.Store.ListAsync(prefix, after, Replication.Stores.IRegionStore.MaximumPageSize, cancellationToken);
            found.UnionWith(page.Blobs.Select(blob => blob.Key.Value[prefix.Length..]));
            after = page.After;
        }
        while (after is not null);
        return found;
    }
}

/// <summary>One restore of everybody. It may break off and be begun again, and then writes the same bytes.</summary>
/// <param name="Id">Random.</param>
/// <param name="StartedAt">What the clock said when it was begun first.</param>
internal sealed record RestoreAttempt(Guid Id, DateTimeOffset StartedAt)
{
    private const int IdLength = 16;

    /// <summary>An id that is the same whenever this restore is begun again, and that nobody else has.</summary>
    /// <param name="purpose">What it is for.</param>
    /// <param name="ledger">Whose.</param>
    public Guid IdFor(string purpose, LedgerId ledger) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{Id:N}/{purpose}/{ledger.Value}")).AsSpan(0, IdLength));
}
