using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc5689ExtendedMkcol;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Xml;

namespace OrleansPim.Gateway.Dav.Rfc4791CalDav;

/// <summary>MKCALENDAR (RFC 4791 section 5.3.1).</summary>
internal sealed class MkcalendarMethod : IDavMethod
{
    private static readonly PropertyName Mkcalendar = PropertyName.CalDav("mkcalendar");

    public string Verb => "MKCALENDAR";

    public async Task HandleAsync(DavCall call)
    {
        if (call.Path.Kind is DavPathKind.Root or DavPathKind.Principal or DavPathKind.Home)
            throw HttpRefusal.Refused(Preconditions.ResourceMustBeNull, "A resource already exists at this URL.");
        if (call.Path is not { Kind: DavPathKind.Collection, Collection.Kind: CollectionKind.Calendar })
            throw HttpRefusal.Refused(Preconditions.LocationOk(CollectionKind.Calendar), "Calendars can be created only in the calendar home.");
        var body = await call.ReadXmlAsync();
        if (body is not null && body.Name != Mkcalendar)
            throw HttpRefusal.BadRequest("The body of a MKCALENDAR request must be a mkcalendar element.");
        PropertyUpdate? update = null;
        IReadOnlyList<string> components = [];
        if (body is not null)
        {
            update = PropertyUpdate.Read(body, isCreation: true, DavPathKind.Collection);
            components = CollectionCreation.ReadComponents(body, update, CollectionKind.Calendar);
            if (update.IsRefused)
            {
                await CreationAnswer.WriteRefusalAsync(call, "mkcalendar-response", XmlNamespaces.CalDav, update);
                return;
            }
        }
        try
        {
            await CollectionCreation.CommitAsync(call, call.Path.Collection, update, components);
        }
        catch (HttpRefusal exception) when (exception.Status == StatusCodes.Status405MethodNotAllowed)
        {
            throw HttpRefusal.Refused(Preconditions.ResourceMustBeNull, exception.Message);
        }
        call.Http.Response.Headers.CacheControl = "no-cache";
        call.Answer(StatusCodes.Status201Created);
    }
}
