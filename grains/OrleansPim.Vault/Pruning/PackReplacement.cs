using OrleansPim.Vault.History;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>Writes the subscribers' plans to new packs, reads each back (P2), and marks the packs to delete as replaced (P3). Not thread-safe.</summary>
/// <param name="survey">The vault's packs.</param>
/// <param name="packs">Reads them.</param>
/// <param name="keys">Encrypts and seals the new packs.</param>
/// <param name="now">A time before the survey. The new packs have consecutive milliseconds from then on in their names.</param>
/// <param name="isDryRun">Whether it only reads the chunks, and counts the bytes.</param>
internal sealed class PackReplacement(PackSurvey survey, PackReader packs, KeyRing keys, DateTimeOffset now, bool isDryRun)
{
    /// <summary>Larger than a backup's pack, since a pruning has its process to itself and each pack costs requests.</summary>
    private const int PackLength = 30 * 1024 * 1024;

    private readonly VaultView _view = survey.Reader.View;
    private readonly OpenPacks _open = new(survey.Reader.View.Store, survey.Reader.View.Identity.Deployment, survey.Newest, keys);
    private Pack _previous = survey.Newest!;

    /// <summary>The bytes of the new packs.</summary>
    public long Length { get; private set; }

    /// <summary>The new packs, without their footers.</summary>
    public List<Pack> Written { get; } = [];

    /// <summary>Adds the plans of a range.</summary>
    /// <returns>The packs that must stay, because a plan says so or a chunk has no intact copy.</returns>
    /// <exception cref="VaultRefusedException">A new pack is damaged.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed, or another process changed the packs.</exception>
    public async Task<IReadOnlyList<PackName>> WriteAsync(IReadOnlyList<SubscriberPlan> range, CancellationToken cancellationToken)
    {
        var staying = new List<PackName>();
        foreach (var plan in range)
        {
            var (history, id) = (plan.Subscriber.History, plan.Subscriber.History.Subscriber);
            if (plan.KeepsPacks || !await TryCopyAsync(plan.Subscriber.AtHorizon, plan.Chunks, cancellationToken))
            {
                staying.AddRange(plan.Subscriber.Old.Select(stored => stored.Pack.Name));
                continue;
            }

            foreach (var key in plan.Ends)
                await AddAsync(0, () => _open.Main.End(id, history.Tip, key), cancellationToken);
            if (plan.State is not var (at, time, records))
                continue;
            if (plan.Subscriber.AtHorizon == history)
                await AddAsync(records.CalculateSize(), () => _open.Main.Add(id, at, time, records), cancellationToken);
            else
                await AddAsync(records.CalculateSize(), () => _open.Main.AddFormer(id, at, time, records), cancellationToken);
        }

        return staying;
    }

    /// <summary>Writes the remaining data, and lists the packs to delete as replaced, in footers of a limited length.</summary>
    /// <inheritdoc cref="WriteAsync"/>
    public async Task CompleteAsync(IReadOnlyList<Pack> going, int footerNames, CancellationToken cancellationToken)
    {
        // A pack that will be deleted may hold the only record that an earlier pack was replaced, so those records are repeated first.
        var fresh = going.Where(pack => !survey.IsReplaced(pack)).Select(pack => pack.Name).ToList();
        foreach (var names in isDryRun || fresh.Count == 0 ? [] : survey.Replaced.Order().Concat(fresh).Chunk(footerNames))
        {
            _open.Main.Replaces = [.. names.Select(name => name.ToString())];
            await FlushAsync(fullLength: 0, cancellationToken);
        }

        if (going.Count > 0)
            await FlushAsync(fullLength: 0, cancellationToken);
    }

    private async Task<bool> TryCopyAsync(VaultHistory history, IReadOnlyList<StoredPiece> chunks, CancellationToken cancellationToken)
    {
        try
        {
            await foreach (var stored in packs.FetchAsync(chunks, cancellationToken).SelectMany(group => group))
            {
                var content = await packs.ReadChunkAsync(history, stored, cancellationToken);
                await AddAsync(content.Length, () => _open.AddChunk(history.Subscriber, content), cancellationToken);
            }

            return true;
        }
        catch (DamagedPackException)
        {
            return false;
        }
    }

    private async Task AddAsync(int length, Action add, CancellationToken cancellationToken)
    {
        if (isDryRun)
            Length += length;
        else
            add();
        await FlushAsync(PackLength, cancellationToken);
    }

    private async Task FlushAsync(int fullLength, CancellationToken cancellationToken)
    {
        for (var due = _open.CountDue(fullLength); due > 0; due--)
            await WriteNextAsync(cancellationToken);
    }

    private async Task WriteNextAsync(CancellationToken cancellationToken)
    {
        await CheckOrderAsync(cancellationToken);
        _previous = await _open.WriteNextAsync(now, BackupTime.RecordedIn(_previous), cancellationToken);
        try
        {
            await packs.VerifyAsync(_previous, cancellationToken);
        }
        catch (DamagedPackException exception)
        {
            throw new VaultRefusedException(
                $"The pruning stopped, because a replacement for old packs cannot be read back. {exception.Message} "
                + $"Check the storage of the vault {_view.Store.Place}, and prune again.");
        }

        Length += _previous.Length;
        Written.Add(_previous with { Footer = PackFooter.Omitted });
    }

    // Case 6 of VaultPruner. The next pack must not undo an account's end or re-creation, or an accepted fork, that was stored since the survey.
    private async Task CheckOrderAsync(CancellationToken cancellationToken)
    {
        var next = _previous.Name.Time.AddMilliseconds(1) is var earliest && earliest > now ? earliest : now;
        var others = _view.Store.ListAfterAsync(PackName.Folder, _previous.Name.Path, cancellationToken).Select(PackFiles.TryParse).OfType<Pack>();
        await foreach (var other in others.TakeWhile(pack => pack.Name.Time <= next).Where(survey.IsUsable))
        {
            var (findings, hasMilestone) = (new PackFindings(_view.Seals), false);
            await survey.NewScan(findings).RunAsync(
                [other], [], pieces => Task.FromResult(hasMilestone = pieces.Any(one => PackScan.IsMilestone(one.Piece))), cancellationToken);
            if (hasMilestone || findings.Damaged.Count > 0)
                throw survey.Changed();
        }
    }
}
