using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OrleansPim.Formats.Charsets;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Imports the file that comes as the body of a request.</summary>
internal sealed class ImportEndpoint(FileImport import, ArchiveSpools spools, IOptions<GatewayOptions> options)
{
    private const string Keep = "keep", Replace = "replace", Skip = "skip", Restore = "restore";

    public async Task<Ok<ImportResultModel>> ImportAsync(
        HttpContext http,
        [TextParameter("Whether to keep (the default) or replace existing items.", Keep, Replace)] string? existing,
        [TextParameter("The encoding of all text files without a byte order mark, such as windows-1252. The default is UTF-8.")] string? charset,
        [TextParameter("Whether to only report what would be imported, without storing anything.", "true", "false")] string? preview,
        [TextParameter("The products to leave out, separated by commas: contacts, events, tasks, photos, hiddenPhotos or drive.")] string? without,
        [TextParameter("Whether to skip or restore items deleted after an earlier import. Only archives skip by default.", Skip, Restore)] string? deleted,
        [TextParameter("The differences whose imported values are stored: their ids, separated by commas, or all.")] string? take,
        [TextParameter("The encoding of the file names in an archive from Windows, such as ibm850. The default is UTF-8.")] string? nameCharset)
    {
        var call = JsonCall.Of(http);
        var target = new ImportCall(call.Subscriber.InBatch(fileName: null), call.Device, call.Cancellation);
        var replaces = existing switch
        {
            null or Keep => false,
            Replace => true,
            _ => throw HttpRefusal.BadRequest("The existing parameter must be keep or replace."),
        };

        var isPreview = preview switch
        {
            null or "false" => false,
            "true" => true,
            _ => throw HttpRefusal.BadRequest("The preview parameter must be true or false."),
        };
        bool? restores = deleted switch
        {
            null => null,
            Skip => false,
            Restore => true,
            _ => throw HttpRefusal.BadRequest("The deleted parameter must be skip or restore."),
        };
        var leftOut = ImportProducts.Parse(without);
        var (encoding, nameEncoding) = (ReadEncoding(charset), ReadEncoding(nameCharset));
        if (nameEncoding is not null && StrictText.IsWide(nameEncoding))
            throw HttpRefusal.BadRequest("The file names in an archive cannot be UTF-16 or UTF-32.");
        var info = await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation);
        var maximumLength = ImportLimits.ArchiveBytesOf(info, options.Value.SubscriberQuota);
        if (http.Request.ContentLength > maximumLength)
            throw HttpRefusal.TooLarge(maximumLength);
        using var spool = spools.Open(call.Subscriber.Id, http.Request.ContentLength, maximumLength);
        await spool.CopyFromAsync(BodyReader.OpenUpload(http), call.Cancellation);

        // A single calendar file goes to the default calendar, whatever name it states, because callers look for its events there.
        var isCalendar = await ForeignImport.KindOfAsync(spool.File, encoding, call.Cancellation) == CollectionKind.Calendar;
        var choices = new ImportChoices(replaces, isPreview, encoding)
        {
            NameCharset = nameEncoding,
            Calendar = isCalendar ? CollectionId.Calendar : null,
            Without = leftOut,
            Takes = ImportDifferences.ParseChoice(take),

            // A single file restores deleted items by default, because scripts mirror a file by deleting the items and importing it again.
            RestoresDeleted = restores ?? (replaces || !await FileImport.IsArchiveAsync(spool.File, call.Cancellation)),
        };
        return TypedResults.Ok(await import.ImportAsync(target, spool.File, choices));
    }

    private static Encoding? ReadEncoding(string? name)
    {
        if (name is null)
            return null;
        return StrictText.Find(name) ?? throw HttpRefusal.BadRequest("Unknown character set. Valid examples are windows-1250, iso-8859-2 and shift_jis.");
    }
}
