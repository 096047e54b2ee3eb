using System.Net;
using System.Security.Cryptography;
using Microsoft.Extensions.Primitives;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Contacts;

/// <summary>Serves, sets and removes the portraits of contacts.</summary>
internal sealed class PortraitEndpoints(ThumbnailStore thumbnails, ItemWriter writer) : IPortalArea
{
    private const string Address = "/contacts/{collection}/{item}/portrait";
    private const CollectionKind Kind = CollectionKind.AddressBook;

    /// <summary>The longer edge, in pixels, of a portrait on a page and of one that is stored.</summary>
    private const int ShownSize = 128, StoredSize = 512;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Address, ItemPages.Readable(visit => visit.Query("v").Length > 0 ? SendThumbnailAsync(visit) : SendOriginalAsync(visit)));
        routes.PostFiles(Address, ItemPages.Readable(visit => FileForm.IsSent(visit.Http.Request) ? UploadAsync(visit)
            : visit.Field("remove").Length > 0 ? SaveAsync(visit, null) : Task.FromResult(Refuse(visit, "portrait.no-file"))));
    }

    private static async Task<IResult> SendOriginalAsync(Visit visit)
    {
        if (await WholeItem.FindAsync(visit, Kind) is not { } item || Portrait.Find(ContactFields.Read(item.Body).Portrait) is not { } portrait)
            return visit.NotFound();
        PageResult.Protect(visit.Http.Response);
        return Results.Bytes(portrait.Bytes, portrait.ContentType);
    }

    /// <summary>The page already has the image element, so a portrait that is gone or damaged is answered with a drawing of the initials.</summary>
    private async Task<IResult> SendThumbnailAsync(Visit visit)
    {
        var contact = new ContactFields();
        Thumbnail? thumbnail = null;
        var isCacheable = false;
        try
        {
            var book = new CollectionId(Kind, visit.Route("collection"));
            if (await WholeItem.FindUnreadAsync(visit, book, new ItemName(visit.Route("item"))) is { } item)
            {
                if ((thumbnail = thumbnails.Find(visit.Subscriber.Id, item.Info.ETag, ShownSize)) is null)
                    contact = ContactFields.Read((await WholeItem.ReadAsync(visit, book, item)).Body);
                if (Portrait.Find(contact.Portrait) is { } portrait)
                    thumbnail = await ScaleAsync(visit, item.Info, portrait.Bytes, ShownSize);
                isCacheable = visit.Query("v") == Portrait.VersionOf(item.Info);
            }
        }
        catch (HttpRefusal refusal) when (refusal.Limit is not null)
        {
            // There is no memory for the contact, or the queue for thumbnails is full. The next page view asks again.
        }

        PageResult.Protect(visit.Http.Response);
        if (isCacheable)
            visit.Http.Response.Headers.CacheControl = "private, max-age=604800, immutable";
        return thumbnail is null ? Results.Text(DrawInitials(contact.Name), "image/svg+xml") : Results.Bytes(thumbnail.Body, thumbnail.ContentType);
    }

    private async Task<IResult> UploadAsync(Visit visit)
    {
        var form = new FileForm(visit);
        var longest = (int)Math.Min(visit.Http.Request.ContentLength ?? long.MaxValue, ThumbnailLimits.PhotoBytes);
        RequestBudget.Of(visit.Http).Reserve(RequestBudget.BodyCopies * longest);
        if (await form.ReadFileAsync() is not { } file)
            return Refuse(visit, "portrait.no-file");
        using var buffer = new MemoryStream(longest);
        try
        {
            await using var limited = new LimitedStream(file.Body, ThumbnailLimits.PhotoBytes);
            await limited.CopyToAsync(buffer, visit.Cancellation);
        }
        catch (HttpRefusal)
        {
            return Refuse(visit, "portrait.too-large", visit.Words.Bytes(ThumbnailLimits.PhotoBytes));
        }

        if (await WholeItem.FindAsync(visit, Kind) is not { } item)
            return visit.NotFound();
        var bytes = buffer.ToArray();
        var tag = Convert.ToHexStringLower(SHA256.HashData(bytes))[..ETag.Length];
        if (await ScaleAsync(visit, item.Info with { ETag = new ETag(tag) }, bytes, StoredSize) is not { } scaled)
            return Refuse(visit, "portrait.no-picture");
        var fields = new Dictionary<string, StringValues> { ["request"] = form.Field("request"), ["version"] = form.Field("version"), ["picture"] = tag };
        visit.Resume(new FormCollection(fields));
        return await SaveAsync(visit, (scaled.ContentType, scaled.Body));
    }

    private async Task<IResult> SaveAsync(Visit visit, (string Type, byte[] Bytes)? picture)
    {
        // A conflict is refused here, because the conflict page cannot carry a file. A second click finds its portrait stored, which is no conflict.
        if (await WholeItem.FindAsync(visit, Kind) is { } now && now.Info.ETag != ItemWriter.VersionOf(visit) && !Apply(now.Body).SequenceEqual(now.Body))
            return Refuse(visit, "item.not-deleted.text");
        return await writer.SaveAsync(visit, new ItemEdit(Kind, Apply, (item, undo) => visit.Saved(PageOf(visit), ItemTitle.Of(item.Body), undo)));

        byte[] Apply(byte[] body) => ContactEdit.SetPortrait(body, picture);
    }

    /// <summary>Scales a picture as photos are: with their cache, their limits and without metadata.</summary>
    /// <returns><see langword="null"/> if it is no picture, is damaged or is beyond the limits.</returns>
    private async Task<Thumbnail?> ScaleAsync(Visit visit, ItemInfo owner, byte[] picture, int size)
    {
        var photo = new Item { Info = owner with { Length = picture.Length, Content = null }, Body = picture };
        try
        {
            return await thumbnails.GetAsync(visit.Subscriber, photo, size, visit.Cancellation);
        }
        catch (HttpRefusal refusal) when (refusal.Status == StatusCodes.Status422UnprocessableEntity)
        {
            return null;
        }
    }

    private static string DrawInitials(string name) => $"""
        <svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 40 40"><rect width="40" height="40" fill="#dfeef0"/><text x="20" y="25" fill="#0b6070"
        text-anchor="middle" font-family="system-ui, sans-serif" font-size="14" font-weight="600">{WebUtility.HtmlEncode(ContactDigest.InitialsOf(name))}</text>
        </svg>
        """;

    private static string PageOf(Visit visit) => ItemAddress.Of(new CollectionId(Kind, visit.Route("collection")), new ItemName(visit.Route("item")));

    private static IResult Refuse(Visit visit, string key, params object[] values) =>
        visit.Tell(PageOf(visit), new Notice(visit.Words["double.changed"], visit.Words[key, values], null) { Kind = "wrong" });
}
