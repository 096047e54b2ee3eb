using OrleansPim.Grains.Access;
using OrleansPim.Grains.Feeds;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Accounts;

/// <summary>Describes an account from its summary and from the activation's memory.</summary>
internal static class AccountOverview
{
    /// <inheritdoc cref="ISubscriberGrain.GetInfoAsync"/>
    public static async Task<SubscriberInfo> ReadAsync(
        SubscriberLedger subscriber, DeviceLogins logins, RestoreQueue restores, LinkReaders links, SchedulingContext scheduling, ReadConsistency consistency,
        UploadChanges uploads, CancellationToken cancellationToken)
    {
        subscriber.Readers.AllowPhotoDevice();
        var (state, head) = await subscriber.TryReadEvenIfDeletedAsync(consistency, needsProperties: true, cancellationToken)
            ?? throw SubscriberLedger.Unknown();
        var info = StateReads.Describe(state, subscriber.Id, head?.Segments.Count ?? 0);
        subscriber.Checks.ThrowIf("A response", ReadCheck.FindFault(state, info.Collections));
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
            UploadBytes = subscriber.Settings.Regions.RequiresReader6 ? state.UploadSummary?.Bytes ?? 0 : null,
            ImportLogFiles = subscriber.Settings.Regions.RequiresReader6 ? state.FindCollection(CollectionId.ImportLog)?.ItemCount ?? 0 : null,
            AwaitsData = state.Stored.AwaitsData,
            ListingPause = ListingPauses.Find(state),
            Rollback = RollbackNotice.Find(state, subscriber.Settings.Time.GetUtcNow()),
            SignIn = PortalLinks.Describe(state, subscriber.Settings.Time.GetUtcNow()) with
            {
                IsRememberingOff = !subscriber.Settings.Regions.IsUpgradeFinalized,
            },
        };
        return subscriber.Readers.FindPhotoDevice(state) is { } device ? PhotoScope.Reduce(info, device) : info;
    }
}
