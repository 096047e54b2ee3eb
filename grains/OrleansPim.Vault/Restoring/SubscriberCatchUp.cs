using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Vault.Restoring;

/// <summary>Continues one subscriber's ledger from the vault during a recovery, before the hold is lifted (rules F1 to F4).</summary>
/// <remarks>
/// <para>The vault has only entries that a quorum once accepted, so it is one more survivor. The cases, by the head in the regions:</para>
/// <para>1. Its history contains the vault's newest entry. It stays.</para>
/// <para>2. The vault's history contains it. The later entries are appended byte for byte, so the ledger is again a prefix of its true history.
/// Across a gap, <see cref="CatchUpReplays"/> decides whether the head is replaced instead.</para>
/// <para>3. There is none. The vault's history is written, unless the regions' segments reach further. An operator then chooses.</para>
/// <para>4. The vault's history has abandoned its epoch after an earlier loss. That history replaces it.</para>
/// <para>5. Otherwise the histories have forked. The head stays, and an operator decides.</para>
/// <para>
/// All blobs are written first, and one conditional write then replaces the head that was compared. So an interrupted run has changed nothing or
/// everything, and a concurrent writer makes it fail. Thread-safe.
/// </para>
/// </remarks>
internal sealed class SubscriberCatchUp(LedgerSettings settings, PackReader packs)
{
    /// <summary>Compares the subscriber with the vault, continues the ledger if the vault has more, and copies any missing content.</summary>
    /// <param name="history">All pieces of the subscriber, without a base.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The ledger may or may not have been continued; repeat the call.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault cannot be read.</exception>
    public async Task<CatchUpResult> RunAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        var head = await settings.ReadHeadAsync(history.Subscriber, cancellationToken);
        if (history is { HasData: false, IsEnded: true } && head is null)
            await ReserveAsync(history, cancellationToken);
        if (!history.HasData)
            return new CatchUpResult(IsErased(history, head) ? CatchUpEffect.Erased : CatchUpEffect.None);
        var relation = new HistoryRelation(settings, packs, history);
        var repair = new SubscriberRepair(settings, packs);
        if (head is not null && await relation.IsWithinAsync(head, cancellationToken))
        {
            var repaired = await repair.RunAsync(history, includesPast: false, cancellationToken);
            var isReplaceable = repaired?.Missing.State is null && head.Chain == relation.Newest;
            if (!isReplaceable)
                return new CatchUpResult(CatchUpEffect.None) { Missing = repaired?.Describe(history.Subscriber) };
        }

        if (head is null && await HeadSalvage.FindEndAsync(settings, history.Subscriber, cancellationToken) > relation.Newest.Sequence)
        {
            // With this record the subscriber is on hold, and not unknown (rule L3).
            await new LedgerExistence(settings, history.Subscriber).ReachAsync(ExistenceStage.Active, cancellationToken);
            return new CatchUpResult(CatchUpEffect.HeadLost);
        }

        var result = await ContinueAsync(history, relation, cancellationToken);
        var rest = await repair.RunAsync(history, includesPast: true, cancellationToken);
        return result with { Missing = rest?.Describe(history.Subscriber) };
    }

    private static bool IsErased(VaultHistory history, LedgerHead? head) =>
        history.IsEnded && head?.Sequence < history.Tip.Sequence && StateSummary.Read(head) is not { IsDeleted: true };

    // An existence record reserves the id by itself, and may belong to a lost account that an older version created again.
    private async Task ReserveAsync(VaultHistory history, CancellationToken cancellationToken)
    {
        if (await new LedgerExistence(settings, history.Subscriber).ReadAsync(cancellationToken) != ExistenceStage.None)
            return;
        var attempt = new RestoreAttempt(settings.Ids.NextId(), settings.Time.GetUtcNow());
        await new SubscriberWriteBack(settings, packs, attempt).ReserveAsync(history, cancellationToken);
    }

    private async Task<CatchUpResult> ContinueAsync(VaultHistory history, HistoryRelation relation, CancellationToken cancellationToken)
    {
        var id = history.Subscriber;
        await using var commit = new CatchUpCommit(settings, packs, history);
        if (await commit.OpenAsync(cancellationToken) is not { } head)
            return await commit.WriteAsync(known: null, CatchUpEffect.Restored, cancellationToken);
        var contains = await relation.ContainsAsync(head.Chain, cancellationToken);
        if (await TryLoadAsync(id, head, cancellationToken) is not { } state)
        {
            var replaces = contains == true && (await commit.ReplayAsync(known: null, cancellationToken)).Lost.Count == 0;
            if (!replaces)
                return new CatchUpResult(CatchUpEffect.None);
            return await commit.WriteAsync(known: null, CatchUpEffect.Continued, cancellationToken);
        }

        var known = new LedgerMemory<SubscriberState>(state, head.Chain);
        if (contains == true)
            return await commit.WriteAsync(known, CatchUpEffect.Continued, cancellationToken);
        var newest = (await commit.ReplayAsync(known: null, cancellationToken)).State;
        if (await relation.SupersedesAsync(state, newest, cancellationToken))
            return await commit.WriteAsync(known: null, CatchUpEffect.Continued, cancellationToken);

        // An epoch has one history, unless the regions were served after a rollback. The vault would then have a fork.
        var isLaterInEpoch = contains is null && newest.Epoch == state.Epoch && history.ForkTip is null;
        if (!isLaterInEpoch)
            return new CatchUpResult(CatchUpEffect.Forked);
        return await commit.WriteAsync(known, CatchUpEffect.Continued, cancellationToken);
    }

    private async Task<SubscriberState?> TryLoadAsync(LedgerId id, LedgerHead head, CancellationToken cancellationToken)
    {
        try
        {
            return await new LedgerReplay<SubscriberState>(settings.NewBlobs(id), head, settings.Logger).RunAsync(cancellationToken);
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return null;
        }
    }
}

/// <summary>What a recovery did with the vault's copy of one subscriber.</summary>
/// <param name="Effect">What became of the ledger.</param>
internal sealed record CatchUpResult(CatchUpEffect Effect)
{
    /// <summary>The entries that the vault once had, and that no survivor has now.</summary>
    public IReadOnlyList<LostEntries> Lost { get; init; } = [];

    /// <summary>Whether the ledger lacks items that an earlier restore could not read, and that the vault has again.</summary>
    public bool OmitsItems { get; init; }

    /// <summary>The sequence of the newest entry in the vault; 0 if it has none.</summary>
    public long VaultSequence { get; init; }

    /// <summary>A sentence about the blobs that the ledger names and no survivor has; <see langword="null"/> if there are none.</summary>
    public string? Missing { get; init; }
}

/// <summary>What became of a ledger.</summary>
internal enum CatchUpEffect
{
    /// <summary>The vault has no further entry.</summary>
    None,

    /// <summary>It has gained the vault's later entries.</summary>
    Continued,

    /// <summary>Only the vault had the account.</summary>
    Restored,

    /// <summary>It contradicts the vault, and was left unchanged.</summary>
    Forked,

    /// <summary>Its head is lost, and the regions have later entries than the vault. It was left unchanged.</summary>
    HeadLost,

    /// <summary>The vault says that the account was erased later. It was left unchanged.</summary>
    Erased,
}
