using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.Access;

/// <summary>Ends a device's password and everything derived from it. Every sign-out, revocation and renewal goes through here. Pure.</summary>
/// <remarks>
/// Recovery codes and one-time links always end with their device; sessions and push registrations are bound to its stamp. The devices and secret calendar
/// URLs that it created end only if staff made its password: a subscriber who replaces a phone expects the tablet and a published calendar to keep working.
/// </remarks>
internal sealed class Revocation
{
    /// <summary>The bytes that an entry keeps free for the caller's further mutations, such as a new password.</summary>
    private const int RoomForCaller = 4 * 1024;

    private readonly SubscriberState _state;
    private readonly DeviceId _by;
    private readonly DateTimeOffset _time;

    /// <summary>The device itself, then those derived from it.</summary>
    private readonly List<StoredDevice> _devices;

    /// <param name="state">The state.</param>
    /// <param name="device">One of its devices.</param>
    /// <param name="by">Who asks. That device stays signed in, with those derived from it.</param>
    /// <param name="time">Now.</param>
    public Revocation(SubscriberState state, StoredDevice device, DeviceId by, DateTimeOffset time)
    {
        (_state, _by, _time, _devices) = (state, by, time, [device]);
        for (var index = 0; index < _devices.Count; index++)
        {
            var parent = _devices[index];
            _devices.AddRange([.. state.Devices.Values.Where(other => IsDerived(other, parent) && !_devices.Contains(other))]);
        }
    }

    private Revocation(SubscriberState state, List<StoredDevice> devices, DeviceId by, DateTimeOffset time) =>
        (_state, _by, _time, _devices) = (state, by, time, devices);

    /// <summary>Whether an established address stays a <see cref="TrustedAddress"/>. Versions before 0.8.0 must not run any more.</summary>
    public bool KeepsTrusted { get; init; }

    /// <summary>The labels of the devices whose secret URLs outlast <see cref="SignOutAndClose"/>.</summary>
    private HashSet<string> Unaffected { get; init; } = [];

    /// <summary>Ends all devices. The owners come first, so the list of signed-out devices keeps them.</summary>
    public static Revocation OfAccount(SubscriberState state, DeviceId by, DateTimeOffset time) =>
        new(state, [.. state.Devices.Values.OrderByDescending(device => state.Describe(device).Owns())], by, time);

    /// <summary>Ends what a person got through the identity provider: the browsers, the apps, and the phones that those have added.</summary>
    /// <remarks>The phones of version 0.6.0 have no mark, and are found only while the one that added them is listed.</remarks>
    public static Revocation OfIdentity(SubscriberState state, DateTimeOffset time, bool keepsTrusted)
    {
        var known = state.Devices.Values.Concat(state.Access().SignedOut.Select(former => former.Device)).ToList();
        var unmarked = known.FindAll(device => !device.IsFromProvider);
        List<string> labels = [DeviceId.Provider.Value];
        for (var index = 0; index < labels.Count; index++)
            labels.AddRange([.. unmarked.Where(device => device.AddedBy == labels[index]).Select(device => device.Id).Except(labels)]);

        // A marked phone passes its mark on. Its label proves nothing, because an earlier device may have had it.
        labels.AddRange([.. known.Where(device => device.IsFromProvider).Select(device => device.Id).Except(labels)]);
        var present = labels.Where(state.Devices.ContainsKey).Select(label => state.Devices[label]);
        var others = known.Select(device => device.Id).Except(labels);
        return new Revocation(state, [.. present], DeviceId.Administration, time) { Unaffected = [.. others], KeepsTrusted = keepsTrusted };
    }

    /// <summary>Signs the device out; it can be let in again.</summary>
    /// <param name="change">A further change for that entry.</param>
    public IEnumerable<Mutation> SignOut(Action<StoredAccess>? change = null) => Apply(_devices, change ?? (_ => { }));

    /// <summary>Signs the devices out, pauses all shares, and ends every secret URL that one of them may have made.</summary>
    /// <param name="change">A further change for that entry.</param>
    public IEnumerable<Mutation> SignOutAndClose(Action<StoredAccess> change) => Apply(_devices, change, closesSharing: true);

    /// <summary>Revokes what was derived from the device, but keeps the device, which gets a new password in the same entry.</summary>
    /// <param name="change">A further change for that entry.</param>
    public IEnumerable<Mutation> Renew(Action<StoredAccess> change) => Apply(_devices[1..], change);

    private IEnumerable<Mutation> Apply(List<StoredDevice> removed, Action<StoredAccess> change, bool closesSharing = false)
    {
        var record = AccessEntry.Replace(_state, subscriber =>
        {
            var access = subscriber.Access;
            change(access);
            ProviderDecider.EndAuthentications(access, _time);
            if (_devices.Exists(device => RecoveryCodes.EndWith(_state, device)))
                access.RecoveryCodes.Clear();
            if (MailedLinks.FindConfirmer(_state) is { } confirmer && _devices.Contains(confirmer))
            {
                AccessTable.End(access, AccessEvents.None, endsConfirmation: true);
                if (KeepsTrusted)
                    TrustedAddress.KeepEstablished(_state, subscriber, _time);
            }

            foreach (var link in access.Links.Where(IsRevoked).ToList())
                access.Links.Remove(link);
            foreach (var link in subscriber.CalendarLinks.Where(IsRevoked).ToList())
                subscriber.CalendarLinks.Remove(link);
            if (closesSharing)
                CloseSharing(subscriber);
            var earlier = access.SignedOut.Where(one => !removed.Exists(device => device.Id == one.Device.Id)).ToList();
            access.SignedOut.Clear();
            access.SignedOut.AddRange(removed.Select(Remember).Concat(earlier).Take(SignOutDecider.Remembered));
        });
        var labels = removed.ConvertAll(device => device.Id);
        var revocations = labels.Select(label => new Mutation { DeviceRevoked = new DeviceRevoked { Id = label } });
        var entry = new EntryContent { Mutations = { record, revocations } };
        var room = Entry.MaximumContentLength - entry.CalculateSize() - RoomForCaller;
        return [.. entry.Mutations, .. UploadTable.EndOf(_state, labels, room)];
    }

    // A share does not record who made it.
    private void CloseSharing(StoredSubscriber record)
    {
        foreach (var grant in record.Grants)
            grant.Epoch = StoredShares.NoEpoch;
        foreach (var link in record.CalendarLinks.Where(link => !Unaffected.Contains(link.By)).ToList())
            record.CalendarLinks.Remove(link);
    }

    private StoredSignOut Remember(StoredDevice device)
    {
        var signOut = new StoredSignOut { Device = device, AtUnixMs = _time.ToUnixTimeMilliseconds(), By = _by.Value };
        if (device.Id != _devices[0].Id)
            return signOut;
        signOut.RevokedCodes = RecoveryCodes.EndWith(_state, device) ? RecoveryCodes.Left(_state) : 0;
        signOut.RevokedLinks = LinkDecider.Open(_state, _time).Count(IsRevoked);
        signOut.RevokedCalendarLinks = _state.Stored.CalendarLinks.Count(IsRevoked);
        signOut.RevokedDevices = _devices.Count - 1;
        return signOut;
    }

    // The origin tells the parent from an earlier device with the same label. A device that renews itself keeps what it has added.
    private bool IsDerived(StoredDevice device, StoredDevice parent) => device.IsByStaff && device.AddedBy == parent.Id
        && device.StaffOrigin() == parent.StaffOrigin() && device.Id != _by.Value && parent.Id != _by.Value;

    private bool IsRevoked(StoredLink link) => link.By != DeviceId.Administration.Value && _devices.Exists(device => device.Id == link.By);

    private bool IsRevoked(StoredCalendarLink link) =>
        link.By != _by.Value && _devices.Exists(device => device.Id == link.By && link.MadeUnixMs >= device.StaffOrigin());
}
