using OrleansPim.Grains.Access;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Accounts;

/// <summary>Describes an account from its summary and from the activation's memory.</summary>
internal static class AccountOverview
{
    /// <inheritdoc cref="ISubscriberGrain.GetInfoAsync"/>
    public static async Task<SubscriberInfo> ReadAsync(
        Caller caller, SubscriberLedger subscriber, DeviceLogins logins, RestoreQueue restores, LinkReaders links, SchedulingContext scheduling,
        ReadConsistency consistency,
        UploadChanges uploads, CancellationToken cancellationToken)
    {
        var (state, head) = await subscriber.TryReadEvenIfDeletedAsync(caller, consistency, needsProperties: true, cancellationToken)
            ?? throw SubscriberLedger.Unknown();
        if (CollectionListing.NeedsLedger(caller, state))
            (state, head) = await subscriber.ReadIndexEvenIfDeletedAsync(caller, consistency, cancellationToken);
        var info = StateReads.Describe(state, subscriber.Id, head?.Segments.Count ?? 0, CollectionListing.Of(caller, subscriber, state));
        uploads.Expire(state);
        info = info with
        {
            Devices = logins.Complete(info.Devices),
            HistorySince = head?.Beginning is { } beginning ? StateViews.ToTime(beginning.TimeUnixMs) : null,
            EarlierMoments = [.. (head?.Moments ?? []).Select(moment => StateViews.ToTime(moment.TimeUnixMs))],
            Restore = restores.UnderWay,
            PushDevices = StoredPush.Devices(state, subscriber.Settings.Time.GetUtcNow()),
            Feeds = links.Describe(state),
            HasNotices = state.HasNotices,
            Scheduling = scheduling.IsEnabled ? AddressLookup.Describe(scheduling, state) : null,
            UploadBytes = subscriber.Settings.Regions.Allows(Features.ResumableUploads) ? state.UploadSummary?.Bytes ?? 0 : null,
            ImportLogFiles = subscriber.Settings.Regions.Allows(Features.ImportLog) ? state.FindCollection(CollectionId.ImportLog)?.ItemCount ?? 0 : null,
            AwaitsData = state.Stored.AwaitsData,
            ListingPause = ListingPauses.Find(state),
            Rollback = RollbackNotice.Find(state, subscriber.Settings.Time.GetUtcNow()),
            SignIn = PortalLinks.Describe(state, subscriber.Settings.Time.GetUtcNow()) with
            {
                IsRememberingOff = !subscriber.Settings.Regions.Allows(Features.RememberedBrowsers),
                CanEndSessions = subscriber.Settings.Regions.Allows(Features.EndedSessions),
            },
        };
        return PhotoScope.FindDevice(caller, state) is { } device ? PhotoScope.Reduce(info, device) : info;
    }
}
