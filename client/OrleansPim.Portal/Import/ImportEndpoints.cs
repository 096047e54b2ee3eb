using Microsoft.Extensions.Options;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>What an import would do.</summary>
/// <param name="Name">Of the file.</param>
/// <param name="Kept">What stands for the file; <see langword="null"/> if it is too long to be kept, and has to be chosen again.</param>
/// <param name="Choices">How it was read.</param>
/// <param name="Report">What is in it.</param>
/// <param name="Skipped">How many files of an archive are nothing for here.</param>
internal sealed record PreviewView(string Name, string? Kept, ImportChoices Choices, ImportReport Report, int Skipped);

/// <summary>Shows what is in a file, and imports it when its owner has seen that.</summary>
internal sealed class ImportEndpoints(FileImport import, RunningImports running, GatewayLimits limits, IOptions<GatewayOptions> options) : IPortalArea
{
    private const string Start = "/import";
    private const string Preview = "/import/preview";
    private const int MaximumNamed = 3;

    private static readonly string[] Choices = ["book", "calendar", "charset", "apart"];

    public void Map(PortalRoutes routes)
    {
        routes.Get(Start, visit => Task.FromResult(visit.Show<ImportPage>(visit.Info)));
        routes.PostFiles(Start, Understood(visit => FileForm.IsSent(visit.Http.Request) ? ReceiveAsync(visit) : ConfirmAsync(visit)));
        routes.Get(Preview, Understood(PreviewAsync));
    }

    private async Task<IResult> ReceiveAsync(Visit visit)
    {
        var form = new FileForm(visit);
        await using var spool = new ArchiveSpool(limits, visit.Subscriber.Id, visit.Http.Request.ContentLength);
        if (await form.ReadFileAsync() is not { } sent)
            return Refuse(visit, "import.no-file");
        await spool.CopyFromAsync(sent.Body, visit.Cancellation);
        var file = spool.File;

        // The choices and the button stand below the file.
        if (await form.ReadFileAsync() is not null || file.Length == 0)
            return Refuse(visit, "import.not-understood");
        var name = ItemTitle.Shorten(sent.Name);
        if (form.Field("do") == "import")
            return Tell(visit, await ImportAsync(visit, name, file, ChoicesOf(visit, form.Field), visit.Cancellation));
        if (file.Length > KeptFile.MaximumLength || visit.Info.Bytes + file.Length > options.Value.SubscriberQuota)
            return await ShowAsync(visit, name, null, file, form.Field);
        var kept = new KeptFile(name, await visit.Subscriber.WriteContentAsync(file, visit.Cancellation));
        return ToPreview(kept.Close(visit), form.Field);
    }

    private async Task<IResult> PreviewAsync(Visit visit)
    {
        if (KeptFile.Open(visit, visit.Query("file")) is not { } kept)
            return Refuse(visit, "import.file-gone");
        await using var spool = new ArchiveSpool(limits, visit.Subscriber.Id, kept.Content.Length);
        return await kept.TryCopyAsync(visit.Subscriber, spool, visit.Cancellation)
            ? await ShowAsync(visit, kept.Name, visit.Query("file"), spool.File, visit.Query)
            : Refuse(visit, "import.file-gone");
    }

    private async Task<IResult> ConfirmAsync(Visit visit)
    {
        if (KeptFile.Open(visit, visit.Field("file")) is not { } kept)
            return Refuse(visit, "import.file-gone");
        if (visit.Field("do") != "import")
            return ToPreview(visit.Field("file"), visit.Field);
        return Tell(visit, await running.RunAsync(visit.Subscriber.Id, ItemWriter.IntentionOf(visit), async cancellationToken =>
        {
            await using var spool = new ArchiveSpool(limits, visit.Subscriber.Id, kept.Content.Length);
            return await kept.TryCopyAsync(visit.Subscriber, spool, cancellationToken)
                ? await ImportAsync(visit, kept.Name, spool.File, ChoicesOf(visit, visit.Field), cancellationToken)
                : Refusal(visit, "import.file-gone");
        }));
    }

    private async Task<IResult> ShowAsync(Visit visit, string name, string? kept, FileStream file, Func<string, string> field)
    {
        var call = new ImportCall(visit.Subscriber, visit.Author, visit.Cancellation);
        var (choices, report) = (ChoicesOf(visit, field) with { IsPreview = true }, new ImportReport(call));
        var result = await import.ImportAsync(call, file, choices, report);
        return visit.Show<PreviewPage>(new PreviewView(name, kept, choices, report, result.Skipped));
    }

    private async Task<Notice> ImportAsync(Visit visit, string name, FileStream file, ImportChoices choices, CancellationToken cancellationToken)
    {
        var call = new ImportCall(visit.Subscriber.InBatch(name), visit.Author, cancellationToken);
        var (words, report) = (visit.Words, new ImportReport(call));
        var result = await import.ImportAsync(call, file, choices, report);
        var named = report.Refused.Named.Take(MaximumNamed).Select(refusal => ItemTitle.Shorten(visit.TitleOf(refusal.Title), ItemTitle.MaximumLength / 2)).ToList();
        string[] more =
        [
            result.Merged == 0 ? string.Empty : words.Count("import.completed", result.Merged),
            result.Kept == 0 ? string.Empty : words.Count("import.kept", result.Kept),
            result.Refused == 0 ? string.Empty : words["import.left-out", words.List(named, result.Refused - named.Count)],
        ];
        return new Notice(
            result.Stored == 0 ? words["import.nothing-new"] : words.Count("import.added", result.Stored),
            string.Join(' ', more.Where(sentence => sentence.Length > 0)) is { Length: > 0 } text ? text : null,
            result.Undo is { Entries: var entries } ? Undo.Of(visit.Author, entries.Chunk(2).Select(run => (run[0], run[1]))) : null);
    }

    /// <exception cref="HttpRefusal">The address book or calendar is gone.</exception>
    private static ImportChoices ChoicesOf(Visit visit, Func<string, string> field)
    {
        return new(Replaces: false, IsPreview: false, field("charset") is { Length: > 0 } charset ? CodePages.Find(charset) : null)
        {
            Book = Find(CollectionId.Contacts, field("book")),
            Calendar = Find(CollectionId.Calendar, field("calendar")),
            Merges = field("apart").Length == 0,
        };

        CollectionId Find(CollectionId usual, string name) =>
            name.Length == 0 ? usual : visit.Collections(usual.Kind).Find(collection => collection.Id.Name == name)?.Id ?? throw HttpRefusal.NotFound();
    }

    private static SeeOther ToPreview(string kept, Func<string, string> field) => new(
        Preview + QueryString.Create(Choices.Where(name => field(name).Length > 0).Select(name => KeyValuePair.Create(name, (string?)field(name))).Append(new("file", kept))));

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

    private static Notice Refusal(Visit visit, string key) => new(visit.Words["import.not-done"], visit.Words[key], null) { Kind = "wrong" };

    private static IResult Refuse(Visit visit, string key) => Tell(visit, Refusal(visit, key));

    private static IResult Tell(Visit visit, Notice notice) => visit.Tell(Start, notice);
}
