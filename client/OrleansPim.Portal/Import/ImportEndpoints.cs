using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>The import form.</summary>
/// <param name="Form">The choices of an earlier attempt whose file must be selected again.</param>
/// <param name="Details">The lists of the import that has just completed.</param>
/// <param name="MaximumLength">The longest file that the account can import, in bytes.</param>
internal sealed record ImportView(ImportForm Form, ImportDetails? Details, long MaximumLength);

/// <summary>The view model of an import's preview.</summary>
/// <param name="File">The file.</param>
/// <param name="Choices">The options with which the file was read.</param>
/// <param name="Report">The report on the file's contents.</param>
/// <param name="Result">Its products and sizes.</param>
internal sealed record PreviewView(KeptFile File, ImportChoices Choices, ImportReport Report, ImportResultModel Result);

/// <summary>Previews and imports files, and reports the progress.</summary>
internal sealed class ImportEndpoints(FileImport import, RunningImports running, ArchiveSpools spools, TimeProvider time, IOptions<GatewayOptions> options)
    : IPortalArea
{
    public const string Start = "/import", Progress = "/import/progress", DetailsParameter = "details";

    private const string Preview = "/import/preview";

    /// <summary>The bytes allowed for the form's other fields, in addition to the file.</summary>
    private const int FormBytes = 64 * 1024;

    public void Map(PortalRoutes routes)
    {
        routes.Get(Start, ShowAsync);
        routes.PostFiles(Start, ScriptedUpload.Wrap(Understood(visit => FileForm.IsSent(visit.Http.Request) ? ReceiveAsync(visit) : ConfirmAsync(visit))));
        routes.Get(Preview, Understood(PreviewAsync));
        routes.Get(Progress, visit => Task.FromResult(SendProgress(visit)));
    }

    private async Task<IResult> ShowAsync(Visit visit) => running.TakeUnseen(visit.Subscriber.Id) is { } outcome && visit.Notice is null
        ? visit.Tell(outcome.Address, outcome.Notice)
        : visit.Show<ImportPage>(new ImportView(
            ImportForm.Read(visit.Query),
            await ImportDetails.TryReadAsync(visit, visit.Query(DetailsParameter)),
            ImportLimits.ArchiveBytesOf(visit.Info, options.Value.SubscriberQuota)));

    private IResult SendProgress(Visit visit)
    {
        PageResult.Protect(visit.Http.Response);
        var status = running.List(visit).Find(one => one.Interrupted is null);
        return Results.Json(new { running = status is not null, text = status?.TextIn(visit.Words), percent = status?.Percent });
    }

    private async Task<IResult> ReceiveAsync(Visit visit)
    {
        // Otherwise a part of 50 GB would take the gateway's disk for hours before it is refused.
        var maximumLength = ImportLimits.ArchiveBytesOf(visit.Info, options.Value.SubscriberQuota);
        if (visit.Http.Request.ContentLength > maximumLength + FormBytes)
            return Refuse(visit, "import.too-large", visit.Words.Bytes(maximumLength));
        var parts = new FileForm(visit);
        using var spool = spools.Open(visit.Subscriber.Id, visit.Http.Request.ContentLength, maximumLength);
        if (await parts.ReadFileAsync() is not { } sent)
            return Refuse(visit, "import.no-file");
        await spool.CopyFromAsync(sent.Body, visit.Cancellation);

        // The choices and the button follow the file in the form, so the rest of the form must be read.
        if (await parts.ReadFileAsync() is not null || spool.File.Length == 0)
            return Refuse(visit, "import.not-understood");
        var (file, form) = (new KeptFile(ItemTitle.Shorten(sent.Name), null, spool.Id), ImportForm.Read(parts.Field));
        if (parts.Field("do") == "import" && !await MayNotFitAsync(visit, spool.File))
        {
            var intention = ItemWriter.RequestIdOf(parts.Request, spool.Id);
            return await RunAsync(visit, intention, file, async call =>
            {
                if (await new ImportRun(visit, call, file, form, time).RunAsync(import, spool) is { } outcome)
                    return outcome;
                return AskForEncoding(visit, await KeepAsync(visit, file, spool, call.Cancellation), form);
            });
        }

        return ToPreview(visit, await KeepAsync(visit, file, spool, visit.Cancellation), form);
    }

    /// <summary>Keeps an upload for its preview: in the regions if it fits there, and otherwise on this gateway.</summary>
    private async Task<KeptFile> KeepAsync(Visit visit, KeptFile file, ArchiveSpool spool, CancellationToken cancellationToken)
    {
        var length = spool.File.Length;
        spool.IsKept = length > KeptFile.MaximumLength || visit.Info.Bytes + length > (visit.Info.Plan?.Quota ?? options.Value.SubscriberQuota);
        if (spool.IsKept)
            return file;
        spool.File.Position = 0;
        return new KeptFile(file.Name, await visit.Subscriber.WriteContentAsync(spool.File, cancellationToken));
    }

    /// <summary>Whether an archive exceeds the free quota. Photos hardly compress, so it then gets the preview, which shows the shortfall.</summary>
    private async Task<bool> MayNotFitAsync(Visit visit, FileStream file) => await FileImport.IsArchiveAsync(file, visit.Cancellation)
        && file.Length > await ImportRoom.FindFreeAsync(visit.Subscriber, options.Value.SubscriberQuota, CollectionId.Photos, visit.Cancellation);

    private async Task<IResult> PreviewAsync(Visit visit)
    {
        var (file, form) = (KeptFile.Open(visit, visit.Query("file")), ImportForm.Read(visit.Query));
        using var spool = file is null ? null : await file.TryReadAsync(visit.Subscriber, spools, visit.Cancellation);
        if (file is null || spool is null)
            return Tell(visit, FileGone(visit, form));
        var call = new ImportCall(visit.Subscriber, visit.Author, visit.Cancellation);
        var (choices, report) = (form.ChoicesFor(visit) with { IsPreview = true }, new ImportReport());
        return visit.Show<PreviewPage>(new PreviewView(file, choices, report, await import.ImportAsync(call, spool.File, choices, report)));
    }

    private async Task<IResult> ConfirmAsync(Visit visit)
    {
        var form = ImportForm.Read(visit.Field);
        if (KeptFile.Open(visit, visit.Field("file")) is not { } file)
            return Tell(visit, FileGone(visit, form));
        if (visit.Field("do") == "dismiss")
        {
            await UnfinishedImport.RemoveAsync(new ImportCall(visit.Subscriber.InBatch(file.Name), visit.Author, visit.Cancellation), file.Name);
            return new SeeOther(SeeOther.Local(visit.Field("back"), Start));
        }

        return visit.Field("do") != "import" ? ToPreview(visit, file, form) : await RunAsync(visit, ItemWriter.RequestIdOf(visit), file, async call =>
        {
            call.Progress.ExpectedItems = int.TryParse(visit.Field("total"), CultureInfo.InvariantCulture, out var total) ? total : 0;
            using var spool = await file.TryReadAsync(visit.Subscriber, spools, call.Cancellation);
            if (spool is null)
                return FileGone(visit, form);
            return await new ImportRun(visit, call, file, form, time).RunAsync(import, spool) ?? AskForEncoding(visit, file, form);
        });
    }

    private async Task<IResult> RunAsync(Visit visit, RequestId intention, KeptFile file, Func<ImportCall, Task<ImportOutcome>> run) =>
        Tell(visit, await running.RunAsync(visit, intention, file.Name, run));

    private static SeeOther ToPreview(Visit visit, KeptFile file, ImportForm form) => new(PreviewAddress(visit, file, form));

    private static string PreviewAddress(Visit visit, KeptFile file, ImportForm form) => Preview + form.ToQuery().Add("file", file.Close(visit));

    private static ImportOutcome AskForEncoding(Visit visit, KeptFile file, ImportForm form) =>
        new(PreviewAddress(visit, file, form), new Notice(visit.Words["import.not-done"], null, null) { Kind = "wrong" });

    private static Func<Visit, Task<IResult>> Understood(Func<Visit, Task<IResult>> answer) => async visit =>
    {
        try
        {
            return await answer(visit);
        }
        catch (HttpRefusal refusal) when (refusal.Status == StatusCodes.Status400BadRequest)
        {
            return Refuse(visit, "import.not-understood");
        }
    };

    private static ImportOutcome FileGone(Visit visit, ImportForm form) => new(Start + form.ToQuery(), Refusal(visit, "import.file-gone"));

    private static Notice Refusal(Visit visit, string key, params object[] values) =>
        new(visit.Words["import.not-done"], visit.Words[key, values], null) { Kind = "wrong" };

    private static IResult Refuse(Visit visit, string key, params object[] values) => visit.Tell(Start, Refusal(visit, key, values));

    private static IResult Tell(Visit visit, ImportOutcome outcome) => visit.Tell(outcome.Address, outcome.Notice);
}
