using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>OPTIONS: returns the methods and DAV features that a URL supports.</summary>
internal sealed class OptionsMethod(SchedulingSupport scheduling) : IDavMethod
{
    public string Verb => "OPTIONS";

    public async Task HandleAsync(DavCall call)
    {
        OptionsAnswer.Write(call.Http, call.Path, await scheduling.IsAdvertisedAsync(call));
        if (SchedulingBoxes.Of(call) is { } box)
            call.Http.Response.Headers.Allow = string.Join(", ", SchedulingBoxes.MethodsOf(box, call.Path));
    }
}
