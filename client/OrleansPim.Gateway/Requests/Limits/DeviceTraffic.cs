using Microsoft.Extensions.Options;
using OrleansPim.Client.Checks;
using OrleansPim.Contracts.Traffic;

namespace OrleansPim.Gateway.Requests.Limits;

/// <summary>Counts the requests of each device, and refuses those of a suspended device or beyond the rate limit.</summary>
/// <remarks>
/// Thread-safe; one for a process. It works from memory alone. Both refusals are 429: phones keep their data, and the error budget is not charged.
/// </remarks>
internal sealed class DeviceTraffic(IOptions<GatewayOptions> options, GatewayLimits limits, TimeProvider time)
{
    /// <summary>The most devices that are counted at once. A full table drops the least busy ones, which matter to neither the limit nor the report.</summary>
    public const int MaximumDevices = 8_192;

    /// <summary>The longest <c>Retry-After</c>, so that phones return soon after a suspension has ended.</summary>
    public static readonly TimeSpan LongestWait = TimeSpan.FromMinutes(5);

    private static readonly TimeSpan Window = TimeSpan.FromHours(1);

    private readonly int _maximum = options.Value.MaximumDeviceRequestsPerHour;
    private readonly KeyedCounter<(SubscriberId, DeviceId, bool IsForPhotos)> _hourly = new(Window, MaximumDevices, time);
    private readonly KeyedCounter<(SubscriberId Subscriber, DeviceId Device, bool IsRefused)> _unreported = new(Window, MaximumDevices, time);

    // A null device stands for all devices of the subscriber.
    private volatile HashSet<(SubscriberId, DeviceId?)> _suspended = [];

    /// <summary>Counts a request of an authenticated device. Its requests for photos have a rate limit of their own.</summary>
    /// <exception cref="HttpRefusal">429: the device is suspended, or has used up its requests.</exception>
    public void Admit(SubscriberId subscriber, DeviceId device, bool isForPhotos = false)
    {
        // The request itself follows its trials, and is counted once.
        if (RequestTrial.Current is not null)
        {
            var isRefused = IsSuspended(subscriber, device) || _hourly.CountOf((subscriber, device, isForPhotos)) >= _maximum;
            if (isRefused)
                RequestTrial.Exclude();
            return;
        }

        var refusal = FindRefusal(subscriber, device, isForPhotos);
        _unreported.Add((subscriber, device, refusal is not null));
        if (refusal is not null)
            throw refusal;
    }

    /// <summary>Replaces the suspensions.</summary>
    public void Apply(IEnumerable<Suspension> suspensions) => _suspended = [.. suspensions.Select(one => (one.Subscriber, one.Device))];

    /// <summary>Returns the counts since the previous call, for the devices of the busiest subscribers.</summary>
    public List<RequestCount> TakeCounts() =>
    [
        .. _unreported.Drain().GroupBy(count => count.Key.Subscriber).OrderByDescending(subscriber => subscriber.Sum(count => count.Count))
            .SelectMany(subscriber => subscriber.GroupBy(count => count.Key.Device, (device, counts) => new RequestCount(
                subscriber.Key, device, counts.Sum(count => count.Count), counts.Where(count => count.Key.IsRefused).Sum(count => count.Count))))
            .Take(ITrafficGrain.MaximumCounts),
    ];

    private bool IsSuspended(SubscriberId subscriber, DeviceId device) =>
        _suspended is { Count: > 0 } suspended && (suspended.Contains((subscriber, null)) || suspended.Contains((subscriber, device)));

    private HttpRefusal? FindRefusal(SubscriberId subscriber, DeviceId device, bool isForPhotos)
    {
        if (IsSuspended(subscriber, device))
            return Refuse(limits.Suspensions, "An operator has suspended this device or account. Your data is safe. Please contact support.", LongestWait);
        return _hourly.TryTake((subscriber, device, isForPhotos), _maximum) ? null : Refuse(
            limits.DeviceRequests,
            $"This device has reached the limit {limits.DeviceRequests.Name} of {_maximum} requests per hour. Your data is safe. Please try again later.",
            _hourly.RemainingWindowOf((subscriber, device, isForPhotos)));
    }

    private static HttpRefusal Refuse(RefusalCounter limit, string message, TimeSpan wait)
    {
        limit.Refusals.Add(Exceeded.Share);
        var seconds = Math.Clamp(Math.Ceiling(wait.TotalSeconds), 1, LongestWait.TotalSeconds);
        return new HttpRefusal(StatusCodes.Status429TooManyRequests, message) { Limit = limit.Name, RetryAfter = TimeSpan.FromSeconds(seconds) };
    }
}
