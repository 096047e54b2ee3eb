using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Progress;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Listing;

/// <summary>Counts the keys in one region, and finds bounds that divide them into ranges of equal length.</summary>
/// <remarks>The result only balances the work: the ranges cover all keys, whatever this region lacks. Use an instance once.</remarks>
internal sealed class KeySurvey(RepairContext context)
{
    private readonly ListingPace _pace = new(IRegionStore.MaximumPageSize);
    private List<BlobKey> _bounds = [];
    private long _spacing = KeyWalk.Length;
    private long _position;

    /// <summary>At most <see cref="PassPlan.MaximumBounds"/> keys, in order.</summary>
    public IReadOnlyList<BlobKey> Bounds => _bounds;

    /// <summary>The number of blobs that a rebuild would copy.</summary>
    public long Keys { get; private set; }

    /// <summary>Lists the first region, and continues in the next when one fails.</summary>
    /// <exception cref="QuorumUnavailableException">None of the regions can be listed.</exception>
    public async Task RunAsync(IEnumerable<Region> regions, IReadOnlyList<KeyRange> scope, CancellationToken cancellationToken)
    {
        var sources = new Queue<Region>(regions);
        foreach (var part in scope)
        {
            var after = part.After;
            do
            {
                var beganAt = context.Clock.Timestamp;
                var page = await ListAsync(sources, after, cancellationToken);
                foreach (var blob in page.Blobs.Where(blob => part.Reaches(blob.Key)))
                    Add(blob.Key);
                after = page.After;
                if (_pace.Learn(context.Clock.ElapsedSince(beganAt)) is var rest && rest > TimeSpan.Zero && !part.EndsAt(after))
                    await context.Clock.DelayAsync(rest, cancellationToken);
            }
            while (!part.EndsAt(after));
        }
    }

    private async Task<BlobPage> ListAsync(Queue<Region> sources, BlobKey? after, CancellationToken cancellationToken)
    {
        for (var failure = string.Empty; ; sources.Dequeue())
        {
            if (!sources.TryPeek(out var region))
                throw new QuorumUnavailableException($"No other region can be listed.{failure}");
            try
            {
                return await new RetryingRegionStore(region, context).ListAsync(string.Empty, after, _pace.Size, cancellationToken);
            }
            catch (RegionUnavailableException exception)
            {
                failure += $" {region.Name}: {exception.Message}";
            }
        }
    }

    private void Add(BlobKey key)
    {
        Keys += BlobCatalog.MethodOf(key) == RepairMethod.OfTheStore ? 0 : 1;
        if (++_position % _spacing != 0)
            return;
        _bounds.Add(key);
        if (_bounds.Count < PassPlan.MaximumBounds)
            return;
        _bounds = [.. _bounds.Where((_, index) => index % 2 == 1)];
        _spacing *= 2;
    }
}
