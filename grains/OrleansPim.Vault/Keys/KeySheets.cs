using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>Tracks a vault's key sheets: which have been read, and which are superseded by later ones.</summary>
/// <remarks>
/// An unauthenticated ("strange") sheet supplies no key for new pieces, and supersedes no other sheet. But an older version may have written it during an
/// upgrade, so its keys are kept for pieces that name them. Not thread-safe.
/// </remarks>
internal sealed class KeySheets(IVaultStore store, IReadOnlySet<string>? without)
{
    /// <summary>The bytes of sheets that are read together. A renewed sheet has the keys of all subscribers, and takes five times its size in memory.</summary>
    private const int ReadLength = 4 * 1024 * 1024;

    private readonly Dictionary<string, DateTimeOffset?> _read = new(StringComparer.Ordinal);
    private readonly HashSet<string> _included = new(StringComparer.Ordinal);
    private readonly Dictionary<string, KeySheet> _strange = new(StringComparer.Ordinal);
    private HashSet<string> _present = [];

    /// <summary>Authenticates the sheets and all other vault files; <see langword="null"/> before the first read.</summary>
    public VaultSeals? Seals { get; set; }

    /// <summary>Why a sheet could not be read; <see langword="null"/> if no read failed.</summary>
    public VaultUnavailableException? Failure { get; private set; }

    /// <summary>The sheets that no later sheet supersedes.</summary>
    public IReadOnlyList<string> Needed => [.. _read.Keys.Where(name => !_included.Contains(name))];

    /// <summary>Whether all needed sheets were in the last listing.</summary>
    public bool AreThere => Needed.All(_present.Contains);

    /// <summary>The time of the newest sheet that supersedes others; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? RenewedAt => Needed.Max(name => _read[name]);

    /// <summary>Reads the sheets that were not read yet, newest first.</summary>
    /// <param name="isThorough">Whether copies and superseded sheets are read too, as when a key is missing.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The folder cannot be read.</exception>
    public async IAsyncEnumerable<KeySheet> ReadAsync(bool isThorough, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Seals ??= await VaultSeals.ReadAsync(store, cancellationToken);
        var files = (await store.ListAsync(KeySheet.Folder, cancellationToken)).Where(file => without?.Contains(file.Name) != true).ToList();
        (_present, Failure) = (files.Select(file => file.Name).ToHashSet(StringComparer.Ordinal), null);
        var unread = files.Where(file => !_read.ContainsKey(file.Name) && !_strange.ContainsKey(file.Name) && (isThorough || !KeySheet.IsCopy(file)));
        foreach (var group in VaultFile.InGroups(unread.Reverse(), ReadLength))
        {
            var wanted = group.Where(file => isThorough || !_included.Contains(file.Name)).ToList();
            foreach (var (file, (sheet, isSealed)) in wanted.Zip(await Task.WhenAll(wanted.Select(file => TryReadAsync(file, cancellationToken)))))
            {
                if (sheet is not null && !isSealed)
                    _strange.Add(file.Name, sheet);
                if (sheet is null || !isSealed)
                    continue;
                Note([file.Name], sheet);
                yield return sheet;
            }
        }
    }

    /// <summary>
    /// Searches the unauthenticated sheets for a key. This is safe because the caller's piece names the key, and verifies the decrypted content.
    /// </summary>
    public string? FindStrange(string subscriber, string id) => _strange.Values
        .SelectMany(sheet => sheet.Keys.GetValueOrDefault(subscriber) ?? []).FirstOrDefault(secret => new SubscriberKey(secret).Id == id);

    /// <summary>Selects the unauthenticated sheets that have only trusted keys, for adoption, and stops tracking them.</summary>
    /// <param name="known">The trusted keys. A sheet that claims to supersede a trusted sheet must have all of them.</param>
    /// <returns>Their names, and those of their copies.</returns>
    public IReadOnlyList<string> TakeStrange(IReadOnlyDictionary<string, IReadOnlyList<string>> known)
    {
        var counting = _read.Keys.Select(StemOf).ToHashSet(StringComparer.Ordinal);
        var taken = _strange.Where(file => file.Value.Keys.Count > 0 && IsPart(file.Value.Keys, known))
            .Where(file => file.Value.Includes?.Any(name => counting.Contains(StemOf(name))) != true || IsPart(known, file.Value.Keys))
            .Select(file => StemOf(file.Key)).ToHashSet(StringComparer.Ordinal);
        foreach (var name in _strange.Keys.Where(name => taken.Contains(StemOf(name))).ToList())
            _strange.Remove(name);
        return [.. _present.Where(name => taken.Contains(StemOf(name)))];
    }

    /// <summary>Writes a new sheet.</summary>
    /// <exception cref="VaultUnavailableException">The sheet may or may not have been written.</exception>
    public async Task AddAsync(KeySheet sheet, CancellationToken cancellationToken)
    {
        var names = await sheet.WriteAsync(store, Seals ?? VaultSeals.None, cancellationToken);
        _present.UnionWith(names);

        // A renewed sheet also supersedes sheets that were read earlier and have since been lost.
        if (sheet.Includes is not null)
            _included.UnionWith(_read.Keys);
        Note(names, sheet);
    }

    /// <summary>The sheets that were read intact and still exist. A new sheet with all their keys may supersede them.</summary>
    public IReadOnlyList<string> Known => [.. _read.Keys.Where(_present.Contains)];

    /// <summary>Reads the needed sheets again.</summary>
    /// <returns>Whether all are intact.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> VerifyAsync(CancellationToken cancellationToken)
    {
        var needed = Needed.ToHashSet(StringComparer.Ordinal);
        foreach (var file in (await store.ListAsync(KeySheet.Folder, cancellationToken)).Where(file => needed.Contains(file.Name)))
        {
            if (await KeySheet.TryReadAsync(store, file, Seals ?? VaultSeals.None, cancellationToken) is (null, _))
                return false;
        }

        return true;
    }

    // The part of the name that a sheet and its copy share.
    private static string StemOf(string name) => name.Split('.')[0];

    private static bool IsPart(IReadOnlyDictionary<string, IReadOnlyList<string>> some, IReadOnlyDictionary<string, IReadOnlyList<string>> all) =>
        some.All(one => all.TryGetValue(one.Key, out var secrets) && one.Value.All(secrets.Contains));

    private void Note(IReadOnlyList<string> names, KeySheet sheet)
    {
        foreach (var name in names)
            _read[name] = sheet.Includes is null ? null : sheet.WrittenAt;
        _included.UnionWith(sheet.Includes ?? []);
    }

    // A storage failure is only recorded, because the sheet's copy may be readable.
    private async Task<(KeySheet? Sheet, bool IsSealed)> TryReadAsync(VaultFile file, CancellationToken cancellationToken)
    {
        try
        {
            return await KeySheet.TryReadAsync(store, file, Seals!, cancellationToken);
        }
        catch (VaultUnavailableException exception)
        {
            Failure = exception;
            return (null, false);
        }
    }
}

/// <summary>A key that encrypts one subscriber's pieces.</summary>
/// <param name="Secret">256 random bits in Base64 (44 characters).</param>
internal readonly record struct SubscriberKey(string Secret)
{
    private const int SecretLength = 32;
    private const int IdLength = 8;

    /// <summary>The id by which pieces name the key: 16 hexadecimal digits of the secret's SHA-256.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Secret)).AsSpan(0, IdLength));

    /// <summary>Generates a random key.</summary>
    public static SubscriberKey New() => new(Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretLength)));
}
