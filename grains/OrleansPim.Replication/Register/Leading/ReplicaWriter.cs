using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register.Acquiring;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register.Leading;

/// <summary>Gets a value of one leadership to one replica, by what it knows of it: its <see cref="ReplicaView"/>.</summary>
/// <remarks>Used by one lane at a time.</remarks>
internal sealed class ReplicaWriter(Leadership leadership, RegisterContext context, int index, Task<ReplicaAnswer> firstAnswer)
{
    /// <summary>How many lost races one delivery takes before it counts as a failure.</summary>
    private const int MaximumRaces = 4;

    private readonly StoreIncarnation _incarnation = context.Regions.Regions[index].Standing.Incarnation;

    // An answer that was there before the leadership began was observed before its first write.
    private readonly bool _wasAnsweredBefore = firstAnswer.IsCompleted;
    private Task<ReplicaAnswer>? _firstAnswer = firstAnswer;
    private ReplicaView _view;

    /// <summary>Why the last delivery failed, for people.</summary>
    public string Failure { get; private set; } = "has not responded";

    /// <summary>Whether the replica holds no usable record.</summary>
    public bool IsHole => _view.Content == ReplicaContent.Hole;

    /// <summary>
    /// Whether the hole may be filled: only after its observation was followed by an accept on a quorum of other replicas, so
    /// that no quorum with this replica in it can miss what was chosen (rule B4). Always under the token that was observed: a
    /// must-not-exist write makes a blank and nothing more, for it may land late, after the record was lost a second time.
    /// </summary>
    public bool MayFill => leadership.ChosenIndex > _view.HoleObservedAt;

    /// <summary>Whether the store still has the incarnation in which its promise was counted.</summary>
    public bool IsSameIncarnation => Region.Standing.Incarnation == _incarnation;

    private Region Region => context.Regions.Regions[index];

    /// <summary>Whether the hole was reported for this target already.</summary>
    public bool HasReportedHole(LaneTarget target) => ReferenceEquals(_view.ReportedHole, target);

    /// <summary>Gets the target to the replica, or says why not.</summary>
    /// <exception cref="OperationCanceledException">The leadership ended.</exception>
    public async ValueTask<LaneStep> DeliverAsync(LaneTarget target)
    {
        for (var race = 0; race < MaximumRaces; race++)
        {
            var standing = Region.Standing;
            if (!standing.HasVote || standing.Incarnation != _incarnation)
                return Fail(standing.HasVote ? "was rebuilt in the meantime" : $"has no vote: {standing.Reason}");
            if (!_view.IsKnown && await LookAsync(target) is { } seen)
                return seen;
            if (IsHole && _view.Token is null)
            {
                if (await PlaceBlankAsync() is { } failed)
                    return failed;
                continue;
            }

            if (IsHole && !MayFill)
            {
                _view = _view with { ReportedHole = target };
                return LaneStep.Hole;
            }

            if (await SendAsync(target, standing) is { } sent)
                return sent;
        }

        return Fail($"changed {MaximumRaces} times during the write");
    }

    private async ValueTask<LaneStep?> LookAsync(LaneTarget target)
    {
        var isFirst = _firstAnswer is not null;
        var answer = await TakeFirstAnswerAsync();
        isFirst &= answer is not null;
        answer ??= await ReplicaReader.ReadAsync(
            Region, context.Name, context.Regions.ConfigurationId, context.Clock, leadership.Ended);
        switch (answer.Kind)
        {
            case AnswerKind.Record:
                return Examine(answer.Record!, answer.Version!.Value, target);
            case AnswerKind.Blank or AnswerKind.Undecided when answer.Record!.Promised > leadership.Ballot:
                Failure = $"has promised round {answer.Record.Promised.Round}";
                return LaneStep.Fenced;
            // Only as the answer to the promise itself, whose token tells that nothing happened since. Found later, the blank may lie
            // in the place of a record that was lost, and with it a promise to somebody else: then it is a hole (rule B4).
            case AnswerKind.Blank or AnswerKind.Undecided when isFirst && leadership.IsMaking && answer.Record!.Promised == leadership.Ballot:
                _view = _view.OfBlank(answer.Version);
                return null;
            case AnswerKind.Blank or AnswerKind.Undecided or AnswerKind.Absent or AnswerKind.Damaged:
                ObserveHole(answer, isFirst && _wasAnsweredBefore ? 0 : leadership.StartedIndex);
                return null;
            default:
                return Fail(answer.Failure);
        }
    }

    private async ValueTask<ReplicaAnswer?> TakeFirstAnswerAsync()
    {
        if (_firstAnswer is not { } first)
            return null;
        _firstAnswer = null;
        var answer = await first.WaitAsync(leadership.Ended);
        return answer.Kind == AnswerKind.Changed ? null : answer;
    }

    /// <summary>Rule B2: a replica that is not as expected is a question.</summary>
    /// <returns>The answer; <see langword="null"/> if the target may be sent under the version just read.</returns>
    private LaneStep? Examine(RegisterRecord record, BlobVersion version, LaneTarget target)
    {
        if (record.Promised < _view.Promised || record.Accepted < _view.Accepted)
        {
            var what = $"{record.Accepted} after {_view.Accepted}";
            Region.Figures.Violations.Add(IntegrityViolation.Rollback);
            RegisterLog.WentBack(context.Logger, Region.Name, context.Name, what);
            Region.QuarantineForGoingBack(_incarnation, $"It was rolled back, as detected at register {context.Name}.");
            return Fail("was rolled back");
        }

        _view = _view with { Promised = record.Promised, Accepted = record.Accepted };
        var hasTarget = target.IsIn(record);
        if (record.Promised > leadership.Ballot)
        {
            Failure = $"has promised round {record.Promised.Round}";
            return hasTarget ? LaneStep.AcceptedThenFenced : LaneStep.Fenced;
        }

        _view = _view.OfRecord(version, record.Promised, record.Accepted);
        return hasTarget ? LaneStep.Accepted : null;
    }

    private void ObserveHole(ReplicaAnswer answer, int observedAt)
    {
        // A laggard's absence is no news; one where a record was seen before, or damage, is.
        if (answer.Kind == AnswerKind.Damaged || !_view.Promised.IsZero)
            RegisterLog.Hole(context.Logger, Region.Name, context.Name, answer.Failure);
        Failure = answer.Failure;
        _view = _view.OfHole(answer.Version, observedAt);
    }

    private async ValueTask<LaneStep?> PlaceBlankAsync()
    {
        var blank = await new Promises(context, leadership.Ballot).AskAsync(index, ReplicaAnswer.Absent, leadership.Ended);
        _view = blank.Kind == AnswerKind.Blank ? _view.OfHole(blank.Version, leadership.StartedIndex) : _view with { IsKnown = false };
        return blank.Kind is AnswerKind.Blank or AnswerKind.Changed ? null : Fail(blank.Failure);
    }

    private async ValueTask<LaneStep?> SendAsync(LaneTarget target, RegionStanding standing)
    {
        if (!leadership.Send(index, target))
        {
            // Judged as lost, it ends the leadership in a moment; that is no fault of the lane.
            leadership.Ended.ThrowIfCancellationRequested();
            return Fail("was skipped because the write was abandoned");
        }

        using var deadline = context.Clock.StartDeadline(CancellationToken.None);
        try
        {
            var written = await TryWriteAsync(target, deadline.Token);
            if (written is not { } version)
                return LoseRace(target);
            if ((IsHole || _view.Content == ReplicaContent.Blank) && !await ReplicaReader.HasMarkerAsync(Region, standing, deadline.Token))
            {
                // Rule V2c: what was made where nothing was may lie in a store that was wiped before.
                Region.Quarantine(_incarnation, "Its marker is missing or belongs to another incarnation.");
                return BeUnsure(target, "lost its marker");
            }

            // A store that was taken out meanwhile may have been put back in time before it wrote.
            if (!standing.IsSameVote(Region.Standing))
                return BeUnsure(target, "lost its vote during the request");
            if (IsHole)
                RegisterLog.Filled(context.Logger, Region.Name, context.Name);
            _view = _view.OfRecord(version, leadership.Ballot, target.Accepted);
            return LaneStep.Accepted;
        }
        catch (RegionUnavailableException exception)
        {
            return BeUnsure(target, $"{exception.Reason}: {exception.Message}");
        }
        catch (OperationCanceledException)
        {
            return BeUnsure(target, "did not respond within the replica timeout");
        }
    }

    private async ValueTask<BlobVersion?> TryWriteAsync(LaneTarget target, CancellationToken cancellationToken)
    {
        var record = new RegisterRecord(
            context.Name, context.Regions.ConfigurationId, _incarnation, leadership.Ballot, target.Accepted, target.WriteId, target.Payload);
        var sealer = Region.Seals.Sealer;
        var buffer = RecordBuffers.Take(RegisterRecordCodec.Measure(record, sealer));
        var length = RegisterRecordCodec.Write(record, buffer, sealer, sealer is null ? default : target.Digest);
        var version = await Region.Store.TryWriteAsync(context.Name.Key, buffer.AsMemory(0, length), _view.Token, cancellationToken);

        // Returned only after an answer: a store that failed or was given up may still read the buffer.
        RecordBuffers.Return(buffer);
        return version;
    }

    private LaneStep? LoseRace(LaneTarget target)
    {
        _view = _view with { IsKnown = false };
        if (_view.UnsureIndex != target.Index)
            leadership.Withdraw(index, target);
        return null;
    }

    private LaneStep BeUnsure(LaneTarget target, string failure)
    {
        _view = _view with { IsKnown = false, UnsureIndex = target.Index };
        return Fail(failure);
    }

    private LaneStep Fail(string failure)
    {
        Failure = failure;
        return LaneStep.Unavailable;
    }
}
