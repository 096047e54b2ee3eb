using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Requests;

/// <summary>The devices that have deleted something through this gateway, until somebody has looked whether it was much.</summary>
/// <remarks>Thread-safe. In memory only, and no request waits for more than that.</remarks>
internal sealed class RecentDeletions(IOptions<GatewayOptions> options, TimeProvider time)
{
    /// <summary>The most devices at once; of further ones nobody is told but by the pages.</summary>
    public const int MaximumEntries = 65_536;

    private readonly GatewayOptions _options = options.Value;
    private readonly ConcurrentDictionary<(SubscriberId Subscriber, DeviceId Device), (long First, long Last)> _times = new();

    /// <summary>A request has deleted something; of what is shared it is the owner who has to hear.</summary>
    public void Note(SubscriberClient asker, DeviceId device)
    {
        if (asker.Source?.Origin.Owner is { } owner)
            Note(owner, DeviceId.OfPerson(asker.Id));
        else
            Note(asker.Id, device);
    }

    /// <summary>A deletion is committed.</summary>
    public void Note(SubscriberId subscriber, DeviceId device)
    {
        if (_options.TellsOfMassDeletions && (_times.ContainsKey((subscriber, device)) || _times.Count < MaximumEntries))
            _times.AddOrUpdate((subscriber, device), static (_, now) => (now, now), static (_, times, now) => (times.First, now), time.GetTimestamp());
    }

    /// <summary>Takes out those that have paused, or have gone on for as long as deletions count together.</summary>
    public List<(SubscriberId Subscriber, DeviceId Device)> TakeDue() =>
    [
        .. _times.Where(entry => time.GetElapsedTime(entry.Value.Last) >= _options.MassDeletionPause || time.GetElapsedTime(entry.Value.First) >= MassDeletion.Window)
            .Where(_times.TryRemove).Select(entry => entry.Key),
    ];
}
