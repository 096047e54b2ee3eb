using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>Imports the file that comes as the body of a request.</summary>
internal sealed class ImportEndpoint(FileImport import)
{
    public async Task<Ok<ImportResultModel>> ImportAsync(HttpContext http, string? existing, string? charset, string? preview)
    {
        var call = JsonCall.Of(http);
        var target = new ImportCall(call.Subscriber.InBatch(fileName: null), call.Device, call.Cancellation);
        var replaces = existing switch
        {
            null or "keep" => false,
            "replace" => true,
            _ => throw HttpRefusal.BadRequest("The existing parameter must be keep or replace."),
        };

        var isPreview = preview switch
        {
            null or "false" => false,
            "true" => true,
            _ => throw HttpRefusal.BadRequest("The preview parameter must be true or false."),
        };
        var old = charset is null ? null
            : CodePages.Find(charset) ?? throw HttpRefusal.BadRequest("Unknown character set. Valid examples are windows-1250, iso-8859-2 and shift_jis.");
        await using (var file = await ArchiveSpool.ReadAsync(BodyReader.OpenUpload(http), call.Cancellation))
            return TypedResults.Ok(await import.ImportAsync(target, file, new ImportChoices(replaces, isPreview, old)));
    }
}
