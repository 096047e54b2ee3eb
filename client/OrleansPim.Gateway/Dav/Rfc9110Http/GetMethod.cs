using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Dav.Rfc9110Http;

/// <summary>GET: returns an item byte for byte as it was stored, unless the client needs another vCard version.</summary>
internal class GetMethod(ItemAnswer items) : IDavMethod
{
    public virtual string Verb => "GET";

    public async Task HandleAsync(DavCall call)
    {
        if (call.Path.Kind != DavPathKind.Item)
        {
            if (call.Path.Kind == DavPathKind.Collection)
                await CollectionLookup.RequireAsync(call, call.Path.Collection);
            await WelcomeAsync(call);
            return;
        }
        var item = await call.Subscriber.GetItemAsync(call.Path.Collection, call.Path.Item, call.Cancellation);
        if (item is null)
        {
            await CollectionLookup.RequireFolderAsync(call);
            await WelcomeAsync(call);
            return;
        }
        if (FormFor(call) is { } form)
        {
            RequestBudget.Of(call.Http).ReservePage([item], withBodies: true);
            var body = await ItemBody.ReadAsync(call.Subscriber, item, call.Cancellation);
            if (form.Apply(body) is { } wanted && !wanted.Equals(body))
            {
                await ItemAnswer.WriteFormAsync(call.Http, item.Info, wanted);
                return;
            }
        }

        if (item.Info.ScheduleTag is { } tag)
            ScheduleHeaders.WriteTag(call.Http.Response, tag);
        await items.WriteAsync(call.Http, call.Subscriber, item);
    }

    /// <summary>Selects the conversion for a client that reads only one vCard version, according to its Accept or User-Agent header.</summary>
    /// <returns><see langword="null"/> if the stored body needs no conversion.</returns>
    private static IBodySelection? FormFor(DavCall call)
    {
        if (call.Path.Collection.Kind != CollectionKind.AddressBook)
            return null;
        var accepted = call.Http.Request.Headers.Accept.ToString();
        if (!accepted.Contains("version", StringComparison.OrdinalIgnoreCase))
            return KnownClients.IsAppleContacts(call.Http.Request) ? OlderVCard.Instance : null;
        return (accepted.Contains("3.0", StringComparison.Ordinal), accepted.Contains("4.0", StringComparison.Ordinal)) switch
        {
            (true, false) => OlderVCard.Instance,
            (false, true) => NewerVCard.Instance,
            _ => null,
        };
    }

    /// <summary>Writes a short explanation for a user who opens a collection in a browser.</summary>
    private static Task WelcomeAsync(DavCall call)
    {
        call.Http.Response.StatusCode = StatusCodes.Status200OK;

        // For HEAD, the web server discards the body.
        return ErrorBody.WriteTextAsync(call.Http, "This is a collection for CardDAV, CalDAV or WebDAV clients.");
    }
}

/// <summary>HEAD: like GET, without the body.</summary>
internal sealed class HeadMethod(ItemAnswer items) : GetMethod(items)
{
    public override string Verb => "HEAD";
}
