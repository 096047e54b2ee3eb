using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Keys;

/// <summary>The key sheets of a vault: which of them were read, and which later ones include.</summary>
/// <remarks>
/// A sheet that the vault's own process did not write gives nobody a key and makes up for no other sheet. But former releases may have written it beside a newer one, so its keys
/// are kept for pieces that name them. Not thread-safe.
/// </remarks>
internal sealed class KeySheets(IVaultStore store, IReadOnlySet<string>? without)
{
    /// <summary>The bytes of sheets that are read together. A renewed sheet has the keys of all subscribers, and takes five times its size in memory.</summary>
    private const int ReadLength = 4 * 1024 * 1024;

    private readonly Dictionary<string, DateTimeOffset?> _read = new(StringComparer.Ordinal);
    private readonly HashSet<string> _included = new(StringComparer.Ordinal);
    private readonly Dictionary<string, KeySheet> _strange = new(StringComparer.Ordinal);
    private HashSet<string> _present = [];

    /// <summary>What seals the sheets, and all else in the vault; <see langword="null"/> before they were read.</summary>
    public VaultSeals? Seals { get; set; }

    /// <summary>Why a sheet could not be read; <see langword="null"/> if the storage gave all.</summary>
    public VaultUnavailableException? Failure { get; private set; }

    /// <summary>Those that no later one includes.</summary>
    public IReadOnlyList<string> Needed => [.. _read.Keys.Where(name => !_included.Contains(name))];

    /// <summary>Whether all of those were there when the folder was read last.</summary>
    public bool AreThere => Needed.All(_present.Contains);

    /// <summary>When the newest was written that includes others; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? RenewedAt => Needed.Max(name => _read[name]);

    /// <summary>Reads the sheets that were not read yet, newest first.</summary>
    /// <param name="isThorough">Whether copies are read as well, and sheets that later ones include: something is missing.</param>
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

    /// <summary>Looks for a key on sheets of which nobody knows who wrote them: whoever asks for it has a piece that names it, and proves what comes out.</summary>
    public string? FindStrange(string subscriber, string id) => _strange.Values
        .SelectMany(sheet => sheet.Keys.GetValueOrDefault(subscriber) ?? []).FirstOrDefault(secret => new SubscriberKey(secret).Id == id);

    /// <summary>Goes on without those of the same sheets that say nothing new.</summary>
    /// <param name="known">The keys that count. A sheet that claims to include one that counts has to have all of them.</param>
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

    /// <summary>Adds one.</summary>
    /// <exception cref="VaultUnavailableException">It may be there or not.</exception>
    public async Task AddAsync(KeySheet sheet, CancellationToken cancellationToken)
    {
        var names = await sheet.WriteAsync(store, Seals ?? VaultSeals.None, cancellationToken);
        _present.UnionWith(names);

        // One that is lost is made up for as well.
        if (sheet.Includes is not null)
            _included.UnionWith(_read.Keys);
        Note(names, sheet);
    }

    /// <summary>The sheets that were read whole and are still there: one that has all their keys may say that it includes them.</summary>
    public IReadOnlyList<string> Known => [.. _read.Keys.Where(_present.Contains)];

    /// <summary>Reads again those that are needed.</summary>
    /// <returns>Whether all are whole.</returns>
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

    // The same of a sheet and its copy.
    private static string StemOf(string name) => name.Split('.')[0];

    private static bool IsPart(IReadOnlyDictionary<string, IReadOnlyList<string>> some, IReadOnlyDictionary<string, IReadOnlyList<string>> all) =>
        some.All(one => all.TryGetValue(one.Key, out var secrets) && one.Value.All(secrets.Contains));

    private void Note(IReadOnlyList<string> names, KeySheet sheet)
    {
        foreach (var name in names)
            _read[name] = sheet.Includes is null ? null : sheet.WrittenAt;
        _included.UnionWith(sheet.Includes ?? []);
    }

    // One that its disk does not give may be readable in its copy.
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

/// <summary>What pieces of one subscriber are encrypted with.</summary>
/// <param name="Secret">44 characters that stand for 256 random bits.</param>
internal readonly record struct SubscriberKey(string Secret)
{
    private const int SecretLength = 32;
    private const int IdLength = 8;

    /// <summary>What a piece calls it by: 16 hexadecimal digits of the secret's SHA-256.</summary>
    public string Id => Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes(Secret)).AsSpan(0, IdLength));

    /// <summary>Makes one.</summary>
    public static SubscriberKey New() => new(Convert.ToBase64String(RandomNumberGenerator.GetBytes(SecretLength)));
}
