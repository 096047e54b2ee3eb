using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Access;

/// <summary>Remembered browsers, and what they have in common with <see cref="MailedLinks"/>. Pure.</summary>
/// <remarks>
/// Both are stored as links without a creator. They therefore share the budget of links, and end with the epoch and with the account. Older versions never
/// accept them, and drop them when they create a link.
/// </remarks>
internal static class PortalLinks
{
    /// <summary>Stored purposes that are no <see cref="LinkPurpose"/>.</summary>
    public const int Browser = AccessViews.BrowserPurpose, UsedSignIn = AccessViews.UsedSignInPurpose;

    public static SignInInfo Describe(SubscriberState state, DateTimeOffset time) => new(
        Current(state, time).Where(link => link.Purpose == Browser).Select(link => ToBrowser(state, link)).ToArray(),
        MailedLinks.FindConfirmer(state) is not null,
        state.Access().IsWelcomeDismissed)
    {
        MailStamp = state.MailStamp(),
        IsEmailUnverified = MailedLinks.IsUnverified(state),
        ProviderIdentity = state.Access().Provider is { Subject.Length: 16 } provider ? new Guid(provider.Subject.Span) : null,
    };

    /// <summary>The stored browsers and mailed links that are still valid, oldest first.</summary>
    public static IEnumerable<StoredLink> Current(SubscriberState state, DateTimeOffset time) => state.Access().Links.Where(link =>
        link.IsOfPortal() && link.IsCurrent(state, time) && (link.Purpose != Browser || FindDevice(state, link) is not null));

    /// <summary>A record for the state's epoch.</summary>
    public static StoredLink Create(SubscriberState state, int purpose, DateTimeOffset until) =>
        new() { Purpose = purpose, UntilUnixMs = until.ToUnixTimeMilliseconds(), Epoch = state.Stored.Epoch };

    /// <summary>Replaces all stored browsers and mailed links with the given ones, and keeps the other links.</summary>
    public static void Replace(StoredAccess access, IEnumerable<StoredLink> records)
    {
        List<StoredLink> all = [.. records, .. access.Links.Where(link => !link.IsOfPortal())];
        access.Links.Clear();
        access.Links.AddRange(all);
    }

    /// <summary>Remembers a browser, in place of the oldest one if there are too many.</summary>
    public static Decision<bool> DecideRemember(
        SubscriberState state, RequestId browser, DeviceId device, long stamp, string name, DateTimeOffset time, long mailStamp = 0)
    {
        if (state.FindDevice(device)?.Stamp != stamp)
            return Decision<bool>.Nothing(false);
        if (Find(state, browser, time) is { } known)
            return Decision<bool>.Nothing(known.ByStamp == stamp);
        var added = Create(state, Browser, time + RememberedBrowser.Lifetime);
        (added.Hash, added.ByStamp, added.MailStamp, added.Name) = (FormerEpochs.ToBytes(browser.Value), stamp, mailStamp, name);
        var records = Current(state, time).Append(added).ToList();
        var oldest = records.Where(link => link.Purpose == Browser).SkipLast(RememberedBrowser.MaximumCount).ToList();
        return AccessEntry.Commit(state, true, access => Replace(access, records.Where(link => !oldest.Contains(link))));
    }

    public static Decision<bool> DecideForget(SubscriberState state, RequestId browser, DateTimeOffset time) => Find(state, browser, time) is { } known
        ? AccessEntry.Commit(state, true, access => access.Links.Remove(known))
        : Decision<bool>.Nothing(false);

    public static Decision<bool> DecideWelcome(SubscriberState state, bool isDismissed) =>
        state.Access().IsWelcomeDismissed == isDismissed
            ? Decision<bool>.Nothing(false)
            : AccessEntry.Commit(state, true, access => access.IsWelcomeDismissed = isDismissed);

    private static StoredLink? Find(SubscriberState state, RequestId browser, DateTimeOffset time) =>
        Current(state, time).FirstOrDefault(link => link.Purpose == Browser && link.Hash == FormerEpochs.ToBytes(browser.Value));

    private static DeviceInfo? FindDevice(SubscriberState state, StoredLink browser) =>
        state.Devices.Values.Select(state.Describe).FirstOrDefault(device => device.Stamp == browser.ByStamp);

    private static RememberedBrowser ToBrowser(SubscriberState state, StoredLink link) =>
        new(new RequestId(new Guid(link.Hash.Span, bigEndian: true)), FindDevice(state, link)!.Id, link.Name, StateViews.ToTime(link.UntilUnixMs));
}
