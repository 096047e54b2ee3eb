using Microsoft.Extensions.Caching.Memory;
using Microsoft.Extensions.Options;
using OrleansPim.Formats.Media;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Photos;

/// <summary>Thumbnails, made when they are asked for and remembered in memory for a while. Nothing else depends on them.</summary>
/// <remarks>Thread-safe. Half of the processors at most make thumbnails, one photo in memory each, so that phones go on being answered.</remarks>
internal sealed class ThumbnailStore(IOptions<GatewayOptions> options, HeicDecoder? heic = null) : IDisposable
{
    /// <summary>A refusal is remembered, because it may have cost a whole decoding; but not for long, because a decoder may also fail by chance.</summary>
    private static readonly TimeSpan RefusalLifetime = TimeSpan.FromMinutes(10);

    private readonly MemoryCache _cache = new(new MemoryCacheOptions { SizeLimit = CacheBudget.Of(options.Value).Thumbnails });
    private readonly SemaphoreSlim _turns = new(Math.Max(1, Environment.ProcessorCount / 2));
    private int _waiting;

    /// <summary>The thumbnail of a photo.</summary>
    /// <param name="subscriber">Whose photo; nobody learns from the time an answer takes what others have.</param>
    /// <param name="photo">The photo.</param>
    /// <param name="size">One of <see cref="ThumbnailLimits.Sizes"/>.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <exception cref="HttpRefusal">422: no thumbnail is made of this photo.</exception>
    /// <exception cref="UnavailableException">Too many wait already.</exception>
    public async Task<Thumbnail> GetAsync(SubscriberClient subscriber, Item photo, int size, CancellationToken cancellationToken)
    {
        var key = (subscriber.Id, photo.Info.ETag, size);
        if (Recall(key) is { } known)
            return known;
        if (photo.Info.Length > ThumbnailLimits.PhotoBytes)
            throw Refuse("The photo is too large for a thumbnail.");
        if (Interlocked.Increment(ref _waiting) > ThumbnailLimits.Waiting)
        {
            Interlocked.Decrement(ref _waiting);
            throw new UnavailableException("Too many concurrent thumbnail requests.");
        }
        try
        {
            await _turns.WaitAsync(cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _waiting);
        }
        try
        {
            return Recall(key) ?? await MakeAsync(subscriber, photo, size, key, cancellationToken);
        }
        finally
        {
            _turns.Release();
        }
    }

    public void Dispose()
    {
        _cache.Dispose();
        _turns.Dispose();
    }

    private async Task<Thumbnail> MakeAsync(SubscriberClient subscriber, Item photo, int size, object key, CancellationToken cancellationToken)
    {
        var bytes = await ReadAsync(subscriber, photo, cancellationToken);
        try
        {
            var thumbnail = heic is not null && MediaFormat.IsHeif(MediaFormat.Of(bytes))
                ? await heic.MakeAsync(bytes, size, cancellationToken)
                : ThumbnailMaker.Make(bytes, size);
            using var entry = _cache.CreateEntry(key);
            entry.Size = thumbnail.Body.Length + CacheBudget.EntryOverhead;
            entry.Value = thumbnail;
            return thumbnail;
        }
        catch (PictureException refusal)
        {
            var entry = new MemoryCacheEntryOptions { Size = 2 * CacheBudget.EntryOverhead, AbsoluteExpirationRelativeToNow = RefusalLifetime };
            throw Refuse(_cache.Set(key, refusal.Message, entry));
        }
    }

    /// <exception cref="HttpRefusal">The photo was refused a short time ago.</exception>
    private Thumbnail? Recall(object key) => _cache.Get(key) switch
    {
        string reason => throw Refuse(reason),
        var known => (Thumbnail?)known,
    };

    private static async Task<byte[]> ReadAsync(SubscriberClient subscriber, Item photo, CancellationToken cancellationToken)
    {
        var body = await ItemBody.ReadAsync(subscriber, photo, cancellationToken);
        return System.Runtime.InteropServices.MemoryMarshal.TryGetArray(body, out var array) && array.Offset == 0 && array.Count == array.Array!.Length
            ? array.Array
            : body.ToArray();
    }

    private static HttpRefusal Refuse(string message) => new(StatusCodes.Status422UnprocessableEntity, message);
}
