using System.Runtime.CompilerServices;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Checkpoints;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Secrets;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>The view of the vault through which a pruning deletes. It deletes only caches, and files whose deletion it has checked (P8).</summary>
/// <remarks>
/// As an independent check, it must use none of the pruning's decisions. It reads the packs that the survey listed, because a later backup may name content
/// that the pruning gives up (P5). A failed check throws a <see cref="VaultRefusedException"/> with <see cref="VaultRefusedException.IsFailedCheck"/>.
/// Deletions may run concurrently, but not during a check.
/// </remarks>
/// <param name="vault">The vault.</param>
/// <param name="horizon">The start of the retention.</param>
/// <param name="sortLength">See <see cref="PruningLimits.SortLength"/>.</param>
internal sealed class DeletionGuard(IPrunableVault vault, DateTimeOffset horizon, long sortLength) : IPrunableVault
{
    private const int RestoreConcurrency = 8;

    private static readonly string[] CacheFolders =
        [Checkpoint.Folder, VerificationNote.Folder, RunManifest.Folder, RunManifest.FileFolder, BaseCatalog.Folder, PruningMarks.Folder];

    private readonly Lock _gate = new();
    private readonly HashSet<string> _deleted = new(StringComparer.Ordinal);

    // The files of the last check, each with the packs that must be deleted before it.
    private Dictionary<string, HashSet<PackName>?> _approved = [];

    public string Place => vault.Place;

    /// <summary>Creates the failure of a check.</summary>
    /// <param name="fault">What the pruning would have done, as the rest of a sentence.</param>
    public static VaultRefusedException Fail(string fault) => new(
        $"The pruning failed a check and was stopped: it would have {fault}. The cause is a bug: see the runbook PimIntegrityViolation.")
    {
        IsFailedCheck = true,
    };

    /// <summary>Permits the deletion of key files, if each of their keys is also in a remaining file, or belongs to a permanently deleted account.</summary>
    /// <exception cref="VaultRefusedException">The check failed, or a pack is damaged.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task ApproveKeysAsync(PackSurvey survey, IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        var lost = files.Count == 0 ? [] : await FindLostKeysAsync(survey.Reader.View.Seals, files.ToHashSet(StringComparer.Ordinal), cancellationToken);
        var subscribers = lost.Select(key => key.Subscriber).ToHashSet(StringComparer.Ordinal);
        if (lost.Count > 0)
        {
            await foreach (var pieces in ReadAsync(survey, [], cancellationToken).Where(pieces => subscribers.Contains(pieces[0].Piece.Subscriber)))
            {
                TrialRestore.HistoryOf(pieces);
                foreach (var end in pieces.Select(stored => stored.Piece).Where(piece => piece is { Kind: PieceKind.Ended, Key: not null }))
                    lost.Remove((end.Subscriber, end.Key!));
            }
        }

        if (lost.Count > 0)
            throw Fail($"deleted the last copy of {lost.Count} keys of accounts that have not ended");
        Approve(files);
    }

    /// <summary>Permits the deletion of copies of the service's secrets, if a restore uses none of them, and the key history loses nothing.</summary>
    /// <inheritdoc cref="ApproveKeysAsync"/>
    public async Task ApproveSecretsAsync(VaultSeals seals, IReadOnlyList<string> files, CancellationToken cancellationToken)
    {
        if (files.Count > 0 && await ServiceSecrets.ListAsync(vault, seals, cancellationToken) is [.., var (newest, _)]
            && files.Any(name => name.Split('.')[0] == newest.Split('.')[0] || FolderOf(name) != ServiceSecrets.Folder))
        {
            throw Fail("deleted the newest copy of the service's secrets");
        }

        var all = files.Count == 0 ? new KeyHistoryFiles([]) : await KeyHistoryFiles.ReadAsync(vault, seals, cancellationToken);
        if (!new KeyHistoryFiles([.. all.Versions.Where(version => !version.Names.Intersect(files).Any())]).History.Covers(all.History))
            throw Fail("deleted a key or a region list from the key history");
        Approve(files);
    }

    /// <summary>Permits the deletion of packs, if each of their subscribers is restored without them as it was with them.</summary>
    /// <param name="survey">The packs before the pruning.</param>
    /// <param name="written">The packs that the pruning has added.</param>
    /// <param name="going">The packs to delete.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <inheritdoc cref="ApproveKeysAsync"/>
    public async Task ApprovePacksAsync(PackSurvey survey, IReadOnlyList<Pack> written, IReadOnlyList<Pack> going, CancellationToken cancellationToken)
    {
        if (going.FirstOrDefault(pack => pack.Name.Time >= horizon) is { } young)
            throw Fail($"deleted the pack {young.Name}, which is within the retention");
        var approved = going.ToDictionary(pack => pack.Name.Path, _ => (HashSet<PackName>?)null, StringComparer.Ordinal);
        if (going.Count > 0)
        {
            var trial = new TrialRestore(vault, horizon, [.. written.Select(pack => pack.Name)], [.. going.Select(pack => pack.Name)]);
            await foreach (var group in ReadAsync(survey, written, cancellationToken).Where(trial.IsAffected).Chunk(RestoreConcurrency))
            {
                await Task.WhenAll(group.Select(pieces => trial.RunAsync(pieces, cancellationToken)));
                foreach (var (later, earlier) in group.SelectMany(trial.FindOverruled))
                    (approved[later.Path] ??= []).Add(earlier);
            }
        }

        _deleted.Clear();
        _approved = approved;
    }

    /// <inheritdoc/>
    /// <exception cref="VaultRefusedException">The deletion was not checked, or comes too early.</exception>
    public async Task<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        if (CacheFolders.Contains(FolderOf(name)))
            return await vault.TryDeleteAsync(name, cancellationToken);
        lock (_gate)
        {
            if (!_approved.TryGetValue(name, out var overruled))
                throw Fail($"deleted {name} without a check");
            if (overruled?.All(pack => _deleted.Contains(pack.Path)) == false)
                throw Fail($"deleted {name} before the packs that it overrules");
        }

        if (!await vault.TryDeleteAsync(name, cancellationToken))
            return false;
        lock (_gate)
            _deleted.Add(name);
        return true;
    }

    public Task<IReadOnlyList<VaultFile>> ListAsync(string folder, CancellationToken cancellationToken) => vault.ListAsync(folder, cancellationToken);

    public Task<VaultPage> ListPageAsync(string folder, PageStart start, CancellationToken cancellationToken) =>
        vault.ListPageAsync(folder, start, cancellationToken);

    public Task<byte[]?> ReadAsync(string name, long offset, int length, CancellationToken cancellationToken) =>
        vault.ReadAsync(name, offset, length, cancellationToken);

    public Task<bool> TryCreateAsync(string name, IReadOnlyList<ReadOnlyMemory<byte>> content, CancellationToken cancellationToken) =>
        vault.TryCreateAsync(name, content, cancellationToken);

    private static string FolderOf(string name) => name.Split('/')[0];

    private void Approve(IReadOnlyList<string> files) => _approved = files.ToDictionary(name => name, _ => (HashSet<PackName>?)null, StringComparer.Ordinal);

    private async Task<HashSet<(string Subscriber, string Key)>> FindLostKeysAsync(VaultSeals seals, HashSet<string> files, CancellationToken cancellationToken)
    {
        if (files.FirstOrDefault(name => FolderOf(name) != KeySheet.Folder) is { } other)
            throw Fail($"deleted {other} as a key file");
        var (remaining, lost) = (new KeyRing(vault, without: files), new HashSet<(string, string)>());
        foreach (var file in (await vault.ListAsync(KeySheet.Folder, cancellationToken)).Where(file => files.Contains(file.Name)))
        {
            var (sheet, _) = await KeySheet.TryReadAsync(vault, file, seals, cancellationToken);
            foreach (var (subscriber, id) in sheet?.Keys.SelectMany(keys => keys.Value.Select(secret => (keys.Key, new SubscriberKey(secret).Id))) ?? [])
            {
                if (await remaining.FindAsync(subscriber, id, cancellationToken) is null)
                    lost.Add((subscriber, id));
            }
        }

        return lost;
    }

    // All pieces of each subscriber, as a restore reads them.
    private async IAsyncEnumerable<List<StoredPiece>> ReadAsync(
        PackSurvey survey, IReadOnlyList<Pack> written, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        var scopes = (int)(1 + (survey.UnsortedLength / sortLength));
        foreach (var scope in Enumerable.Range(0, scopes).Select(index => IdRange.Shard(index, scopes)))
        {
            await using var reader = survey.Reader.For(scope);
            foreach (var pack in written)
                reader.Add(pack);
            await foreach (var range in reader.ReadAsync(scope, ReadDepth.Whole, cancellationToken))
            {
                survey.RefuseNewDamage(reader.Findings);
                foreach (var backup in range.Subscribers)
                {
                    survey.ReportReached(backup);
                    if (PieceCodec.Read(backup.Subscriber.Value, backup.Runs, backup.Packs.Find).ToList() is { Count: > 0 } pieces)
                        yield return pieces;
                }
            }
        }
    }
}
