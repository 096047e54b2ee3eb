using OrleansPim.Grains.Access;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Accounts;

/// <summary>Decides the steps with which <see cref="AccessReversal"/> reverses <see cref="AccountSecuring"/>. Pure.</summary>
/// <remarks>They are separate entries, because an account record of maximum size leaves no space for the devices.</remarks>
internal static class SecuringReversal
{
    public const string Overruled = "A device has been added or signed out since, so the theft may have been real. See: pim device return";

    /// <summary>Whether a later entry shows that the subscriber has acted on the securing. The reversal's own entry does not.</summary>
    public static bool IsOverruledBy(EntryContent content, bool isOfAdministration)
    {
        var onlyReinstates = content.Mutations.All(mutation => mutation.DeviceAdded?.Device is { Returns: > 0 });
        if (isOfAdministration && onlyReinstates && content.Result?.Kind == RequestKind.Access)
            return false;
        return content.Mutations.Any(mutation => mutation.DeviceAdded is not null || mutation.DeviceRevoked is not null);
    }

    /// <summary>Reinstates the devices. Only a new sign-in adds that of the identity provider again.</summary>
    public static Decision<int> DecideDevices(SubscriberState state, SubscriberState past)
    {
        var missing = past.Devices.Values.Where(device => device.Kind != (int)DeviceKind.Provider && !state.Devices.ContainsKey(device.Id));
        var returning = missing.Select(DeviceDecider.Return).ToList();
        return returning.Count == 0 ? Decision<int>.Nothing(0) : AccessEntry.Commit(1, returning);
    }

    /// <summary>Resumes the shares that were open before, in the same epoch, and restores the provider's link, the address and the default calendar.</summary>
    public static Decision<int> DecideRecord(SubscriberState state, SubscriberState past, DateTimeOffset securedAt)
    {
        var open = past.Stored.Grants.Where(grant => grant.Epoch == state.Stored.Epoch).Select(grant => grant.Id).ToHashSet();
        var record = AccountRecord.Copy(state);
        foreach (var grant in record.Grants.Where(grant => open.Contains(grant.Id)))
            grant.Epoch = state.Stored.Epoch;
        DataRoutes.Reopen(record, past);
        ProviderAccess.Revert(record.Access?.Provider, past.Access().Provider);
        TrustedAddress.Revert(record, past, securedAt);
        if (AccountRecord.IsUnchanged(state, record))
            return Decision<int>.Nothing(0);
        return AccessEntry.Commit(1, [AccountRecord.Replace(record), .. DataRoutes.RevertDefaultCalendar(state, past)]);
    }
}
