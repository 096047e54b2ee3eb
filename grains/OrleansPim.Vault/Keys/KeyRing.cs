using System.Collections.Concurrent;
using OrleansPim.Replication;
using OrleansPim.Vault.Recovery;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>The keys of all subscribers, as the sheets of a vault have them, and those that are to come.</summary>
/// <remarks>
/// A lost key is a lost backup. So a key never takes another's place, none is used before two files have it, and as long as one process remembers them,
/// sheets that are lost or rot are written anew. Thread-safe for those who only find keys.
/// </remarks>
/// <param name="store">The vault.</param>
/// <param name="without">Key files that are read as if they were deleted.</param>
internal sealed class KeyRing(IVaultStore store, IReadOnlySet<string>? without = null)
{
    /// <summary>How often all keys are written together, without those of accounts that have ended.</summary>
    public static readonly TimeSpan RenewalInterval = TimeSpan.FromDays(7);

    /// <summary>So many sheets are written together earlier: whoever needs one key reads them all.</summary>
    private const int MaximumSheets = 256;

    private static readonly TimeSpan VerificationInterval = TimeSpan.FromDays(1);

    private readonly AsyncLock _turn = new();
    private readonly KeySheets _sheets = new(store, without);
    private readonly ConcurrentDictionary<string, IReadOnlyList<string>> _keys = new(StringComparer.Ordinal);
    private readonly Dictionary<string, IReadOnlyList<string>> _unsaved = new(StringComparer.Ordinal);
    private readonly HashSet<string> _ended = new(StringComparer.Ordinal);
    private DateTimeOffset _verifiedAt;
    private volatile Depth _depth;

    /// <summary>What seals whatever is written into the vault; nothing before its sheets were read.</summary>
    public VaultSeals Seals => _sheets.Seals ?? VaultSeals.None;

    private enum Depth
    {
        None,
        Newest,
        All,
    }

    /// <summary>Finds the key of a piece; where the newest sheets lack it, in the older ones and in copies.</summary>
    /// <returns><see langword="null"/> if no whole sheet has it.</returns>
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

    /// <summary>Has a vault sealed by whoever keeps it, at its start and whenever the recovery key is another one.</summary>
    /// <exception cref="Storage.VaultRefusedException">Its seals are damaged, or a newer release wrote something.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public Task SealAsync(DateTimeOffset now, TrustedFiles listTrustedAsync, CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            if (_sheets.Seals is not { AreThere: true } seals || seals.AreOutdated(store))
                _sheets.Seals = await VaultSeals.OpenAsync(store, now, listTrustedAsync, cancellationToken);
        },
        cancellationToken);

    /// <summary>Adds files to the inventory of the vault, and with them sheets on which there is no key that does not count anyway.</summary>
    /// <returns>Whether there were any.</returns>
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

    /// <summary>Reads what a writer has to know, and what other processes added since.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public Task RefreshAsync(CancellationToken cancellationToken) => TakeTurnAsync(() => ReadAsync(_depth == Depth.None ? Depth.Newest : _depth, cancellationToken), cancellationToken);

    /// <summary>Everybody who has a key, in the order of their names: also those of whom nothing else is left.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<IReadOnlyList<string>> ListAsync(CancellationToken cancellationToken)
    {
        await RefreshAsync(cancellationToken);
        return [.. _keys.Keys.Order(StringComparer.Ordinal)];
    }

    /// <summary>The key for what is written of somebody from now on: <see cref="SaveAsync"/> comes before any piece that needs it.</summary>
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

    /// <summary>The ids of all keys of somebody.</summary>
    public IReadOnlyList<string> IdsOf(string subscriber) => [.. (_keys.GetValueOrDefault(subscriber) ?? []).Select(secret => new SubscriberKey(secret).Id)];

    /// <summary>Writes down the new keys, if there are any.</summary>
    /// <exception cref="VaultUnavailableException">Nothing may be written that needs them.</exception>
    public Task SaveAsync(DateTimeOffset now, CancellationToken cancellationToken) => TakeTurnAsync(
        async () =>
        {
            if (_unsaved.Count == 0)
                return;
            await _sheets.AddAsync(new KeySheet(KeySheet.CurrentFormat, now, _unsaved), cancellationToken);
            _unsaved.Clear();
        },
        cancellationToken);

    /// <summary>Whether all keys are to be written together: it is time, there are many sheets, or one is lost.</summary>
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

    /// <summary>Hears which keys have ended: the vault says by itself that nobody needs what they open. No new piece and no new sheet has them.</summary>
    public void Forget(IEnumerable<string> ids)
    {
        _ended.UnionWith(ids);
        foreach (var (subscriber, secrets) in _ended.Count == 0 ? [] : _keys.ToArray())
            Set(subscriber, secrets);
    }

    /// <summary>The same for the keys of one subscriber.</summary>
    public void Forget(string subscriber, IReadOnlyList<string> ids)
    {
        _ended.UnionWith(ids);
        if (ids.Count > 0 && _keys.TryGetValue(subscriber, out var secrets))
            Set(subscriber, secrets);
    }

    /// <summary>Writes all keys together, but those that ended.</summary>
    /// <exception cref="VaultUnavailableException">The sheets that there were go on to count.</exception>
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
                // Whoever writes puts it on a sheet that counts.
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
        if (left.Count > 0)
            _keys[subscriber] = left;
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
