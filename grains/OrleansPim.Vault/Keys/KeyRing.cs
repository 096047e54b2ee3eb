using System.Collections.Concurrent;
using OrleansPim.Replication;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>The encryption keys of all subscribers: those in the vault's key sheets, and new ones that are not saved yet.</summary>
/// <remarks>
/// A lost key is a lost backup. So a key never replaces another, none is used before two files have it, and lost or damaged sheets are rewritten as long as one
/// process has the keys in memory. Only key lookups are thread-safe.
/// </remarks>
/// <param name="store">The vault.</param>
/// <param name="without">Key files that are read as if they were deleted.</param>
internal sealed class KeyRing(IVaultStore store, IReadOnlySet<string>? without = null)
{
    /// <summary>How often all keys are written together, without those of accounts that have ended.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromDays(7);

    /// <summary>With more sheets than this, the renewal comes early, because finding one key reads them all.</summary>
    private const int MaximumSheets = 256;

    private static readonly TimeSpan VerificationInterval = TimeSpan.FromDays(1);

    private readonly AsyncLock _turn = new();
    private readonly KeySheets _sheets = new(store, without);
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IReadOnlyList<string>> _unsaved = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ended = new(StringComparer.Ordinal);
    private DateTimeOffset _verifiedAt;
    private volatile Depth _depth;

    /// <summary>Authenticates the files that are written to the vault. It adds no MACs until the sheets have been read.</summary>
    public VaultSeals Seals => _sheets.Seals ?? VaultSeals.None;

    private enum Depth
    {
        None,
        Newest,
        All,
    }

    /// <summary>Finds the key of a piece. If the newest sheets lack it, older sheets and copies are searched too.</summary>
    /// <returns><see langword="null"/> if no intact sheet has it.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed, so it may be there.</exception>
    public async ValueTask<SubscriberKey?> FindAsync(string subscriber, string id, CancellationToken cancellationToken)
    {
        while (true)
        {
            var depth = _depth;
            foreach (var secret in _keys.GetValueOrDefault(subscriber) ?? [])
            {
                if (new SubscriberKey(secret) is var key && key.Id == id)
                    return key;
            }

            if (depth == Depth.All)
                return await FindStrangeAsync(subscriber, id, cancellationToken);
            await TakeTurnAsync(() => depth == _depth ? ReadAsync(depth + 1, cancellationToken) : Task.CompletedTask, cancellationToken);
        }
    }

    /// <summary>Opens or creates the vault's MAC secret. The backup process needs this at its start, and after the recovery key has changed.</summary>
    /// <exception cref="Storage.VaultRefusedException">Its seals are damaged, or a newer release wrote something.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public Task SealAsync(DateTimeOffset now, TrustedFiles listTrustedAsync, CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            if (_sheets.Seals is not { AreThere: true } seals || seals.AreOutdated(store))
                _sheets.Seals = await VaultSeals.OpenAsync(store, now, listTrustedAsync, cancellationToken);
        },
        cancellationToken);

    /// <summary>Adds files to the vault's inventory of trusted files, along with unauthenticated sheets whose keys are all trusted already.</summary>
    /// <returns>Whether any file was added.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> AdoptAsync(IReadOnlyDictionary<string, string> files, DateTimeOffset now, CancellationToken cancellationToken)
    {
        await SaveAsync(now, cancellationToken);
        var found = new Dictionary<string, string>(files, StringComparer.Ordinal);
        await TakeTurnAsync(
            async () =>
            {
                foreach (var name in _sheets.TakeStrange(_keys))
                    found[name] = string.Empty;
                if (found.Count > 0)
                    _sheets.Seals = await Seals.ListAsync(store, found, now, cancellationToken);
            },
            cancellationToken);
        return found.Count > 0;
    }

    /// <summary>Reads the sheets that a writer needs, including those that other processes have added.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken) => TakeTurnAsync(() => ReadAsync(_depth == Depth.None ? Depth.Newest : _depth, cancellationToken), cancellationToken);

    /// <summary>Lists all subscribers that have a key, ordered by id, even if the vault has no other data of theirs.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        return [.. _keys.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>Returns or creates the key for a subscriber's new pieces. Call <see cref="SaveAsync"/> before writing a piece that uses it.</summary>
    public SubscriberKey Of(string subscriber)
    {
        if (_depth == Depth.None)
            throw new InvalidOperationException("The key sheets have not been read yet.");
        if (_keys.GetValueOrDefault(subscriber) is [var known, ..])
            return new SubscriberKey(known);
        return AddNew(subscriber);
    }

    /// <summary>Gives a subscriber a new key for all further pieces. The earlier keys stay.</summary>
    public SubscriberKey AddNew(string subscriber)
    {
        var key = SubscriberKey.New();
        _keys[subscriber] = [key.Secret, .. _keys.GetValueOrDefault(subscriber) ?? []];
        _unsaved[subscriber] = [key.Secret, .. _unsaved.GetValueOrDefault(subscriber) ?? []];
        return key;
    }

    /// <summary>The ids of all of a subscriber's keys.</summary>
    public IReadOnlyList<string> IdsOf(string subscriber) => [.. (_keys.GetValueOrDefault(subscriber) ?? []).Select(secret => new SubscriberKey(secret).Id)];

    /// <summary>Saves the new keys, if there are any.</summary>
    /// <exception cref="VaultUnavailableException">The keys may not be saved, so no piece that uses them may be written.</exception>
    public Task SaveAsync(DateTimeOffset now, CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            if (_unsaved.Count == 0)
                return;
            await _sheets.AddAsync(new KeySheet(KeySheet.CurrentFormat, now, _unsaved), cancellationToken);
            _unsaved.Clear();
        },
        cancellationToken);

    /// <summary>Whether all keys should be rewritten to one sheet: the interval has passed, there are too many sheets, or one is lost or outdated.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> NeedsRenewalAsync(DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (_keys.IsEmpty && _sheets.Needed.Count == 0)
            return false;
        if (_sheets.Needed.Any(name => LockedVault.IsFileOutdated(store, name)) || !_sheets.AreThere || _sheets.Needed.Count > MaximumSheets || _sheets.RenewedAt is not { } renewed || (now - renewed).Duration() >= RenewalInterval)
            return true;
        if ((now - _verifiedAt).Duration() < VerificationInterval)
            return false;
        _verifiedAt = now;
        return !await _sheets.VerifyAsync(cancellationToken);
    }

    /// <summary>Drops the keys that the ends of erased accounts name, so that no new piece or sheet uses them.</summary>
    public void Forget(IEnumerable<string> ids)
    {
        _ended.UnionWith(ids);
        foreach (var (subscriber, secrets) in _ended.Count == 0 ? [] : _keys.ToArray())
            Set(subscriber, secrets);
    }

    /// <summary>Drops the ended keys of one subscriber.</summary>
    public void Forget(string subscriber, IReadOnlyList<string> ids)
    {
        _ended.UnionWith(ids);
        if (ids.Count > 0 && _keys.TryGetValue(subscriber, out var secrets))
            Set(subscriber, secrets);
    }

    /// <summary>Writes one sheet with all keys except the ended ones.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed. The existing sheets remain valid.</exception>
    public Task RenewAsync(DateTimeOffset now, CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            await ReadAsync(Depth.All, cancellationToken);
            await _sheets.AddAsync(new KeySheet(KeySheet.CurrentFormat, now, _keys.ToDictionary()) { Includes = _sheets.Known }, cancellationToken);
            _unsaved.Clear();
        },
        cancellationToken);

    private async Task<SubscriberKey?> FindStrangeAsync(string subscriber, string id, CancellationToken cancellationToken)
    {
        string? secret = null;
        await TakeTurnAsync(
            () =>
            {
                // The key is marked as unsaved, so that a writing process copies it to an authenticated sheet.
                secret = _sheets.FindStrange(subscriber, id);
                if (secret is not null)
                {
                    _unsaved[subscriber] = [.. (_unsaved.GetValueOrDefault(subscriber) ?? []).Union([secret], StringComparer.Ordinal)];
                    Set(subscriber, [.. (_keys.GetValueOrDefault(subscriber) ?? []).Union([secret], StringComparer.Ordinal)]);
                }

                return Task.CompletedTask;
            },
            cancellationToken);
        return secret is not null ? new SubscriberKey(secret) : _sheets.Failure is { } failure ? throw failure : null;
    }

    private async Task ReadAsync(Depth depth, CancellationToken cancellationToken)
    {
        await foreach (var sheet in _sheets.ReadAsync(depth == Depth.All, cancellationToken))
        {
            foreach (var (subscriber, secrets) in sheet.Keys)
                Set(subscriber, _keys.GetValueOrDefault(subscriber) is { } known ? [.. known.Union(secrets, StringComparer.Ordinal)] : secrets);
        }

        _depth = depth;
    }

    private void Set(string subscriber, IReadOnlyList<string> secrets)
    {
        var left = _ended.Count == 0 ? secrets : [.. secrets.Where(secret => !_ended.Contains(new SubscriberKey(secret).Id))];

        // An array takes a third of the memory of a list that a sheet was parsed into.
        if (left.Count > 0)
            _keys[subscriber] = left.ToArray();
        else
            _keys.TryRemove(subscriber, out _);
    }

    private async Task TakeTurnAsync(Func<Task> act, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            await act();
        }
        finally
        {
            _turn.Release();
        }
    }
}
