using OrleansPim.Grains.Holds.Format;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Holds;

/// <summary>What a silo has seen of the sync token key, and what that means for tokens with a wrong signature. <see cref="HoldRegister"/> stores it.</summary>
/// <remarks>
/// A recorded change of the key lets such tokens place holds. But the change may be unknown, because the regions and the key were rolled back together. The
/// only sign is then a <i>claim</i>: a token that names entries which its ledger lacks. Any device can make one up, so it places no hold. It only stops the
/// service from refusing other such tokens, since a refused device deletes the items that the server lacks. Thread-safe.
/// </remarks>
internal sealed class TokenEvidence(TimeProvider time)
{
    /// <summary>How long after a change of the key phones are expected to present tokens of the former key.</summary>
    public static readonly TimeSpan KeyChangePeriod = TimeSpan.FromDays(30);

    /// <summary>How long after a claim no token is refused for its signature. It is longer, because it costs other subscribers nothing.</summary>
    public static readonly TimeSpan ClaimPeriod = TimeSpan.FromDays(365);

    /// <summary>A claim is stored only if the stored one is this much older, so that a looping device causes no writes.</summary>
    private static readonly TimeSpan ClaimPrecision = TimeSpan.FromDays(1);

    private readonly long _startedUnixMs = time.GetUtcNow().ToUnixTimeMilliseconds();

    private bool? _wasFirstTokenUnproven;
    private long _unrecordedKey;
    private long _claimUnixMs;

    /// <summary>Notes the key and the token of a gateway's request.</summary>
    /// <remarks>
    /// Regions that were rolled back to a time before version 0.5.0 have no fingerprint, like those that were just upgraded. After an upgrade the phones'
    /// tokens are valid, and after a loss of the key none is. So the first token of a current epoch decides whether the first key counts as a change, and
    /// that key is not recorded earlier. A ledger that is younger than this process has no such past.
    /// </remarks>
    /// <param name="state">The subscriber's state.</param>
    /// <param name="request">The request.</param>
    /// <param name="recordedKey">The fingerprint in the register; 0 if there is none, or if it is unknown.</param>
    public void Note(SubscriberState state, SyncRequest request, long recordedKey)
    {
        if (request.TokenKey == 0)
            return;
        var isUndecided = _wasFirstTokenUnproven is null && state.BornUnixMs < _startedUnixMs;
        if (isUndecided && request.Epoch == state.Epoch)
            _wasFirstTokenUnproven = request.IsUnproven;
        else if (isUndecided && recordedKey == 0)
            return;
        if (request.TokenKey != recordedKey)
            Volatile.Write(ref _unrecordedKey, request.TokenKey);
    }

    /// <summary>Returns the newest key that was noted and is not recorded, once; otherwise 0.</summary>
    public long TakeUnrecordedKey() => Interlocked.Exchange(ref _unrecordedKey, 0);

    /// <summary>Puts a key into a record, unless it is 0 or already there.</summary>
    public void SetKey(HoldRecord record, long key)
    {
        var isChange = record.TokenKey != 0 || _wasFirstTokenUnproven is true;
        if (key != 0 && key != record.TokenKey)
            (record.TokenKey, record.TokenKeyChangedUnixMs) = (key, isChange ? time.GetUtcNow().ToUnixTimeMilliseconds() : 0);
    }

    /// <summary>Notes that a token claims entries which its ledger lacks. This silo acts on the claim even if it cannot be stored.</summary>
    public void NoteClaim() => Volatile.Write(ref _claimUnixMs, time.GetUtcNow().ToUnixTimeMilliseconds());

    /// <summary>Puts the newest noted claim into a record.</summary>
    public void SetClaim(HoldRecord record)
    {
        if (Volatile.Read(ref _claimUnixMs) is > 0 and var claim && claim - record.UnprovenClaimUnixMs >= ClaimPrecision.TotalMilliseconds)
            record.UnprovenClaimUnixMs = claim;
    }

    /// <summary>Whether the key has replaced another one within <see cref="KeyChangePeriod"/>.</summary>
    public bool IsKeyNew(HoldRecord record) => IsWithin(record.TokenKeyChangedUnixMs, KeyChangePeriod);

    /// <summary>Whether there was a claim within <see cref="ClaimPeriod"/>.</summary>
    public bool HasClaim(HoldRecord record) => IsWithin(Math.Max(record.UnprovenClaimUnixMs, Volatile.Read(ref _claimUnixMs)), ClaimPeriod);

    private bool IsWithin(long unixMs, TimeSpan period) => unixMs != 0 && unixMs > (time.GetUtcNow() - period).ToUnixTimeMilliseconds();
}
