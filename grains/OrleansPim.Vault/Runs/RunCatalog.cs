using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Runs;

/// <summary>Finds a day's run: its packs' pieces, sorted by subscriber. Runs are caches: a day without a usable one is read from its packs.</summary>
/// <remarks>Thread-safe, apart from <see cref="Reject"/>.</remarks>
internal sealed class RunCatalog
{
    private const int ReadConcurrency = 16;

    private readonly CheckedReads _store;
    private readonly VaultSeals _seals;
    private readonly ILookup<string, VaultFile> _byKey;
    private readonly HashSet<string> _rejected = new(StringComparer.Ordinal);

    private RunCatalog(CheckedReads store, VaultSeals seals, IReadOnlyList<VaultFile> files) =>
        (_store, _seals, Files, _byKey) = (store, seals, files, files.Reverse().ToLookup(file => RunManifest.KeyOf(file.Name), StringComparer.Ordinal));

    /// <summary>All files in the folder of manifests, oldest day first.</summary>
    public IReadOnlyList<VaultFile> Files { get; }

    /// <summary>The manifests whose files turned out to be unusable.</summary>
    public IReadOnlySet<string> Rejected => _rejected;

    /// <summary>Lists the manifests.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<RunCatalog> ReadAsync(IVaultStore store, VaultSeals seals, CancellationToken cancellationToken) =>
        new(new CheckedReads(store, maximumUnreadable: int.MaxValue), seals, await store.ListAsync(RunManifest.Folder, cancellationToken));

    /// <summary>The manifests that claim to be of a day's packs, newest first. They are not authenticated yet.</summary>
    public IEnumerable<VaultFile> CandidatesOf(PackDay day) => _byKey[day.Key].Where(file => !_rejected.Contains(file.Name));

    /// <summary>Excludes a manifest from the candidates of its day.</summary>
    public void Reject(string manifest) => _rejected.Add(manifest);

    /// <summary>Finds the newest authentic run of each day, in parallel.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<IReadOnlyList<DayRun>> FindAsync(IEnumerable<PackDay> days, CancellationToken cancellationToken)
    {
        var runs = new List<DayRun>();
        foreach (var group in days.Chunk(ReadConcurrency))
            runs.AddRange(await Task.WhenAll(group.Select(day => FindAsync(day, cancellationToken))));
        return runs;
    }

    /// <summary>Finds the newest pack that an authentic manifest names, after a given pack and up to a time.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<(string File, PackName Pack)?> FindNewerAsync(PackName? newest, DateTimeOffset until, CancellationToken cancellationToken)
    {
        var day = newest is { } known ? $"{RunManifest.Folder}/{PackName.TextOf(known.Time)[..8]}" : string.Empty;
        foreach (var file in Files.Reverse().TakeWhile(file => string.CompareOrdinal(file.Name, day) >= 0))
        {
            if (PackName.TryParse((await RunManifest.TryReadAsync(_store, file, _seals, cancellationToken))?.Newest, out var named)
                && (newest is null || named.Time > newest.Value.Time) && named.Time <= until)
            {
                return (file.Name, named);
            }
        }

        return null;
    }

    private async Task<DayRun> FindAsync(PackDay day, CancellationToken cancellationToken)
    {
        foreach (var file in CandidatesOf(day))
        {
            if (await RunManifest.TryReadAsync(_store, file, _seals, cancellationToken) is { } manifest)
                return new DayRun(day, file.Name, manifest);
        }

        return new DayRun(day, null, null);
    }
}

/// <summary>A day, and its run if it has one.</summary>
/// <param name="Day">The day.</param>
/// <param name="Name">The name of the manifest.</param>
/// <param name="Manifest">The manifest.</param>
internal sealed record DayRun(PackDay Day, string? Name, RunManifest? Manifest)
{
    /// <summary>The number of the day's packs that the run does not contain.</summary>
    public int Uncovered => Manifest?.Skipped.Count ?? Day.Count;

    /// <summary>Selects, from all packs of the day, those that the run does not contain.</summary>
    public IEnumerable<Pack> UncoveredOf(IEnumerable<Pack> day) =>
        Manifest is null ? day : day.IntersectBy(Manifest.Skipped, pack => pack.Name.ToString(), StringComparer.Ordinal);
}
