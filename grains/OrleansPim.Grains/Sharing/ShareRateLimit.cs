namespace OrleansPim.Grains.Sharing;

/// <summary>Limits what other subscribers make this ledger store outside its quota: a leaky bucket for each of them and each kind of write.</summary>
/// <remarks>
/// Their committed items count for the quota and for <see cref="Items.HistoryAllowance"/> instead. Known to this activation only.
/// Not thread-safe: all calls on the grain's scheduler.
/// </remarks>
internal sealed class ShareRateLimit(TimeProvider time)
{
    /// <summary>One bucket of each kind for every possible grant and link.</summary>
    private const int MaximumBuckets = 3 * (SharingInfo.MaximumGrants + SharingInfo.MaximumLinks);

    private readonly Dictionary<(SubscriberId Sender, Rate Rate), LeakyBucket> _buckets = [];

    /// <summary>Answers, reminder switches and offers. Each repeats the subscriber's whole record in an entry.</summary>
    public static Rate Entries { get; } = new(40, TimeSpan.FromMinutes(200), "40 share changes at once, then one every 5 minutes");

    /// <summary>Uploaded bytes that no committed change names. They stay in the regions until garbage is collected.</summary>
    public static Rate Uploads { get; } = new(128L * 1024 * 1024, TimeSpan.FromDays(1), "128 MiB a day of uploads that no item refers to");

    /// <summary>Undos. Each may write many items again.</summary>
    public static Rate Undos { get; } = new(100, TimeSpan.FromMinutes(100), "100 undos at once, then one every minute");

    /// <summary>Counts a write, unless it is beyond the limit.</summary>
    public bool TryTake(SubscriberId sender, Rate rate, long amount)
    {
        var now = time.GetMonotonicTime();
        if (!_buckets.TryGetValue((sender, rate), out var bucket))
        {
            _buckets.MakeRoom(MaximumBuckets, other => other.LevelAt(now) / other.Leak);
            _buckets[(sender, rate)] = bucket = new LeakyBucket(rate.Burst, rate.Refill);
        }

        return bucket.TryAdd(amount, now, rate.Burst);
    }

    /// <summary>Stops counting an amount.</summary>
    public void Return(SubscriberId sender, Rate rate, long amount) => _buckets.GetValueOrDefault((sender, rate))?.Add(-amount, time.GetMonotonicTime());

    /// <summary>The limit of one kind of write.</summary>
    /// <param name="Burst">How much is allowed at once.</param>
    /// <param name="Refill">In what time that much is allowed again.</param>
    /// <param name="Text">The limit as text, for the error message.</param>
    public sealed record Rate(long Burst, TimeSpan Refill, string Text)
    {
        public InvalidException Refuse() => new(InvalidReason.RateLimited, $"Another subscriber's account accepts from you at most {Text}. Try again later.");
    }
}
