using System.Collections.Concurrent;
using Google.Protobuf;
using Microsoft.Extensions.Hosting;
using OrleansPim.Grains.Holds.Format;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Holds;

/// <summary>The register with what holds need outside the ledgers: the fingerprint of the sync token key, and the revocations made during a hold.</summary>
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

    /// <summary>How long after a change of the key phones are expected to present tokens of the former key.</summary>
    public static readonly TimeSpan KeyChangePeriod = TimeSpan.FromDays(30);

    public static readonly RegisterName Name = new(new BlobKey("trust/holds"));

    private const int MaximumRaces = 10;

    private static readonly TimeSpan FlushTimeout = TimeSpan.FromSeconds(2);

    // Reads and writes take turns, so an older result never replaces the copy of a newer one.
    private readonly SemaphoreSlim _turn = new(1, 1);

    // The request ids of revocations that are in their ledgers, until the next refresh removes them from the register.
    private readonly ConcurrentDictionary<string, bool> _applied = new();

    private readonly long _startedUnixMs = settings.Time.GetUtcNow().ToUnixTimeMilliseconds();

    private Copy? _copy;
    private bool? _wasFirstTokenUnproven;
    private long _unrecordedKey;
    private bool _isFailing;

    /// <summary>Returns the revocations that a subscriber's ledger may lack. Reads the register only if this process has no copy yet.</summary>
    public async ValueTask<IReadOnlyList<PendingRevocation>> FindRevocationsAsync(SubscriberId subscriber, CancellationToken cancellationToken)
    {
        if (_copy is null)
        {
            try
            {
                Interlocked.CompareExchange(ref _copy, new Copy(await ReadAsync(cancellationToken)), null);
            }
            catch (ReplicationException)
            {
                // The next refresh logs it, and the next call tries again.
            }
        }

        return _copy?.Revocations is { } all && all.Contains(subscriber.Value)
            ? [.. all[subscriber.Value].Where(revocation => !_applied.ContainsKey(revocation.RequestId))]
            : [];
    }

    /// <summary>Stores a revocation and the mark of its hold on a quorum, in place of an earlier one of the same device.</summary>
    /// <exception cref="UnavailableException">Too many revocations are pending.</exception>
    /// <exception cref="ReplicationException">It may or may not be stored; repeat the call.</exception>
    public Task AddRevocationAsync(SubscriberId subscriber, DeviceId device, Hold hold, CancellationToken cancellationToken)
    {
        var added = new PendingRevocation { Subscriber = subscriber.Value, Device = device.Value, RequestId = settings.Ids.NextId().ToString("N") };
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

    /// <summary>Notes the key of a gateway's request. The next refresh records it if it is new.</summary>
    public void NoteKey(long key)
    {
        if (key != 0 && key != _copy?.Record.TokenKey)
            Volatile.Write(ref _unrecordedKey, key);
    }

    /// <summary>Notes a token of a ledger's current epoch. The first one decides whether the first recorded key counts as a change.</summary>
    /// <remarks>
    /// Regions that were rolled back to a time before version 0.5.0 have no fingerprint, like those that were just upgraded. After an upgrade the phones'
    /// tokens are valid, and after a loss of the key none is. A ledger that is younger than this process has no such past.
    /// </remarks>
    public void NoteToken(SubscriberState state, bool isUnproven)
    {
        if (_wasFirstTokenUnproven is null && state.BornUnixMs < _startedUnixMs)
            _wasFirstTokenUnproven = isUnproven;
    }

    /// <summary>Whether a gateway's key has replaced another one within <see cref="KeyChangePeriod"/>, by a linearizable read.</summary>
    /// <exception cref="ReplicationException">The register cannot be read or written now.</exception>
    public async Task<bool> IsKeyNewAsync(long key, CancellationToken cancellationToken)
    {
        var record = await ReadAsync(cancellationToken);
        if (record.TokenKey != key)
            record = await ChangeAsync(current => SetKey(current, key), acceptsLoss: false, cancellationToken);
        return record.TokenKeyChangedUnixMs > (settings.Time.GetUtcNow() - KeyChangePeriod).ToUnixTimeMilliseconds();
    }

    /// <summary>Renews the copy, records a new key, and removes the applied revocations.</summary>
    /// <exception cref="ReplicationException">The register cannot be read or written now.</exception>
    public async Task RefreshAsync(CancellationToken cancellationToken)
    {
        var (key, applied) = (Interlocked.Exchange(ref _unrecordedKey, 0), _applied.Keys.ToHashSet());
        await ChangeAsync(Tidy, acceptsLoss: false, cancellationToken);
        foreach (var id in applied)
            _applied.TryRemove(id, out _);

        void Tidy(HoldRecord record)
        {
            SetKey(record, key);
            Remove(record, revocation => applied.Contains(revocation.RequestId));
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        base.Dispose();
        _turn.Dispose();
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
                _isFailing = false;
            }
            catch (OutOfMemoryException)
            {
                // A failed background service ends the host, and logging could fail as well.
            }
            catch (Exception exception) when (!stoppingToken.IsCancellationRequested)
            {
                if (!_isFailing)
                    SubscriberLog.HoldRegisterFailed(settings.Logger, exception.Message);
                _isFailing = true;
            }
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

    private void SetKey(HoldRecord record, long key)
    {
        var isChange = record.TokenKey != 0 || _wasFirstTokenUnproven is true;
        if (key != 0 && key != record.TokenKey)
            (record.TokenKey, record.TokenKeyChangedUnixMs) = (key, isChange ? settings.Time.GetUtcNow().ToUnixTimeMilliseconds() : 0);
    }

    private async Task<HoldRecord> ReadAsync(CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(Name);
        return Parse(await register.ReadAsync(cancellationToken));
    }

    // The change may run again on its own result. Only an operator's request accepts the loss of an undecided register (rule V2e).
    private async Task<HoldRecord> ChangeAsync(Action<HoldRecord> change, bool acceptsLoss, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            if (!acceptsLoss)
            {
                var current = (_copy = new Copy(await ReadAsync(cancellationToken))).Record;
                var wanted = current.Clone();
                change(wanted);
                if (wanted.Equals(current))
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
        for (var race = 1; ; race++)
        {
            var record = Parse(await (acceptsLoss ? register.AcquireAfterLossAsync(cancellationToken) : register.AcquireAsync(cancellationToken)));
            change(record);
            try
            {
                await register.WriteAsync(record.ToByteArray(), settings.Ids.NextId(), cancellationToken);
                await register.FlushAsync(FlushTimeout);
                return record;
            }
            catch (ReplicationException exception) when (exception is FencedException or OutcomeUnknownException && race < MaximumRaces)
            {
                // Another silo may have been faster, so the change is applied to its value.
            }
        }
    }

    private sealed record Copy(HoldRecord Record)
    {
        public ILookup<string, PendingRevocation> Revocations { get; } = Record.Revocations.ToLookup(revocation => revocation.Subscriber);
    }
}
