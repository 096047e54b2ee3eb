using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Gateway.Dav.Rfc4918WebDav;

/// <summary>The request-wide inputs from which live properties are computed.</summary>
/// <param name="Subscriber">The requesting subscriber, in whose tree the resources are.</param>
/// <param name="Info">The subscriber's account and collections; <see langword="null"/> if the response contains only items.</param>
/// <param name="Options">The limits that some properties state.</param>
/// <param name="Tokens">Writes sync tokens.</param>
/// <param name="Locks">The subscriber's locks.</param>
/// <param name="Now">The time of the request.</param>
internal sealed record PropertyContext(
    SubscriberId Subscriber, SubscriberInfo? Info, GatewayOptions Options, SyncTokenCodec Tokens, IReadOnlyList<ActiveLock> Locks, DateTimeOffset Now)
{
    /// <summary>The display name of the root.</summary>
    public string ProductName { get; init; } = BrandOptions.DefaultName;

    /// <inheritdoc cref="DavCall.Mount"/>
    public FilesMount? Mount { get; init; }

    /// <summary>Where the items of the request come from; <see langword="null"/> if they are the subscriber's own.</summary>
    public ICollectionSource? Source { get; init; }

    /// <summary>Where a resource comes from; <see langword="null"/> if it is the subscriber's own.</summary>
    public CollectionOrigin? OriginOf(DavResource resource) => resource.Item is null ? resource.Collection?.Origin : Source?.Origin;
}

/// <summary>Creates the property context of a request.</summary>
/// <remarks>Thread-safe; one for a process.</remarks>
internal sealed class PropertyContextSource(
    IOptions<GatewayOptions> options, SyncTokenCodec tokens, LockTable locks, SchedulingSupport scheduling, IOptions<BrandOptions> brand, TimeProvider time)
{
    /// <param name="call">The request.</param>
    /// <param name="info">The subscriber's account and collections; <see langword="null"/> if the response contains only items.</param>
    public PropertyContext New(DavCall call, SubscriberInfo? info)
    {
        if (info is not null)
            scheduling.Observe(info);
        return new(call.Subscriber.Id, info, options.Value, tokens, locks.Of(call.Subscriber.Id), time.GetUtcNow())
        {
            Mount = call.Mount,
            Source = call.Subscriber.Source,
            ProductName = brand.Value.ProductName,
        };
    }
}
