using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Terms;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger;

/// <summary>The head register of one ledger. Acquires leadership before the first write, and resolves writes with an unknown outcome.</summary>
/// <remarks>
/// <para>
/// Invariant: a head commits only directly after the head that this instance last read or wrote (<c>_stamp</c>). A leader's write is fenced by any other leader
/// (rule B5). After each acquisition, <see cref="WriteAsync"/> distinguishes four cases by the chosen value:
/// </para>
/// <para>1. It is an earlier attempt of this write: the write has committed.</para>
/// <para>2. It is <c>_stamp</c>: no other head has committed, so the write is sent under the new ballot.</para>
/// <para>
/// 3. It has a higher version: another writer committed under a higher ballot, so no attempt of this write can be chosen any more (see
/// <see cref="UncertainWrite"/>). The write's entries are committed if, and only if, that head's history contains them.
/// </para>
/// <para>4. Otherwise the register was rolled back, which is reported as corruption.</para>
/// <para>No other class writes a new head, so every writer obeys rule T3. One call at a time.</para>
/// </remarks>
internal sealed class HeadRegister(QuorumRegister register, LedgerBlobs blobs, LedgerSettings settings)
{
    /// <summary>The length in bytes below which a head is not rewritten merely to compress it.</summary>
    private const int MinimumRecompressedLength = 4 * 1024;

    private readonly long _openedUnder = register.NewestConfigurationId;
    private HeadStamp _stamp;

    // The newest entry and the term of the head with that stamp; null if there is no head.
    private (EntryChain Chain, Term? Term)? _previous;

    // The term that BeginEndingTerm was last called for, and that work. Rule T3 does not rely on its outcome.
    private Term? _endingTerm;
    private Task _ending = Task.CompletedTask;

    /// <summary>Whether a missing head is known never to have existed, so that no silo can have kept one.</summary>
    public bool IsNewIfMissing { get; init; }

    /// <summary>Whether the last write left a long head uncompressed because the ledger was busy.</summary>
    public bool IsCompressionDue { get; private set; }

    /// <summary>Whether the next write needs no acquisition, which would fence another writer.</summary>
    public bool IsLeader => register.IsLeader;

    /// <summary>Reads the head linearizably. With <paramref name="forWriting"/>, it also acquires the leadership.</summary>
    /// <returns>The head; <see langword="null"/> if none was ever written.</returns>
    /// <exception cref="ReplicationException">The head could not be read.</exception>
    public async Task<LedgerHead?> OpenAsync(bool forWriting, CancellationToken cancellationToken) =>
        Read(forWriting ? await register.AcquireAsync(cancellationToken) : await register.ReadAsync(cancellationToken));

    /// <summary>Acquires the leadership and continues from the newest remaining head. Only for an operator's acceptance of data loss.</summary>
    /// <inheritdoc cref="OpenAsync"/>
    public async Task<LedgerHead?> OpenAfterLossAsync(CancellationToken cancellationToken)
    {
        await settings.EndAllTermsAsync();
        return Read(await register.AcquireAfterLossAsync(cancellationToken));
    }

    /// <summary>Whether the head that this instance last read or wrote is that value.</summary>
    public bool IsAt(RegisterValue value) => value.WriteId == _stamp.WriteId;

    /// <summary>Continues from a value that a read or an acquisition of the register returned.</summary>
    public LedgerHead? Read(RegisterValue? value)
    {
        if (value is null)
            return null;
        _stamp = new HeadStamp(value.Version, value.WriteId);
        _previous = null;
        var head = LedgerHead.Read(blobs.Keys.Id, value.Payload);
        _previous = (head.Chain, head.Term);
        settings.Keeper?.Compare(blobs.Keys.Id, value);
        return head;
    }

    /// <summary>Confirms with a quorum that the head is unchanged.</summary>
    /// <exception cref="FencedException">Another writer committed: drop the in-memory state.</exception>
    /// <exception cref="QuorumUnavailableException">No quorum responded. The in-memory state may still be current.</exception>
    /// <exception cref="CorruptReplicasException">The head is missing or was rolled back.</exception>
    public async Task ConfirmAsync(CancellationToken cancellationToken)
    {
        var value = await register.ReadAsync(cancellationToken);
        if (value is not null)
            settings.Keeper?.Compare(blobs.Keys.Id, value);
        if (!IsCurrent(value))
            throw new FencedException(
                $"Ledger {blobs.Keys.Id} is at version {value!.Version}, but the in-memory state is based on version {_stamp.Version}.");
    }

    /// <summary>Starts to end the term that a stored head names, unless it is this process's own. Call it only if entries are about to follow.</summary>
    public void BeginEndingTerm(Term? named)
    {
        if (named is not { } term || term == _endingTerm || term.Keeper == settings.Keeper?.Id)
            return;
        _endingTerm = term;
        _ending = TryEndAsync(term);
        blobs.Blobs.Background.Add(_ending);
    }

    /// <summary>Commits the next head.</summary>
    /// <returns><see langword="false"/> if its entries are committed, but another writer's head is the newest: drop the in-memory state.</returns>
    /// <exception cref="QuorumUnavailableException">The write had no effect. The in-memory state remains valid.</exception>
    /// <exception cref="FencedException">The write had no effect, because another writer committed: drop the in-memory state.</exception>
    /// <exception cref="OutcomeUnknownException">The write may have committed: drop the in-memory state.</exception>
    /// <exception cref="CorruptReplicasException">The head is missing or was rolled back.</exception>
    public async Task<bool> WriteAsync(LedgerHead next)
    {
        if (_previous is null && !IsNewIfMissing)
            await settings.EndAllTermsAsync();
        var slot = settings.Keeper?.Reserve(blobs.Keys.Id);
        KeptHead? kept = null;
        try
        {
            var foreign = FindForeignTerm(next, slot);
            next = next.Naming(ChooseTerm(next, slot));
            if (await CommitAsync(next, foreign) is not { } chosen)
                return false;
            (_stamp, _previous) = (new HeadStamp(chosen.Version, chosen.WriteId), (next.Chain, next.Term));
            if (slot?.Term is { } term && next.Term == term)
                kept = KeptHead.Of(next, chosen, mayAbridge: !blobs.Blobs.Compressor.IsBusy, settings.Time.GetTimestamp());
            return true;
        }
        finally
        {
            slot?.Close(kept);
        }
    }

    // Rule T3: returns the term that must end before the next head is sent.
    private Term? FindForeignTerm(LedgerHead next, KeptSlice.Slot? slot)
    {
        var addsEntries = _previous?.Chain != next.Chain;
        if (addsEntries && _previous?.Term is { } named && named.Keeper != slot?.Keeper)
            return named;
        return null;
    }

    // Rules T2 and T3. A head without a summary answers no poll, so it names no term that others would have to end.
    private Term? ChooseTerm(LedgerHead next, KeptSlice.Slot? slot)
    {
        if (_previous is { } same && same.Chain == next.Chain)
            return same.Term;
        return next.Summary is null ? null : slot?.Term;
    }

    private async Task TryEndAsync(Term term)
    {
        try
        {
            await settings.Terms.EndAsync(term, blobs.Keys.Id.Slice);
        }
        catch (QuorumUnavailableException)
        {
            // RequireEndedAsync tries again, and reports the failure.
        }
    }

    // It sends no request if the work of BeginEndingTerm has ended the term.
    private async Task RequireEndedAsync(Term term)
    {
        await _ending;
        await settings.Terms.EndAsync(term, blobs.Keys.Id.Slice);
    }

    // Returns null in case 3. The foreign term ends beside the acquisition, which sends no entries.
    private async Task<RegisterValue?> CommitAsync(LedgerHead next, Term? foreignTerm)
    {
        BeginEndingTerm(foreignTerm);
        var compressor = blobs.Blobs.Compressor;
        var payload = compressor.IsBusy ? next.Write() : compressor.Compress(next.Write());
        IsCompressionDue = compressor is { IsEnabled: true, IsBusy: true } && payload.Length >= MinimumRecompressedLength;
        var write = new UncertainWrite(register, settings.Ids);
        while (true)
        {
            if (!register.IsLeader)
            {
                var value = await write.LeadAsync(CancellationToken.None);
                if (write.IsIn(value))
                    return value;
                if (!IsCurrent(value))
                {
                    await RequireContainedAsync(value!, next.Chain, write.MayBeDone);
                    return null;
                }
            }

            // Rule T3. The leadership may end during this wait, so the loop checks it again.
            if (foreignTerm is { } term)
            {
                await RequireEndedAsync(term);
                foreignTerm = null;
                continue;
            }

            RefuseAfterResize(write.MayBeDone);
            if (await write.TrySendAsync(payload) is { } chosen)
                return chosen;
            LedgerLog.OutcomeUnknown(settings.Logger, blobs.Keys.Id, write.LastFailure!);
        }
    }

    // Rule G4: the head may reference blobs that were written to a quorum of the former voters, after a resize had copied the others.
    private void RefuseAfterResize(bool mayBeDone)
    {
        if (register.NewestConfigurationId == _openedUnder)
            return;
        var message = $"The voting regions have changed since ledger {blobs.Keys.Id} was read.";
        throw mayBeDone ? new OutcomeUnknownException(message) : new FencedException(message);
    }

    private bool IsCurrent(RegisterValue? value)
    {
        if (value?.WriteId == _stamp.WriteId || (value is null && _stamp.Version == 0))
            return true;
        if (value is null || value.Version <= _stamp.Version)
        {
            throw new CorruptReplicasException(
                $"The head of ledger {blobs.Keys.Id} was rolled back: version {_stamp.Version} was chosen, but it is now at version {value?.Version ?? 0}.");
        }

        return false;
    }

    // Case 3. Returns if the other writer's history contains this write's entries, and throws otherwise.
    private async Task RequireContainedAsync(RegisterValue value, EntryChain chain, bool mayBeDone)
    {
        var foreign = LedgerHead.Read(blobs.Keys.Id, value.Payload);
        if (mayBeDone && await IsContainedAsync(foreign, chain))
            return;
        throw new FencedException($"Another writer moved ledger {blobs.Keys.Id} to version {value.Version}, without entry {chain.Sequence} of this writer.");
    }

    private async Task<bool> IsContainedAsync(LedgerHead foreign, EntryChain chain)
    {
        try
        {
            return await blobs.ContainsAsync(foreign, chain, CancellationToken.None);
        }
        catch (ReplicationException exception)
        {
            throw new OutcomeUnknownException($"Cannot currently determine whether ledger {blobs.Keys.Id} contains entry {chain.Sequence}.", exception);
        }
    }
}

/// <summary>Identifies the value of the head register on which the in-memory state is based.</summary>
/// <param name="Version">The register's version; 0 before the first write.</param>
/// <param name="WriteId">The id of the write that produced the value.</param>
internal readonly record struct HeadStamp(long Version, Guid WriteId);
