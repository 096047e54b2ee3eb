using OrleansPim.Contracts.Push;
using OrleansPim.Gateway.Dav.Dispatch;

namespace OrleansPim.Gateway.Dav.Push;

/// <summary><c>Push-Dont-Notify</c>: the addresses of registrations, each in quotes, that need not hear of what a request changes; or <c>*</c>.</summary>
internal static class DontNotifyHeader
{
    private const string Name = "Push-Dont-Notify";

    /// <summary>Tells the grain of it with the calls that the caller makes from now on. What names no registration is passed over.</summary>
    public static void Announce(DavCall call)
    {
        // The device is in the entry, unless that goes into another person's ledger.
        if (!call.Http.Request.Headers.ContainsKey(Name) && call.Subscriber.Source is null)
            return;
        var values = call.Http.Request.Headers.GetCommaSeparatedValues(Name);
        var ids = values.Select(address => PushId.Read(address[(address.LastIndexOf('/') + 1)..])).OfType<PushId>().Take(PushRegistration.Maximum);
        var omission = new PushOmission(call.Subscriber.Id, call.Device, values.Contains(PushOmission.All) ? PushOmission.All : string.Join(' ', ids));
        (CallContext.Current with { Omission = omission }).Enter();
    }
}
