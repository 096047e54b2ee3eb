using OrleansPim.Contracts.Push;
using OrleansPim.Gateway.Dav.Dispatch;

namespace OrleansPim.Gateway.Dav.Push;

/// <summary>Parses <c>Push-Dont-Notify</c>: the quoted URLs of the registrations that are not notified of a request's changes, or <c>*</c> for all.</summary>
internal static class DontNotifyHeader
{
    private const string Name = "Push-Dont-Notify";

    /// <summary>Puts the header into the call context, so that later grain calls carry it. Values that are not registration URLs are ignored.</summary>
    public static void Announce(DavCall call)
    {
        // The ledger entry already names the device, except in another subscriber's ledger, where the context has to supply it.
        if (!call.Http.Request.Headers.ContainsKey(Name) && call.Subscriber.Source is null)
            return;
        var values = call.Http.Request.Headers.GetCommaSeparatedValues(Name);
        var ids = values.Select(address => PushId.Read(address[(address.LastIndexOf('/') + 1)..])).OfType<PushId>().Take(PushRegistration.Maximum);
        var omission = new PushOmission(call.Subscriber.Id, call.Device, values.Contains(PushOmission.All) ? PushOmission.All : string.Join(' ', ids));
        (CallContext.Current with { Omission = omission }).Enter();
    }
}
