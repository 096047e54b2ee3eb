using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Register.Leading;

namespace OrleansPim.Replication.Register;

/// <summary>Represents a named, mutable, linearizable value that is replicated to every region.</summary>
/// <remarks>
/// <para>
/// The protocol is CASPaxos (Rystsov, arXiv:1802.07000) with passive acceptors: a region store runs no protocol code and only offers conditional writes, and
/// the proposer does everything else. The idea is from Cachin, Junker and Sorniotti, "On limitations of using cloud storage for data replication", 2012; Disk
/// Paxos (Gafni and Lamport, 2003) is an older relative. A replica's promise and acceptance are stored in one blob, so "promise if nothing higher was promised"
/// and "accept if nothing higher was promised" both become "write if the version is still the one that was read". A proposer that has not seen a newer promise
/// loses the race.
/// </para>
/// <para>
/// A leader writes in one round trip to the nearest quorum, without reading. Any result other than a quorum of acknowledgements burns the ballot: the
/// leadership ends, and the outcome of the write is determined by acquiring a higher ballot. Safety does not depend on the callers: any number of instances may
/// exist for one name, in any number of processes, including processes that are presumed dead.
/// </para>
/// <para>
/// This type is thread-safe. The operations of one instance run one at a time.
/// </para>
/// </remarks>
public sealed class QuorumRegister : IAsyncDisposable
{
    private readonly AsyncLock _operationLock = new();
    private readonly RegisterVoters _voters;
    private RegisterContext _context;
    private Leadership? _leadership;

    // Pauses continuous writes, so that a rebuild can acquire the register. Null while all regions vote.
    private LeaderPauses? _pauses;

    // When the last write started, if it failed. The next acquisition counts its timeout from then, because the caller has already waited for the stores.
    private long? _failedWriteBegan;

    /// <summary>Initializes a new proposer for one register, without accessing any store.</summary>
    /// <param name="name">The name of the register.</param>
    /// <param name="regions">The regions that store its replicas.</param>
    /// <param name="ids">The source of proposer ids.</param>
    /// <param name="time">The clock for timeouts. Ordering never depends on it.</param>
    /// <param name="options">The timeouts and limits.</param>
    /// <param name="logger">The logger for integrity events, or <see langword="null"/> to discard them.</param>
    public QuorumRegister(
        RegisterName name, RegionSet regions, IIdSource ids, TimeProvider time, RegisterOptions options, ILogger? logger = null)
    {
        _voters = new RegisterVoters(regions);
        var clock = new ReplicaClock(time, options.ReplicaTimeout);
        _context = new RegisterContext(name, _voters.Select(), ids, clock, options, logger ?? NullLogger.Instance) { Voters = _voters };
    }

    /// <summary>Gets the name of the register.</summary>
    public RegisterName Name => _context.Name;

    /// <summary>
    /// Gets a value indicating whether <see cref="WriteAsync"/> may send a write: the register was acquired after the last loss (rule B6), and the ballot has
    /// been neither fenced nor burnt since.
    /// </summary>
    public bool IsLeader => _leadership is { IsAlive: true } leadership && leadership.Ballot >= _context.Floor;

    /// <summary>Gets the number of replicas that are missing this leader's latest value, or 0 if this instance is not the leader.</summary>
    public int Lagging => _leadership?.Lagging ?? 0;

    /// <summary>The voters of the latest operation.</summary>
    internal RegionSet Voters => _context.Regions;

    /// <summary>The id of the newest voters that this process knows.</summary>
    internal long NewestConfigurationId => _voters.All.ConfigurationId;

    /// <summary>
    /// Awaited between an acquisition's reads and its promises, so that many registers can send their promises together. Safety does not depend on it.
    /// </summary>
    internal Func<Task>? BeforePromises { get; init; }

    /// <summary>
    /// The process's recent reads, if no other proposer is known to be active. The first acquisition then waits for a distant region at most once (rule V2d):
    /// it starts from <see cref="LastRead"/>, and does not await that region's promise.
    /// </summary>
    internal RecentReads? Uncontested { get; set; }

    /// <summary>The newest read of this register, by this instance or another one. Only kept while <see cref="Uncontested"/> is set.</summary>
    internal RecentRead? LastRead { get; set; }

    /// <summary>Keeps the ballot after this instance is disposed, so that a later acquisition can reuse it without promises (rule T1).</summary>
    internal RestingBallots? Ballots { get; init; }

    /// <summary>If the last acquisition sent no request, the timestamp at which its <see cref="LastRead"/> began. Its value may miss later writes.</summary>
    internal long? AcquiredAsOf { get; private set; }

    /// <summary>Whether the last read found a replica whose record is damaged or missing.</summary>
    internal bool HasHole { get; private set; }

    /// <summary>Performs a linearizable read of the register. Nothing is written if the replicas agree.</summary>
    /// <remarks>If any replica has promised a higher ballot, this instance is no longer the leader, and must acquire the register before it writes.</remarks>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The chosen value, or <see langword="null"/> if healthy stores prove that no value was ever chosen.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded. The value is unknown, and must not be treated as absent.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    public ValueTask<RegisterValue?> ReadAsync(CancellationToken cancellationToken) => ReadAsync(maySettle: true, cancellationToken);

    /// <summary>Like <see cref="ReadAsync(CancellationToken)"/>, but never writes or fences. It fails if the replicas keep disagreeing.</summary>
    internal ValueTask<RegisterValue?> ObserveAsync(CancellationToken cancellationToken) => ReadAsync(maySettle: false, cancellationToken);

    /// <summary>Acquires leadership under a new ballot, which fences every other leader.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The chosen value to continue from, or <see langword="null"/> if there is none, in which case the first write creates the register.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded, or other proposers won every race.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    public async ValueTask<RegisterValue?> AcquireAsync(CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            return (await LeadAsync(mustAccept: false, acceptsLoss: false, cancellationToken)).Adopted?.Value;
        }
        finally
        {
            _operationLock.Release();
        }
    }

    /// <summary>Like <see cref="AcquireAsync"/>, but continues an undecided register (rule V2e) from the newest record that remains in any region.</summary>
    /// <remarks>
    /// This may lose the last acknowledged value, so it needs an operator's consent, or a caller that can reconstruct the value. All regions must respond,
    /// because a silent one may have a newer record. The ballot is far above all known ones, so a record that reappears later cannot outrank new writes.
    /// </remarks>
    /// <inheritdoc cref="AcquireAsync"/>
    internal async ValueTask<RegisterValue?> AcquireAfterLossAsync(CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            return (await LeadAsync(mustAccept: false, acceptsLoss: true, cancellationToken)).Adopted?.Value;
        }
        finally
        {
            _operationLock.Release();
        }
    }

    /// <inheritdoc cref="Seeding.TryAsync"/>
    internal Task<bool> TrySeedAsync(ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        WithVotersAsync(() => new Seeding(_context, payload).TryAsync(cancellationToken));

    /// <inheritdoc cref="Emptying.RunAsync"/>
    internal Task OverwriteWithEmptyAsync(CancellationToken cancellationToken) => WithVotersAsync(() => Emptying.RunAsync(_context, cancellationToken));

    /// <summary>Returns the value from which <see cref="AcquireAfterLossAsync"/> would continue, without writing.</summary>
    /// <inheritdoc cref="AcquireAfterLossAsync"/>
    internal async ValueTask<RegisterValue?> ReadRemainsAsync(CancellationToken cancellationToken)
    {
        var answers = await WithVotersAsync(() =>
        {
            var quorum = _context.Regions.Quorum;
            var reads = RegisterReads.Start(_context, answers => new Votes(answers, quorum).Acquire != AcquireDecision.Wait, _leadership, cancellationToken);
            return RegisterReads.WaitForAllAsync(_context, reads, static region => region.Figures.Reads, cancellationToken);
        });
        return new Votes(answers, _context.Regions.Quorum).AcquireAfterLoss switch
        {
            AcquireDecision.Unavailable => throw new QuorumUnavailableException(RegisterReads.Describe(_context, answers)),
            AcquireDecision.Corrupt => throw new CorruptReplicasException(RegisterReads.Describe(_context, answers)),
            _ => RegisterRemains.FindNewest(answers.Select(answer => answer.Record))?.Value,
        };
    }

    /// <summary>Writes the next value, in one round trip to the nearest quorum.</summary>
    /// <remarks>While a region has no vote, continuous writes are occasionally delayed by up to one second, so that the region can be rebuilt.</remarks>
    /// <param name="payload">
    /// The value, of at most <see cref="RegisterRecord.MaximumPayloadLength"/> bytes. Do not modify it afterwards, because lagging replicas receive it later.
    /// </param>
    /// <param name="writeId">An id that is unique to this attempt, and later identifies which write produced a value.</param>
    /// <param name="cancellationToken">Checked before anything is sent. Once a write is sent, only the responses determine its result.</param>
    /// <returns>The version of the value, which is durable on a quorum and is never lost.</returns>
    /// <exception cref="FencedException">This instance is no longer the leader. The write had no effect.</exception>
    /// <exception cref="QuorumUnavailableException">Too few replicas could be reached. The write had no effect.</exception>
    /// <exception cref="OutcomeUnknownException">
    /// The write was sent but not acknowledged by a quorum. Acquire the register again to determine the outcome.
    /// </exception>
    public ValueTask<long> WriteAsync(ReadOnlyMemory<byte> payload, Guid writeId, CancellationToken cancellationToken) =>
        WriteAboveAsync(payload, writeId, atLeast: 0, cancellationToken);

    /// <summary>Like <see cref="WriteAsync"/>, with a version of at least <paramref name="atLeast"/>.</summary>
    internal async ValueTask<long> WriteAboveAsync(ReadOnlyMemory<byte> payload, Guid writeId, long atLeast, CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            _pauses = _voters.All.AllVote ? null : _pauses ?? new LeaderPauses(_context.Clock);
            if (_pauses is not null)
                await _pauses.PauseIfDueAsync(cancellationToken);
            if (_leadership is not { IsAlive: true } leadership)
                throw new FencedException($"Register {Name} must be acquired before it is written.");
            var version = Math.Max(leadership.Version + 1, atLeast);
            var began = _context.Clock.Timestamp;
            var (outcome, description) = await leadership.WriteAsync(version, writeId, payload);
            _pauses?.NoteWrite(began);
            _failedWriteBegan = outcome == WriteOutcome.Chosen ? null : began;
            return outcome switch
            {
                WriteOutcome.Chosen => version,
                WriteOutcome.Fenced => throw new FencedException(description),
                WriteOutcome.NotSent => throw new QuorumUnavailableException(description),
                _ => throw new OutcomeUnknownException(description),
            };
        }
        finally
        {
            _operationLock.Release();
        }
    }

    /// <summary>Acquires the register and has the chosen value accepted again under the new ballot, which updates lagging replicas.</summary>
    /// <remarks>A hole that this call finds first becomes a blank, and is filled by the next call (rule B4).</remarks>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The record that a quorum now holds, with the new ballot; <see langword="null"/> if no value was chosen.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    internal async ValueTask<RegisterRecord?> RepairAsync(CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            var won = await LeadAsync(mustAccept: true, acceptsLoss: false, cancellationToken);
            return Accepted(won, won.Leadership.Ballot);
        }
        finally
        {
            _operationLock.Release();
        }
    }

    /// <summary>Acquires the register. Has the value accepted again only if the promising replicas do not include a quorum that holds it.</summary>
    /// <returns>The record that a quorum now holds, with its accepted ballot and the new promise; <see langword="null"/> if no value was chosen.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    internal async ValueTask<RegisterRecord?> FenceAsync(CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            var won = await LeadAsync(mustAccept: false, acceptsLoss: false, cancellationToken);
            return Accepted(won, won.IsChosen && won.Adopted is { } adopted ? adopted.Accepted.Ballot : won.Leadership.Ballot);
        }
        finally
        {
            _operationLock.Release();
        }
    }

    /// <summary>Like <see cref="RepairAsync"/>, but also tries to update every replica beyond the quorum.</summary>
    /// <remarks>
    /// If a replica still lags, the value is written once more: a hole may be filled only after a write that started after it was seen (rule B4).
    /// </remarks>
    /// <returns>Whether all replicas now have the value.</returns>
    /// <exception cref="QuorumUnavailableException">Too few replicas responded.</exception>
    /// <exception cref="CorruptReplicasException">Too few replicas can be trusted.</exception>
    internal async ValueTask<bool> HealAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        if (await RepairAsync(cancellationToken) is not { } value || await FlushAsync(patience))
            return true;
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            if (_leadership is { IsAlive: true } leadership)
                await leadership.WriteAsync(value.Accepted.Version, value.WriteId, value.Payload);
        }
        finally
        {
            _operationLock.Release();
        }

        return await FlushAsync(patience);
    }

    /// <summary>Waits until every reachable replica has the latest value, or the timeout expires.</summary>
    /// <param name="timeout">The maximum time to wait.</param>
    /// <returns>Whether all replicas have the latest value.</returns>
    public async ValueTask<bool> FlushAsync(TimeSpan timeout)
    {
        if (_leadership is not { } leadership)
            return true;
        await leadership.FlushAsync(timeout);
        return leadership.Lagging == 0;
    }

    /// <summary>Ends the leadership. No further requests are sent.</summary>
    public ValueTask DisposeAsync()
    {
        Rest();
        return ValueTask.CompletedTask;
    }

    /// <summary>Ends the leadership, and leaves its ballot in <see cref="Ballots"/> if it may be used again.</summary>
    internal void Rest()
    {
        if (_leadership?.Retire() is { } resting)
            Ballots?.Add(Name, resting);
    }

    private async ValueTask<RegisterValue?> ReadAsync(bool maySettle, CancellationToken cancellationToken)
    {
        await _operationLock.TakeAsync(cancellationToken);
        try
        {
            var began = _context.Clock.Timestamp;
            LastRead = null;
            var read = await ReadOnceAsync();
            if (_context.Options.WriterWait is { } wait)
                read = await wait.RepeatAsync(read, ReadOnceAsync, _context, cancellationToken);
            var answers = read.Answers;
            HasHole = Array.Exists(answers, static answer => answer.IsUnreadable || answer.Kind is AnswerKind.Damaged or AnswerKind.Absent or AnswerKind.Blank);
            return read.Decision switch
            {
                ReadDecision.Chosen => Chosen(read, began),
                ReadDecision.Nothing => null,
                ReadDecision.Settle => (await LeadAsync(mustAccept: false, acceptsLoss: false, cancellationToken)).Adopted?.Value,
                ReadDecision.Unavailable => throw new QuorumUnavailableException(RegisterReads.Describe(_context, answers)),
                _ => throw new CorruptReplicasException(RegisterReads.Describe(_context, answers)),
            };
        }
        finally
        {
            _operationLock.Release();
        }

        Task<AgreedRead> ReadOnceAsync() => WithVotersAsync(() => AgreedRead.RunAsync(_context, _leadership, maySettle, cancellationToken));
    }

    private RegisterValue Chosen(AgreedRead read, long began)
    {
        read.QueueDamaged(_context);
        var chosen = read.RecordOf(_context.Regions.Quorum);
        LastRead = Uncontested?.Add(new RecentRead(_context.Clock, began, read.Requests, chosen.Value!) { Voters = _context.Regions });
        return chosen.Value!;
    }

    private static RegisterRecord? Accepted(AcquiredLeadership won, Ballot ballot) => won.Adopted is not { } adopted
        ? null
        : adopted with { Promised = won.Leadership.Ballot, Accepted = new AcceptedAt(ballot, adopted.Accepted.Version) };

    private Task<T> WithVotersAsync<T>(Func<Task<T>> operation) => _voters.RunAsync(voters =>
    {
        _context = voters == _context.Regions ? _context : _context with { Regions = voters };
        return operation();
    });

    private Task<AcquiredLeadership> LeadAsync(bool mustAccept, bool acceptsLoss, CancellationToken cancellationToken) =>
        WithVotersAsync(() => AcquireLeadershipAsync(mustAccept, acceptsLoss, cancellationToken));

    private async Task<AcquiredLeadership> AcquireLeadershipAsync(bool mustAccept, bool acceptsLoss, CancellationToken cancellationToken)
    {
        _leadership?.End();
        var acquisition = new Acquisition(_context, BeforePromises)
        {
            AcceptsLoss = acceptsLoss,
            KnownPromise = _leadership?.HigherPromise ?? Ballot.Zero,
            IsUncontested = Uncontested is not null,
            EarlierReads = LastRead?.Voters == _context.Regions ? LastRead.Result?.Answers : null,
            Ballots = mustAccept || acceptsLoss ? null : Ballots,
        };
        var readAt = LastRead?.BeganAt;
        (_leadership, Uncontested, LastRead) = (null, null, null);
        var start = _failedWriteBegan ?? _context.Clock.Timestamp;
        _failedWriteBegan = null;
        for (var attempt = 1; attempt <= _context.Options.MaximumAcquireAttempts; attempt++)
        {
            if (await acquisition.TryAsync(cancellationToken) is { } won && await Acquisition.SettleAsync(won, mustAccept))
            {
                (_leadership, AcquiredAsOf) = (won.Leadership, won.SentNothing ? readAt : null);
                return won;
            }

            // A lost race is retried. Stores that do not respond are not, once the timeout has passed: each further attempt would cost another replica timeout.
            if (acquisition.QuorumFailure is { } description && _context.Clock.HasTimedOutSince(start))
                throw new QuorumUnavailableException(description);

            // A caller that allows only one attempt chooses its own pause.
            if (_context.Options.MaximumAcquireAttempts > 1)
                await _context.BackOffAsync(attempt, cancellationToken);
        }

        if (acquisition.QuorumFailure is { } quorumFailure)
            throw new QuorumUnavailableException(quorumFailure);
        throw new QuorumUnavailableException(
            $"Register {Name} could not be acquired: other proposers won the race {_context.Options.MaximumAcquireAttempts} times.")
        { IsLostRace = true };
    }
}
