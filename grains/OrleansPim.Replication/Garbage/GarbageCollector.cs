using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Garbage;

/// <summary>
/// Deletes the unreferenced blobs of one ledger, safely beside any number of writers and collectors, including paused ones that resume later.
/// </summary>
/// <remarks>
/// <para>
/// <b>The race.</b> The key of an immutable blob is the hash of its content. A writer that finds a blob in the stores therefore skips the upload, and may
/// reference the blob just after the collector classified it as garbage. A conditional delete alone does not help, because the skipped upload left the
/// blob's version unchanged. So the collector first announces its deletes in the head, which every writer must read before it can commit.
/// </para>
/// <para>
/// <b>Terms.</b> A head <i>references</i> every blob that it leads to: segments, indexes, snapshots, and the content of the current state and of the
/// past states that can still be restored (the retention window).
/// A head also has a list of <i>condemned</i> blobs (<see cref="LedgerHead.Condemned"/>). A <i>condemnation</i> is a head that a collector commits; it
/// sets the list, increments <see cref="LedgerHead.Condemnations"/>, and changes no reference. Every head of a collector is one, even if it only takes
/// blobs off the list. A blob usually gets two: the first starts a grace period, and the second permits the delete. A <i>copy</i> is one version of a blob
/// in one region, and a <i>listing</i> is a region's report of its copies.
/// </para>
/// <para><b>Invariant.</b> While the newest head references a blob, that blob has a quorum of copies that no delete, however late, can remove.</para>
/// <para><b>Assumptions.</b></para>
/// <list type="bullet">
/// <item>A1. Committed heads form one chain: a head commits only directly after the head that its author last read or wrote (rule B5).</item>
/// <item>
/// A2. A store never reuses a version, even for the same bytes (the S3 store adds random bytes for this). A delete removes only the version that it
/// specifies, and may arrive arbitrarily late. A listing omits no copy that exists throughout it.
/// </item>
/// </list>
/// <para><b>Rules.</b> This class keeps G1 and G2; writers keep G3 and G4. The proof does not need G5, by which <see cref="DeletionCheck"/> stops a bug.</para>
/// <list type="bullet">
/// <item>
/// G1. List, condemn, delete, in this order. The collector lists the regions with versions, and then commits a condemnation directly after a head H.
/// Only then does it delete, and only the listed versions of blobs that the condemnation contains and that H does not reference. Writers may commit
/// between the listing and H.
/// </item>
/// <item>
/// G2. The collector takes a blob off the list only if, after the latest condemnation, it has listed all N regions, and has itself overwritten every copy
/// that the listing shows.
/// </item>
/// <item>
/// G3. A writer that adds a reference to a condemned blob <i>renews</i> the blob after it read the latest condemnation: it overwrites a remaining copy's
/// bytes on a quorum, which creates new versions. If no copy remains, the commit fails. The head that adds the reference also takes the blob off the list
/// (<see cref="CommitPump{TState}.RenewCondemnedAsync"/>). Every entry that names content adds a reference in this sense, an undo too.
/// </item>
/// <item>
/// G4. A writer that adds a reference to any other blob must have written it to a quorum, or seen it on a quorum, after the latest condemnation. For
/// content, <see cref="EntryDraft.CondemnationsSeen"/> records when the writer checked, and the ledger refuses the entry if a condemnation followed. Segments,
/// indexes and snapshots are written after their writer read the head, and by A1 any later condemnation fences that writer.
/// </item>
/// </list>
/// <para>
/// <b>Proof.</b> Let W be the head that most recently added a reference to blob b.
/// By G1, every delete of b belongs to a committed condemnation that contains b, and by A1 that
/// condemnation comes either after W or before W. (If a condemnation and W race to follow the same head, only one commits. A collector that loses deletes
/// nothing, and a writer that loses references nothing.)
/// </para>
/// <list type="bullet">
/// <item>Case 1: the condemnation comes after W. By G1 its predecessor does not reference b, so the reference has ended before the delete is sent.</item>
/// </list>
/// <para>
/// The remaining deletes belong to condemnations before W, and may still be in flight. Let C be the last condemnation before W that contains b. By G1,
/// all these deletes specify versions that were listed before C committed; call those versions <i>old</i>. By A2 it suffices to find a quorum of copies that
/// are not old.
/// </para>
/// <list type="bullet">
/// <item>Case 2: C does not exist. Then no version is old, and by G4 b is on a quorum.</item>
/// <item>Case 3: b is still on the list in W's predecessor. By G3 the writer of W renewed b on a quorum after C, so those copies are not old.</item>
/// <item>
/// Case 4: an earlier writer took b off the list, between C and W. By G3 that writer renewed b on a quorum after C. Those copies are not old, so they are
/// still stored.
/// </item>
/// <item>
/// Case 5: a collector took b off the list, between C and W. By G2 its listing began after C, when all old versions had been written, and it
/// overwrote those that it found. By A2 none returns. That removal was itself a condemnation, so by G4 the writer of W found b on a quorum afterwards. Those
/// copies are not old.
/// </item>
/// </list>
/// <para>
/// <b>Why each rule is needed.</b> Without G1's order, a listing after the condemnation could show a renewed copy, which would then be deleted. Without G2,
/// a writer could rely on an old copy while its delete is in flight. Without G3, the same happens to a condemned blob. Without G4, a blob could be
/// condemned, deleted and taken off the list between a writer's check and its commit.
/// </para>
/// <para><b>Consequences.</b></para>
/// <list type="bullet">
/// <item>A writer's commit invalidates no listing. The collector adds that commit's references (<see cref="ReferencedBlobs{TState}"/>) and tries again.</item>
/// <item>
/// A paused writer that resumes cannot commit (A1). Its late uploads, like copies that a repair, scrub or rebuild writes back, have
/// new versions, and are garbage for a later run.
/// </item>
/// <item>
/// One condemnation may both add a blob and permit its delete: G1 asks only for a listing before it, and for a predecessor without a reference. So once a
/// full list has had its grace, the run deletes the content that did not fit, one list for each round. It leaves chunks that were written within the grace.
/// </item>
/// <item>Two collectors fence each other like any two writers. The deletes that the loser has already sent obey G1, so the proof covers them.</item>
/// <item>A weak region keeps its garbage, and the others are collected (<see cref="GarbageRegions"/>). A later run condemns the remaining copies.</item>
/// <item>A reader of an older head may find its blobs deleted. <see cref="CollectedMeanwhile"/> distinguishes that from data loss.</item>
/// <item>
/// A software version that lacks G3 and G4 rejects any head after a condemnation as too new, and puts the subscriber on hold
/// (<see cref="BlobFrame.MinimumReaderOfCondemned"/>).
/// </item>
/// </list>
/// <para><b>Limits.</b></para>
/// <list type="bullet">
/// <item>G2 needs all N regions. While one is unreachable or has no vote, the others delete only as many blobs as fit on the list.</item>
/// <item>A store that was rolled back, or an undeleted Azure blob, violates A2: an old version returns, and a late delete may remove that one copy.</item>
/// <item>A ledger that resumes from an older head after data loss violates A1: that head may lack a condemnation, and reference deleted blobs.</item>
/// <item>An upload that is deleted before an entry references it must be repeated. The grace period makes that rare; the proof does not need it.</item>
/// <item>Clocks define the retention window. A wrong clock may cost the content of past states, but never a blob that the current state needs.</item>
/// </list>
/// </remarks>
internal sealed class GarbageCollector<TState>(LedgerSettings settings, LedgerId id)
    where TState : class, ILedgerState<TState>
{
    /// <summary>The rounds of one run, besides one for each list of its garbage. Each round lists the regions once.</summary>
    private const int SpareRounds = 200;

    /// <summary>The most lists for which a run gets a round, because each round lists all remaining blobs.</summary>
    private const int MaximumLists = 1_000;

    private readonly CollectedGarbage _result = new();

    // Whether this run has deleted a full list, so that more garbage may have waited as long.
    private bool _hasOverflow;

    /// <summary>Creates, for one run, a second derivation of the content that a head references; <see langword="null"/> if entries name no content.</summary>
    public Func<Func<LedgerBlobs, LedgerHead, CancellationToken, Task<IReadOnlySet<BlobHash>>>>? NewContentSearch { get; init; }

    private int ListLength => settings.Options.CondemnedLength ?? CondemnedBlobs.Maximum;

    /// <summary>Condemns the ledger's garbage, and deletes the condemned blobs once their grace period has passed.</summary>
    /// <param name="findReferencedAsync">Reads the head linearizably, and returns all blobs that it references.</param>
    /// <param name="grace">How long a blob stays condemned before it is deleted.</param>
    /// <param name="cancellationToken">Stops the run between two steps.</param>
    /// <returns>The totals of this instance's runs; <see langword="null"/> if the ledger has no head.</returns>
    /// <exception cref="ReplicationException">The run stopped early. Everything that it had deleted was garbage.</exception>
    /// <exception cref="WrongDeletionException">The run failed a check.</exception>
    public Task<CollectedGarbage?> RunAsync(
        Func<CancellationToken, Task<IReadOnlySet<BlobKey>>> findReferencedAsync, TimeSpan grace, CancellationToken cancellationToken) =>
        RunAsync(findReferencedAsync, grace, condemnsMore: true, cancellationToken);

    /// <summary>Like a run, but condemns no further blob, so that the list becomes empty and the history can be truncated.</summary>
    public Task<CollectedGarbage?> DrainAsync(
        Func<CancellationToken, Task<IReadOnlySet<BlobKey>>> findReferencedAsync, TimeSpan grace, CancellationToken cancellationToken) =>
        RunAsync(findReferencedAsync, grace, condemnsMore: false, cancellationToken);

    private async Task<CollectedGarbage?> RunAsync(
        Func<CancellationToken, Task<IReadOnlySet<BlobKey>>> findReferencedAsync, TimeSpan grace, bool condemnsMore, CancellationToken cancellationToken)
    {
        var blobs = settings.NewBlobs(id);
        await using var register = settings.NewRegister(blobs.Keys.Head);
        var heads = new HeadRegister(register, blobs, settings);
        if (await heads.OpenAsync(forWriting: false, cancellationToken) is not { } opened)
            return null;

        // The call reads the opened head or a later one. Every attempt to commit reads a head that is later still, and first adds its references.
        var referenced = new ReferencedBlobs<TState>(blobs, await findReferencedAsync(cancellationToken));
        var race = new HeadRace(settings, blobs, heads, opened) { OnAdvanceAsync = referenced.AdvanceAsync };
        var check = new DeletionCheck(settings, blobs, NewContentSearch?.Invoke());
        var regions = new GarbageRegions(settings, id, check, _result);
        IReadOnlyCollection<BlobKey>? candidates = condemnsMore ? null : [];
        _hasOverflow = false;
        for (var round = 1; round <= SpareRounds + Math.Min(MaximumLists, (candidates?.Count ?? 0) / ListLength); round++)
        {
            var listedAfter = race.Head.Condemnations;
            var copies = await regions.ListAsync(race.Head, referenced.Contains, cancellationToken);

            // A fenced writer leaves new garbage. It waits for the next run, or this one would not end.
            candidates ??= [.. copies.Listing.Blobs.Keys.Order()];
            if (!await RunRoundAsync(race, regions, check, new Round(copies, listedAfter, candidates, referenced, grace), cancellationToken))
                break;
        }

        return _result;
    }

    // Runs one round of G1. Returns whether another round is needed.
    private async Task<bool> RunRoundAsync(HeadRace race, GarbageRegions regions, DeletionCheck check, Round round, CancellationToken cancellationToken)
    {
        var (step, isFirst) = (default(Step), true);
        if (!await race.CommitAsync(DeriveAsync, cancellationToken))
            return step.NeedsNewListing;
        _result.Condemned += step.Added;
        _result.Waiting += step.Added;
        _hasOverflow |= step is { Deletable: not null, WasFull: true };
        return step.Deletable is not { } deletable || await regions.DeleteAsync(round.Copies, deletable, race.Head, cancellationToken);

        // A retry must be quick to win against a writer, so only the first attempt is checked. The deletes are checked in any case.
        async Task<LedgerHead?> DeriveAsync(LedgerHead head)
        {
            check.AfterDelete(head.Condemnations == round.ListedAfter ? round.Copies.Listing : null);
            step = Decide(head, round);
            if (isFirst && step.Next is { } next)
                await check.RequireUnreferencedAsync(head, next.Condemned.Except(head.Condemned), cancellationToken);
            isFirst = false;
            return step.Next;
        }
    }

    // Decides the condemnation that follows the given head, which is H.
    private Step Decide(LedgerHead head, Round round)
    {
        // G2: the listing may lack versions that a later condemnation permits deleting.
        if (head.Condemnations != round.ListedAfter)
            return new Step(Next: null, NeedsNewListing: true);

        // G2: a blob stays on the list while a delete could hit a copy. That includes a condemned blob that is referenced again because a clock went
        // back and moved the retention window. Such a blob is not deletable.
        var stillStored = head.Condemned.Where(round.Copies.Keeps).ToHashSet();
        var deletable = stillStored.Where(round.IsDeletable).ToHashSet();
        _result.Waiting = stillStored.Count(key => !round.Referenced.Contains(key));
        var now = settings.Time.GetUtcNow();
        if (deletable.Count == 0)
        {
            var garbage = round.Candidates.Where(key => round.IsDeletable(key) && !stillStored.Contains(key));
            var overdue = garbage.Where(key => IsContent(key) && !round.Copies.IsWrittenAfter(key, now - round.Grace));
            return DeleteOverflow(head, stillStored, overdue) ?? Condemn(head, stillStored, garbage);
        }

        // A clock that was ahead must not postpone the deletion, and with it truncation and erasure, until its date. So the grace starts again.
        if (head.CondemnedAt > now)
            return new Step(head.Condemning(head.Condemned.Order(), now));
        if (now - head.CondemnedAt < round.Grace)
            return new Step(Next: null);

        // G1: the condemnation that began the grace period preceded this listing, so it authorizes no delete of the listed versions. Condemn again, without the
        // blobs that have no copy left (G2).
        return new Step(head.Condemning(stillStored.Order(), head.CondemnedAt), Deletable: deletable) { WasFull = head.Condemned.Count >= ListLength };
    }

    // An old segment may have become garbage a moment ago, and a backup may still be reading it.
    private static bool IsContent(BlobKey key) => key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);

    // G1 in one condemnation. The list keeps its date, so a later run finishes an interrupted one without a new grace.
    private Step? DeleteOverflow(LedgerHead head, HashSet<BlobKey> stillStored, IEnumerable<BlobKey> overdue)
    {
        if (!_hasOverflow)
            return null;
        var added = overdue.Take(ListLength - stillStored.Count).ToHashSet();
        var next = head.Condemning(stillStored.Concat(added).Order(), head.CondemnedAt);
        return added.Count > 0 && next.IsWithinLimit() ? new Step(next, added.Count, Deletable: added) : null;
    }

    // Adds new garbage to the list, and starts the grace period. Deletes nothing.
    private Step Condemn(LedgerHead head, HashSet<BlobKey> stillStored, IEnumerable<BlobKey> garbage)
    {
        var condemned = stillStored.Concat(garbage.Take(ListLength - stillStored.Count)).ToHashSet();
        if (condemned.SetEquals(head.Condemned))
            return new Step(Next: null);
        var next = head.Condemning(condemned.Order(), settings.Time.GetUtcNow());
        if (!next.IsWithinLimit())
            throw new QuorumUnavailableException($"The head of ledger {id} has no space to list condemned blobs until its tail is folded into a segment.");
        return new Step(next, Added: condemned.Count - stillStored.Count);
    }

    /// <summary>What the decisions of one round depend on, besides the head.</summary>
    /// <param name="Copies">The copies.</param>
    /// <param name="ListedAfter">The <see cref="LedgerHead.Condemnations"/> of a head that was read before the listing began.</param>
    /// <param name="Candidates">The blobs that this run may add to the list, in order.</param>
    /// <param name="Referenced">The blobs that must stay.</param>
    /// <param name="Grace">How long a blob stays condemned.</param>
    private sealed record Round(
        GarbageCopies Copies, long ListedAfter, IReadOnlyCollection<BlobKey> Candidates, ReferencedBlobs<TState> Referenced, TimeSpan Grace)
    {
        public bool IsDeletable(BlobKey key) => Copies.IsDeletable(key) && !Referenced.Contains(key);
    }

    /// <summary>The decision for one head.</summary>
    /// <param name="Next">The condemnation to commit; <see langword="null"/> for none.</param>
    /// <param name="Added">The number of blobs that it adds to the list.</param>
    /// <param name="Deletable">The blobs to delete once it is committed.</param>
    /// <param name="NeedsNewListing">Whether the listing is too old for a decision.</param>
    private readonly record struct Step(LedgerHead? Next, int Added = 0, HashSet<BlobKey>? Deletable = null, bool NeedsNewListing = false)
    {
        /// <summary>Whether the list had no room for more garbage.</summary>
        public bool WasFull { get; init; }
    }
}
