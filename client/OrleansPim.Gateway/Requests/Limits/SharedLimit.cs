using OrleansPim.Outbound.Limits;
using OrleansPim.Outbound.Network;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>Limits a gateway resource by a total, and by a share for each holder (subscriber or IP address). Callers reserve before they allocate.</summary>
/// <remarks>
/// Thread-safe. A share shrinks in proportion to what other holders use, so a few greedy holders cannot take the total. A holder's only reservation may
/// exceed the share, and one that is alone in the gateway may exceed the total, so no valid request is refused forever. A subscriber's photo requests are a
/// separate holder, and all photo requests together leave a quarter of the total to contacts and calendars.
/// </remarks>
/// <param name="name">The name in refusals and metrics.</param>
/// <param name="total">The amount for all holders together.</param>
/// <param name="share">The amount for one holder while no other holder uses any.</param>
internal sealed class SharedLimit(string name, long total, long share)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<LimitHolder, long> _held = [];
    private long _used;
    private long _usedByPhotos;

    public string Name => name;

    public long Total => total;

    public long Share => share;

    public OutcomeCounter<Exceeded> Refusals { get; } = new();

    /// <summary>The sum of all reservations.</summary>
    public long Used => Volatile.Read(ref _used);

    /// <summary>Reserves an amount until the result is disposed.</summary>
    /// <exception cref="HttpRefusal">429 beyond the holder's share, 503 beyond the total.</exception>
    public Reservation Reserve(LimitHolder holder, long amount)
    {
        var reservation = new Reservation(this, holder);
        reservation.GrowTo(amount);
        return reservation;
    }

    /// <summary>Reserves an amount for a caller that has an alternative, so a failure does not count as a refusal.</summary>
    public Reservation? TryReserve(LimitHolder holder, long amount)
    {
        var reservation = new Reservation(this, holder);
        return reservation.TryGrowTo(amount) ? reservation : null;
    }

    /// <summary>Whether a holder has a reservation.</summary>
    public bool IsUsedBy(LimitHolder holder)
    {
        lock (_lock)
            return _held.ContainsKey(holder);
    }

    private Exceeded? Grow(LimitHolder holder, ref long present, long wanted, bool isForced = false)
    {
        lock (_lock)
        {
            var more = wanted - present;
            if (more <= 0)
                return null;
            var held = _held.GetValueOrDefault(holder);
            if (!isForced && held > present && held + more > Math.Ceiling((double)share * (total - (_used - held)) / total))
                return Exceeded.Share;
            if (!isForced && _used > present && _used + more > total)
                return Exceeded.Total;
            if (!isForced && holder.IsForPhotos && _usedByPhotos > present && _usedByPhotos + more > total - (total / 4))
                return Exceeded.Total;
            _usedByPhotos += holder.IsForPhotos ? more : 0;
            (_held[holder], _used, present) = (held + more, _used + more, wanted);
            return null;
        }
    }

    private void Release(LimitHolder holder, ref long present, long kept)
    {
        lock (_lock)
        {
            var less = present - kept;
            if (less <= 0)
                return;
            if (_held.Remove(holder, out var held) && held > less)
                _held[holder] = held - less;
            _usedByPhotos -= holder.IsForPhotos ? less : 0;
            (_used, present) = (_used - less, kept);
        }
    }

    private HttpRefusal Refuse(Exceeded exceeded)
    {
        Refusals.Add(exceeded);
        var (status, cause) = exceeded == Exceeded.Share
            ? (StatusCodes.Status429TooManyRequests, "Other requests of this account or IP address use its share of")
            : (StatusCodes.Status503ServiceUnavailable, "The gateway has reached");
        return new HttpRefusal(status, $"{cause} the limit {name}. Your data is safe. Please try again later.") { Limit = name };
    }

    /// <summary>An amount that one holder has reserved. Disposing releases it, and may be repeated.</summary>
    internal sealed class Reservation(SharedLimit limit, LimitHolder holder) : IDisposable
    {
        private long _amount;

        public SharedLimit Limit => limit;

        /// <summary>Raises the reservation to an amount, unless it is that large already.</summary>
        /// <exception cref="HttpRefusal">429 beyond the holder's share, 503 beyond the total. The reservation keeps its size.</exception>
        public void GrowTo(long amount)
        {
            if (limit.Grow(holder, ref _amount, amount) is { } exceeded)
                throw limit.Refuse(exceeded);
        }

        /// <summary>Like <see cref="GrowTo"/>, but a failure does not count as a refusal.</summary>
        public bool TryGrowTo(long amount) => limit.Grow(holder, ref _amount, amount) is null;

        /// <summary>Raises the reservation regardless of the limit, for work that cannot stop halfway. Later reservations find less room.</summary>
        public void ForceTo(long amount) => limit.Grow(holder, ref _amount, amount, isForced: true);

        /// <summary>Lowers the reservation to an amount, unless it is that small already.</summary>
        public void ShrinkTo(long amount) => limit.Release(holder, ref _amount, amount);

        public void Dispose() => ShrinkTo(0);
    }
}

/// <summary>The owner of a share: a subscriber, a subscriber's photos, or the address of a client that has not signed in.</summary>
internal readonly record struct LimitHolder(SubscriberId? Subscriber, ClientAddress? Address, bool IsForPhotos = false)
{
    public static LimitHolder Of(SubscriberId subscriber, bool isForPhotos = false) => new(subscriber, null, isForPhotos);

    public static LimitHolder Of(ClientAddress address) => new(null, address);
}

/// <summary>The part of a limit that a request would exceed.</summary>
internal enum Exceeded
{
    Share,
    Total,
}
