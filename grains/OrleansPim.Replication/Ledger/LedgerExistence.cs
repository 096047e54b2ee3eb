using Google.Protobuf;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Ledger;

/// <summary>That one ledger exists, recorded apart from the ledger: tells one that is lost from one that never was.</summary>
internal sealed class LedgerExistence(LedgerSettings settings, LedgerId ledger)
{
    /// <summary>How often a note is found anew because somebody else wrote the record meanwhile.</summary>
    private const int MaximumNotes = 3;

    private readonly RegisterName _name = new LedgerKeys(ledger).Existence;

    /// <summary>What the register holds.</summary>
    /// <param name="ledger">Which ledger.</param>
    /// <param name="stage">How far its creation has come.</param>
    /// <param name="time">A label: since when.</param>
    /// <param name="writerRelease">The release that says so; empty where nobody could tell.</param>
    /// <param name="note">See <see cref="NoteAsync"/>; <see langword="null"/> if it is not known.</param>
    public static byte[] Write(LedgerId ledger, ExistenceStage stage, DateTimeOffset time, string writerRelease, ByteString? note = null)
    {
        var record = new ExistenceRecord { LedgerId = ledger.Value, Stage = stage, TimeUnixMs = time.ToUnixTimeMilliseconds(), WriterRelease = writerRelease };
        if (note is not null)
            record.Note = note;
        return BlobFrame.Write(BlobKind.Existence, record);
    }

    /// <summary>How far the creation of the ledger has come, linearizably.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<ExistenceStage> ReadAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        return StageOf(await register.ReadAsync(cancellationToken));
    }

    /// <summary>The same with the note, which is <see langword="null"/> where only the ledger can tell.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<(ExistenceStage Stage, ByteString? Note)> ReadNoteAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        var value = await register.ReadAsync(cancellationToken);
        return (StageOf(value), NoteOf(value));
    }

    /// <summary>Records that a ledger exists which has its first entry, with what its owner tells those who look at all ledgers without opening them.</summary>
    /// <param name="find">Reads the ledger linearizably. It is called while this leads the record, so no note takes the place of a newer one.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The note that is recorded.</returns>
    /// <exception cref="ReplicationException">It is recorded or not; record it again.</exception>
    public async Task<ByteString> NoteAsync(Func<Task<ByteString>> find, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        for (var attempt = 1; ; attempt++)
        {
            var recorded = NoteOf(await AcquireAsync(register, ExistenceStage.Active, cancellationToken));
            var note = await find();
            try
            {
                if (note != recorded)
                    await WriteAsync(register, ExistenceStage.Active, note, cancellationToken);
                return note;
            }
            catch (FencedException) when (attempt < MaximumNotes)
            {
                // Surely not done: whoever came between may have read the ledger earlier or later.
            }
        }
    }

    /// <summary>For whoever makes the ledger.</summary>
    public Creation NewCreation() => new(this, settings.NewRegister(_name));

    /// <summary>Records that the creation has come so far; never takes a stage back.</summary>
    /// <returns>The stage that it has come to, by this call or before.</returns>
    /// <exception cref="ReplicationException">It is recorded or not; record it again.</exception>
    public async Task<ExistenceStage> ReachAsync(ExistenceStage stage, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(_name);
        var reached = StageOf(await AcquireAsync(register, stage, cancellationToken));
        if (reached >= stage)
            return reached;
        await WriteAsync(register, stage, note: null, cancellationToken);
        return stage;
    }

    /// <summary>For a person who gives up what the regions cannot tell any more: what is left says whether the ledger exists.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task DecideAsync(CancellationToken cancellationToken)
    {
        if (!await IsUndecidedAsync(cancellationToken))
            return;
        await using var register = settings.NewRegister(_name);

        // Where nothing is left, there was something all the same: whose head is gone too is lost, and not new.
        if (await register.AcquireAfterLossAsync(cancellationToken) is null)
            await WriteAsync(register, ExistenceStage.Active, note: null, cancellationToken);
    }

    /// <summary>Records once more that a ledger exists which is there, where the regions cannot tell that any more.</summary>
    /// <remarks>Nobody asks for it while there is a head, so nobody else would notice.</remarks>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task KeepAsync(CancellationToken cancellationToken)
    {
        if (await IsUndecidedAsync(cancellationToken))
            await ReachAsync(ExistenceStage.Active, cancellationToken);
    }

    private async Task WriteAsync(QuorumRegister register, ExistenceStage stage, ByteString? note, CancellationToken cancellationToken)
    {
        await CommitAsync(register, stage, note, cancellationToken);

        // Seldom written, so there is time to bring it to every region before the proposer goes away.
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

    // Where the regions cannot tell what was recorded, nothing is lost with it that says more than the last stage.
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

    /// <summary>Records both stages of a creation with one proposer, which needs no read and no promise before the second.</summary>
    internal sealed class Creation(LedgerExistence existence, QuorumRegister register) : IAsyncDisposable
    {
        /// <summary>Records that a creation has begun.</summary>
        /// <returns><see langword="false"/> if the ledger exists already.</returns>
        /// <exception cref="ReplicationException">It is recorded or not; record it again.</exception>
        public async Task<bool> BeginAsync(CancellationToken cancellationToken)
        {
            var reached = existence.StageOf(await register.AcquireAsync(cancellationToken));
            if (reached == ExistenceStage.None)
                await existence.CommitAsync(register, ExistenceStage.Provisioning, note: null, cancellationToken);
            return reached <= ExistenceStage.Provisioning;
        }

        /// <summary>Records that the ledger exists, which has its first entry, unless somebody else has done so.</summary>
        /// <param name="note">What the ledger said after <see cref="BeginAsync"/>.</param>
        /// <param name="cancellationToken">Stops the wait.</param>
        /// <exception cref="ReplicationException">It is recorded or not; record it again.</exception>
        public async Task CompleteAsync(ByteString note, CancellationToken cancellationToken)
        {
            try
            {
                if (register.IsLeader)
                {
                    await existence.WriteAsync(register, ExistenceStage.Active, note, cancellationToken);
                    return;
                }
            }
            catch (FencedException)
            {
                // Surely not done: what is there now decides.
            }

            if (existence.StageOf(await AcquireAsync(register, ExistenceStage.Active, cancellationToken)) < ExistenceStage.Active)
                await existence.WriteAsync(register, ExistenceStage.Active, note, cancellationToken);
        }

        /// <inheritdoc/>
        public ValueTask DisposeAsync() => register.DisposeAsync();
    }
}
