using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Hosting;
using OrleansPim.Grains.Holds.Format;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Holds;

/// <summary>The register with what holds need outside the ledgers: their marks, the <see cref="TokenEvidence"/>, and the revocations made meanwhile.</summary>
/// <remarks>
/// Each silo keeps a copy and refreshes it in the background, so commits and polls make no request for it. If the register cannot be read, the silo logs
/// that and keeps its last copy: one register must not stop all subscribers. Thread-safe.
/// </remarks>
internal sealed class HoldRegister(LedgerSettings settings) : BackgroundService
{
    /// <summary>The most pending revocations. With the longest ids they fill less than half of a register.</summary>
    public const int MaximumRevocations = 2_000;

    /// <summary>How long another silo may miss a revocation: as long as it may miss a commit.</summary>
    public static readonly TimeSpan RefreshInterval = TimeSpan.FromSeconds(5);

    public static readonly RegisterName Name = new(new BlobKey("trust/holds"));

    private static readonly UpdateLoop Loop = new(attempts: 10);
    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    // Reads and writes take turns, so an older result never replaces the copy of a newer one.
    private readonly AsyncLock _turn = new();

    // New holds wait for each other, so that one write stores all that have arrived meanwhile.
    private readonly AsyncLock _saving = new();

    // The request ids of revocations that are in their ledgers, until the next refresh removes them from the register.
    private readonly ConcurrentDictionary<string, bool> _applied = new();

    private readonly TokenEvidence _tokens = new(settings.Time);

    private readonly HoldEvidenceChanges _holds = new();
    private Copy? _copy;

    // When the last attempt of ReadAgainAsync began.
    private long _readAt = long.MinValue;
    private volatile bool _isFailing;

    /// <summary>Whether a token with a wrong signature may be from a device that has lost items. Without a copy of the register, it may.</summary>
    public bool MayHideLoss => _copy is not { } copy || _tokens.HasClaim(copy.Record);

    /// <summary>Returns the revocations that a subscriber's ledger may lack.</summary>
    /// <remarks>Reads the register only if this process has no copy yet. Once a refresh has failed, only the refreshes try again.</remarks>
    public async ValueTask<IReadOnlyList<PendingRevocation>> FindRevocationsAsync(SubscriberId subscriber, CancellationToken cancellationToken)
    {
        await EnsureCopyAsync(cancellationToken);
        return _copy?.Revocations is { } all && all.Contains(subscriber.Value)
            ? [.. all[subscriber.Value].Where(revocation => !_applied.ContainsKey(revocation.RequestId))]
            : [];
    }

    /// <summary>The subscribers that have a stored hold, as of the last copy.</summary>
    public IEnumerable<string> HeldSubscribers => _copy?.Holds.Keys ?? Enumerable.Empty<string>();

    /// <summary>Reads which subscribers have a stored hold, for a process that keeps no copy.</summary>
    /// <exception cref="ReplicationException">The register cannot be read now.</exception>
    public static async Task<IReadOnlySet<string>> ReadHeldAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        var record = await ReadAsync(settings, cancellationToken);
        return record.Holds.Select(hold => hold.Subscriber).ToHashSet(StringComparer.Ordinal);
    }

    /// <summary>Counts the stored holds that this silo has not seen end. They include those that no silo has loaded since a restart.</summary>
    public int CountHolds()
    {
        var ended = _holds.Read().Where(change => change.HasEnded).Select(change => change.Hold.Subscriber);
        return HeldSubscribers.Except(ended).Count();
    }

    /// <summary>Returns a subscriber's stored hold; <see langword="null"/> if there is none.</summary>
    /// <param name="subscriber">The subscriber.</param>
    /// <param name="notBefore">A timestamp. The register is read once after it, because the subscriber's former silo may have died then.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async ValueTask<HoldEvidence?> FindHoldAsync(SubscriberId subscriber, long notBefore, CancellationToken cancellationToken)
    {
        await RenewCopyAsync(notBefore, cancellationToken);
        await EnsureCopyAsync(cancellationToken);
        return _copy?.Holds.GetValueOrDefault(subscriber.Value);
    }

    /// <summary>Reads the register, unless a read has begun since a timestamp, or the refreshes fail.</summary>
    public async ValueTask RenewCopyAsync(long notBefore, CancellationToken cancellationToken)
    {
        if (Volatile.Read(ref _readAt) < notBefore && !_isFailing)
            await ReadAgainAsync(notBefore, cancellationToken);
    }

    /// <summary>Stores a hold, together with those of concurrent calls. If that fails, the refreshes try again.</summary>
    public async Task AddHoldAsync(HoldEvidence hold)
    {
        if (_copy?.Holds is { Count: >= HoldEvidenceChanges.MaximumHolds } stored && !stored.ContainsKey(hold.Subscriber))
            return;
        _holds.Add(hold);
        if (_isFailing)
            return;
        await _saving.TakeAsync(CancellationToken.None);
        try
        {
            if (_holds.IsAny && !_isFailing)
                await RefreshAsync(CancellationToken.None);
        }
        finally
        {
            _saving.Release();
        }
    }

    /// <summary>Stores holds that no activation has placed. Each subscriber's next request checks the ledger against its mark.</summary>
    /// <returns>Whether the register had room for all.</returns>
    /// <exception cref="ReplicationException">They may or may not be stored; repeat the call.</exception>
    public async Task<bool> StoreHoldsAsync(IReadOnlyList<HoldEvidence> holds, CancellationToken cancellationToken)
    {
        var changes = holds.Select(hold => new HoldEvidenceChanges.Change(hold, HasEnded: false)).ToList();
        var stored = await ChangeAsync(record => HoldEvidenceChanges.Apply(record, changes), acceptsLoss: false, cancellationToken);
        return stored.Holds.Select(hold => hold.Subscriber).ToHashSet().IsSupersetOf(holds.Select(hold => hold.Subscriber));
    }

    /// <summary>Notes that a ledger has passed the mark of its stored hold. The next refresh removes the hold.</summary>
    public void NoteEnded(HoldEvidence hold) => _holds.End(hold);

    /// <summary>Stores a revocation and the mark of its hold on a quorum, in place of an earlier one of the same device.</summary>
    /// <remarks>Without a device, the whole account is to be secured.</remarks>
    /// <exception cref="UnavailableException">Too many revocations are pending.</exception>
    /// <exception cref="ReplicationException">It may or may not be stored; repeat the call.</exception>
    public Task AddRevocationAsync(SubscriberId subscriber, DeviceId? device, Hold hold, CancellationToken cancellationToken)
    {
        var added = new PendingRevocation { Subscriber = subscriber.Value, RequestId = settings.Ids.NextId().ToString("N") };
        if (device is { } revoked)
            added.Device = revoked.Value;
        else
            added.SecuredUnixMs = settings.Time.GetUtcNow().ToUnixTimeMilliseconds();
        if (hold.Epoch is { } epoch)
            (added.MarkEpoch, added.MarkSequence) = (FormerEpochs.ToBytes(epoch), hold.Witnessed);
        return ChangeAsync(Add, acceptsLoss: true, cancellationToken);

        void Add(HoldRecord record)
        {
            Remove(record, other => other.Subscriber == added.Subscriber && other.Device == added.Device);
            if (record.Revocations.Count >= MaximumRevocations)
                throw new UnavailableException($"{MaximumRevocations} revocations are waiting for holds to end. Lift some of those holds first.");
            record.Revocations.Add(added);
        }
    }

    /// <summary>Notes that a revocation is committed in its ledger.</summary>
    public void NoteApplied(PendingRevocation revocation) => _applied[revocation.RequestId] = true;

    /// <summary>Notes the key and the token of a gateway's request. The next refresh records a new key.</summary>
    public void NoteRequest(SubscriberState state, SyncRequest request) => _tokens.Note(state, request, _copy?.Record.TokenKey ?? 0);

    /// <summary>Returns whether a token with a wrong signature may place a hold: the key is new by a linearizable read, or the caller vouches.</summary>
    /// <param name="key">The fingerprint of the gateway's key; 0 if the caller vouches for the token. The hold then does not depend on the register.</param>
    /// <param name="isOfCurrentEpoch">Whether the token claims later entries of the current epoch. That is stored before this method returns.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The register cannot be read or written now.</exception>
    public async Task<bool> JudgeClaimAsync(long key, bool isOfCurrentEpoch, CancellationToken cancellationToken)
    {
        if (isOfCurrentEpoch)
            _tokens.NoteClaim();
        try
        {
            var record = await ReadAsync(cancellationToken);
            if (Changes(record, Note))
                record = await ChangeAsync(Note, acceptsLoss: false, cancellationToken);
            return key == 0 || _tokens.IsKeyNew(record);
        }
        catch (ReplicationException) when (key == 0)
        {
            return true;
        }

        // The claim is stored even if a hold follows, since that protects only one subscriber. A token of another epoch does not decide the first key.
        void Note(HoldRecord current)
        {
            if (isOfCurrentEpoch || current.TokenKey != 0)
                _tokens.SetKey(current, key);
            _tokens.SetClaim(current);
        }
    }

    /// <summary>Stores the claim of a share recipient's token, which says nothing about the key and never places a hold.</summary>
    /// <exception cref="ReplicationException">The register cannot be read or written now.</exception>
    public async Task RecordClaimAsync(CancellationToken cancellationToken)
    {
        _tokens.NoteClaim();
        if (_copy is not { } copy || Changes(copy.Record, _tokens.SetClaim))
            await ChangeAsync(_tokens.SetClaim, acceptsLoss: false, cancellationToken);
    }

    /// <summary>Renews the copy, records new keys, claims and holds, and removes what has ended. Logs the first of a series of failures.</summary>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var (key, applied) = (_tokens.TakeUnrecordedKey(), _applied.Keys.ToHashSet());
        var holds = _holds.Read();
        try
        {
            await ChangeAsync(Tidy, acceptsLoss: false, cancellationToken);
            _isFailing = false;
        }
        catch (Exception exception) when (exception is not OutOfMemoryException && !cancellationToken.IsCancellationRequested)
        {
            if (!_isFailing)
                SubscriberLog.HoldRegisterFailed(settings.Logger, exception.Message);
            _isFailing = true;
            return;
        }

        foreach (var id in applied)
            _applied.TryRemove(id, out _);
        _holds.Forget(holds);

        void Tidy(HoldRecord record)
        {
            _tokens.SetKey(record, key);
            _tokens.SetClaim(record);
            Remove(record, revocation => applied.Contains(revocation.RequestId));
            HoldEvidenceChanges.Apply(record, holds);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        using var timer = new PeriodicTimer(RefreshInterval, settings.Time);
        while (await timer.WaitForNextTickAsync(stoppingToken))
        {
            try
            {
                await RefreshAsync(stoppingToken);
            }
            catch (OutOfMemoryException)
            {
                // A failed background service ends the host, and logging could fail as well.
            }
        }
    }

    private async ValueTask EnsureCopyAsync(CancellationToken cancellationToken)
    {
        if (_copy is null && !_isFailing)
        {
            try
            {
                Interlocked.CompareExchange(ref _copy, new Copy(await ReadAsync(cancellationToken)), null);
            }
            catch (ReplicationException)
            {
                // The next refresh logs it.
            }
        }
    }

    // Concurrent callers share one read. After a failure the last copy stays in use, and the next refresh logs the cause.
    private async Task ReadAgainAsync(long notBefore, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        var began = settings.Time.GetTimestamp();
        try
        {
            if (Volatile.Read(ref _readAt) >= notBefore)
                return;
            _copy = new Copy(await ReadAsync(cancellationToken));
            Volatile.Write(ref _readAt, began);
        }
        catch (ReplicationException)
        {
            Volatile.Write(ref _readAt, began);
        }
        finally
        {
            _turn.Release();
        }
    }

    private static void Remove(HoldRecord record, Func<PendingRevocation, bool> matches)
    {
        foreach (var revocation in record.Revocations.Where(matches).ToList())
            record.Revocations.Remove(revocation);
    }

    private static HoldRecord Parse(RegisterValue? value)
    {
        try
        {
            return value is null ? new HoldRecord() : HoldRecord.Parser.ParseFrom(value.Payload.Span);
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException($"{Name} cannot be parsed.", exception);
        }
    }

    private static bool Changes(HoldRecord record, Action<HoldRecord> change)
    {
        var changed = record.Clone();
        change(changed);
        return !changed.Equals(record);
    }

    private Task<HoldRecord> ReadAsync(CancellationToken cancellationToken) => ReadAsync(settings, cancellationToken);

    private static async Task<HoldRecord> ReadAsync(LedgerSettings settings, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(Name);
        return Parse(await register.ReadAsync(cancellationToken));
    }

    // The change may run again on its own result. Only an operator's request accepts the loss of an undecided register (rule V2e).
    private async Task<HoldRecord> ChangeAsync(Action<HoldRecord> change, bool acceptsLoss, CancellationToken cancellationToken)
    {
        await _turn.TakeAsync(cancellationToken);
        try
        {
            if (!acceptsLoss)
            {
                var current = (_copy = new Copy(await ReadAsync(cancellationToken))).Record;
                if (!Changes(current, change))
                    return current;
            }

            return (_copy = new Copy(await WriteAsync(change, acceptsLoss, cancellationToken))).Record;
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<HoldRecord> WriteAsync(Action<HoldRecord> change, bool acceptsLoss, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(Name);
        var stored = await new RegisterUpdate(register, settings.Ids, Loop) { AcceptsLoss = _ => acceptsLoss }.ChangeAsync(Apply, cancellationToken);
        await register.FlushAsync(FlushTimeout);
        return stored;

        (byte[]?, HoldRecord) Apply(CurrentValue current)
        {
            var record = Parse(current.Value);
            if (current.IsAfterLoss)
                AddLastCopy(record);
            change(record);
            return (record.ToByteArray(), record);
        }
    }

    // What remains of an undecided register may be old, so this silo's last copy is added. A revocation that was applied meanwhile has no further effect (L4).
    private void AddLastCopy(HoldRecord record)
    {
        var known = _copy?.Record ?? new HoldRecord();
        record.Revocations.AddRange(known.Revocations.Except(record.Revocations).Take(MaximumRevocations - record.Revocations.Count).ToList());
        record.UnprovenClaimUnixMs = Math.Max(record.UnprovenClaimUnixMs, known.UnprovenClaimUnixMs);
        HoldEvidenceChanges.Apply(record, [.. known.Holds.Select(hold => new HoldEvidenceChanges.Change(hold, HasEnded: false))]);
    }

    private sealed record Copy(HoldRecord Record)
    {
        public ILookup<string, PendingRevocation> Revocations { get; } = Record.Revocations.ToLookup(revocation => revocation.Subscriber);

        public Dictionary<string, HoldEvidence> Holds { get; } = Record.Holds.DistinctBy(hold => hold.Subscriber).ToDictionary(hold => hold.Subscriber);
    }
}
