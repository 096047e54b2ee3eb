using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger;

/// <summary>The register that records that a ledger exists. It is stored apart from the ledger, and so distinguishes a lost ledger from a new one.</summary>
/// <remarks>
/// <para>Invariants:</para>
/// <para>1. The stage only advances: None, Provisioning, Active. Each write but a seed is made as the leader, after the stage was read.</para>
/// <para>2. Active is recorded only for a ledger that has, or may have had, a committed entry. So Active without a head means lost, never new.</para>
/// <para>
/// 3. A note never replaces a newer one. The <i>note</i> is a small extract of the ledger's state, for scans that do not open each ledger. The writer reads the
/// ledger after it acquired this register, so any writer that read the ledger earlier is fenced.
/// </para>
/// </remarks>
internal sealed class LedgerExistence(LedgerSettings settings, LedgerId ledger)
{
    /// <summary>The maximum number of attempts to write a note while other writers fence this one.</summary>
    private const int MaximumNoteAttempts = 3;

    private readonly RegisterName _name = new LedgerKeys(ledger).Existence;

    /// <summary>Serializes the register's value.</summary>
    /// <param name="ledger">The ledger.</param>
    /// <param name="stage">The stage of its creation.</param>
    /// <param name="time">The time of the write, for information only.</param>
    /// <param name="writerRelease">The writer's software version; empty if it is unknown.</param>
    /// <param name="note">The note; <see langword="null"/> if it is unknown.</param>
    public static byte[] Write(LedgerId ledger, ExistenceStage stage, DateTimeOffset time, string writerRelease, ByteString? note = null)
    {
        var record = new ExistenceRecord { LedgerId = ledger.Value, Stage = stage, TimeUnixMs = time.ToUnixTimeMilliseconds(), WriterRelease = writerRelease };
        if (note is not null)
            record.Note = note;
        return BlobFrame.Write(BlobKind.Existence, record);
    }

    /// <summary>Reads the stage linearizably.</summary>
    /// <exception cref="ReplicationException">The stage cannot be determined now.</exception>
    public async Task<ExistenceStage> ReadAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        return StageOf(await register.ReadAsync(cancellationToken));
    }

    /// <summary>Reads the stage and the note linearizably. If the note is <see langword="null"/>, the caller must open the ledger instead.</summary>
    /// <exception cref="ReplicationException">The stage cannot be determined now.</exception>
    public async Task<(ExistenceStage Stage, ByteString? Note)> ReadNoteAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        var value = await register.ReadAsync(cancellationToken);
        return (StageOf(value), NoteOf(value));
    }

    /// <summary>Records the stage Active and the current note, for a ledger that has its first entry.</summary>
    /// <param name="find">Reads the ledger linearizably and returns the note. It is called while this instance leads the register (invariant 3).</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The recorded note.</returns>
    /// <exception cref="ReplicationException">The write may or may not have committed; repeat the call.</exception>
    public async Task<ByteString> NoteAsync(Func<Task<ByteString>> find, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        return await UpdateLoop.AtMostOnce(MaximumNoteAttempts).RunAsync(_ => AttemptAsync(), cancellationToken);

        // Another writer's note may be older or newer, so each attempt reads the ledger again.
        async Task<ByteString> AttemptAsync()
        {
            var recorded = NoteOf(await AcquireAsync(register, ExistenceStage.Active, cancellationToken));
            var note = await find();
            if (note != recorded)
                await CommitAndFlushAsync(register, ExistenceStage.Active, note, cancellationToken);
            return note;
        }
    }

    /// <summary>Returns the object with which the creator of the ledger records both stages.</summary>
    public Creation NewCreation() => new(this, settings.NewRegister(_name));

    /// <summary>Advances the stage to at least <paramref name="stage"/>.</summary>
    /// <returns>The resulting stage, which may be higher than the requested one.</returns>
    /// <exception cref="ReplicationException">The write may or may not have committed; repeat the call.</exception>
    public async Task<ExistenceStage> ReachAsync(ExistenceStage stage, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        var reached = StageOf(await AcquireAsync(register, stage, cancellationToken));
        if (reached >= stage)
            return reached;
        await CommitAndFlushAsync(register, stage, note: null, cancellationToken);
        return stage;
    }

    /// <summary>Records the stage Active for a ledger that a full restore is about to write, usually with one write to each region (rule V2f).</summary>
    /// <remarks>
    /// Rule V2f requires that every older value is harmless. No subscriber is created during the first phase of a restore (rule L3), and the phase ends only
    /// after Active is chosen, so no value has a lower stage. Only the note can become older, and only if the seed is delayed until the subscriber has changed
    /// the profile, one region loses that record, and the other region with the note is silent. The next change of the profile replaces that note.
    /// </remarks>
    /// <exception cref="ReplicationException">The write may or may not have committed; repeat the call.</exception>
    public async Task SeedAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        if (!await register.TrySeedAsync(Write(ledger, ExistenceStage.Active, DateTimeOffset.UnixEpoch, string.Empty), cancellationToken))
            await ReachAsync(ExistenceStage.Active, cancellationToken);
    }

    /// <summary>Decides an undecided register (rule V2e) from its remaining records. Only for an operator's acceptance of data loss.</summary>
    /// <exception cref="ReplicationException">The register cannot be decided now.</exception>
    public async Task DecideAsync(CancellationToken cancellationToken)
    {
        if (!await IsUndecidedAsync(cancellationToken))
            return;
        await using var register = settings.NewRegister(_name);

        // No record remains, but an undecided register may have had a value. With Active, a missing head counts as lost and not as new (invariant 2).
        if (await register.AcquireAfterLossAsync(cancellationToken) is null)
            await CommitAndFlushAsync(register, ExistenceStage.Active, note: null, cancellationToken);
    }

    /// <summary>Records the stage Active again if the register is undecided. The caller must have found the ledger's head.</summary>
    /// <remarks>Opening a ledger that has a head does not read this register, so the damage would otherwise go unnoticed.</remarks>
    /// <exception cref="ReplicationException">The register cannot be read or written now.</exception>
    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        if (await IsUndecidedAsync(cancellationToken))
            await ReachAsync(ExistenceStage.Active, cancellationToken);
    }

    private async Task CommitAndFlushAsync(QuorumRegister register, ExistenceStage stage, ByteString? note, CancellationToken cancellationToken)
    {
        await CommitAsync(register, stage, note, cancellationToken);

        // Writes are rare, so the proposer can afford to wait for all regions before it is disposed.
        await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);
    }

    private ValueTask<long> CommitAsync(QuorumRegister register, ExistenceStage stage, ByteString? note, CancellationToken cancellationToken) =>
        register.WriteAsync(Write(ledger, stage, settings.Time.GetUtcNow(), settings.WriterRelease, note), settings.Ids.NextId(), cancellationToken);

    private async Task<bool> IsUndecidedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(cancellationToken);
            return false;
        }
        catch (CorruptReplicasException exception) when (!exception.IsTooNew)
        {
            return true;
        }
    }

    // A writer of Active may accept the loss of the last value without an operator, because no lost value can have a higher stage.
    private static async Task<RegisterValue?> AcquireAsync(QuorumRegister register, ExistenceStage stage, CancellationToken cancellationToken) =>
        stage == ExistenceStage.Active ? await register.AcquireAfterLossAsync(cancellationToken) : await register.AcquireAsync(cancellationToken);

    private ExistenceStage StageOf(RegisterValue? value) => value is null ? ExistenceStage.None : Parse(value).Stage;

    private ByteString? NoteOf(RegisterValue? value) => value is not null && Parse(value) is { HasNote: true } record ? record.Note : null;

    private ExistenceRecord Parse(RegisterValue value)
    {
        var record = BlobFrame.Read(BlobKind.Existence, ExistenceRecord.Parser, value.Payload);
        return record.LedgerId == ledger.Value && record.Stage != ExistenceStage.None
            ? record
            : throw new CorruptReplicasException($"The existence record of ledger {ledger} belongs to another ledger or has no stage.");
    }

    /// <summary>Records both stages of a creation under one leadership, so the second write needs no read and no promise.</summary>
    internal sealed class Creation(LedgerExistence existence, QuorumRegister register) : IAsyncDisposable
    {
        /// <summary>Records the stage Provisioning, unless it was already reached.</summary>
        /// <returns><see langword="false"/> if the ledger is already Active.</returns>
        /// <exception cref="ReplicationException">The write may or may not have committed; repeat the call.</exception>
        public async Task<bool> BeginAsync(CancellationToken cancellationToken)
        {
            var reached = existence.StageOf(await register.AcquireAsync(cancellationToken));
            if (reached == ExistenceStage.None)
                await existence.CommitAsync(register, ExistenceStage.Provisioning, note: null, cancellationToken);
            return reached <= ExistenceStage.Provisioning;
        }

        /// <summary>Records the stage Active, unless another writer has done so. The ledger must have its first entry.</summary>
        /// <param name="note">The note, read from the ledger after <see cref="BeginAsync"/> (invariant 3).</param>
        /// <param name="cancellationToken">Stops the wait.</param>
        /// <exception cref="ReplicationException">The write may or may not have committed; repeat the call.</exception>
        public async Task CompleteAsync(ByteString note, CancellationToken cancellationToken)
        {
            try
            {
                if (register.IsLeader)
                {
                    await existence.CommitAndFlushAsync(register, ExistenceStage.Active, note, cancellationToken);
                    return;
                }
            }
            catch (FencedException)
            {
                // The write had no effect. Acquire again, and write only below Active, where no note exists that this one could replace.
            }

            if (existence.StageOf(await AcquireAsync(register, ExistenceStage.Active, cancellationToken)) < ExistenceStage.Active)
                await existence.CommitAndFlushAsync(register, ExistenceStage.Active, note, cancellationToken);
        }

        /// <inheritdoc/>
        public ValueTask DisposeAsync() => register.DisposeAsync();
    }
}
