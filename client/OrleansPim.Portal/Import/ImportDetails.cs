using System.Text.Json;
using OrleansPim.Formats.Fields;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Collections;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Import;

/// <summary>What the preview and the result of an import list beside the imported items.</summary>
/// <remarks>A URL has no room for a result's lists, so they are stored as unreferenced content, which any gateway can read.</remarks>
/// <param name="Warnings">Sentences in the reader's language.</param>
/// <param name="Remarks">Less important ones.</param>
/// <param name="RefusedCount">How many items and files could not be imported.</param>
/// <param name="Refused">The first of them.</param>
/// <param name="Skipped">The other files that were skipped.</param>
internal sealed record ImportDetails(
    List<string> Warnings, List<ShownRemark> Remarks, int RefusedCount, List<ReportedRefusal> Refused, IReadOnlyList<SkippedGroup> Skipped)
{
    public const int MaximumText = 400;

    /// <summary>The hidden photos and deleted items that were skipped. Gateways before 0.6.0 have no texts for these reasons, and ignore this list.</summary>
    public IReadOnlyList<SkippedGroup> Withheld { get; init; } = [];

    public static ImportDetails Of(ImportReport report, Visit visit, bool isPreview)
    {
        var (words, tense) = (visit.Words, isPreview ? "will" : "did");
        var targets = visit.Info.Collections.Select(collection => collection.Id).Where(report.Targets.Contains).ToList();
        var calendars = targets.FindAll(id => id.Kind == CollectionKind.Calendar).ConvertAll(id => words["import.quoted", NameOf(visit, id)]);
        var others = report.NewCalendars.Where(one => one.Component != VCard.ComponentName).Select(one => words["import.quoted", one.Name]);
        var all = words.List([.. calendars, .. others]);
        ShownRemark[] existing = isPreview && calendars.Count > 0 ? [new(words["import.targets", all], IsEnglish: false)] : [];
        var created = report.NewCalendars.GroupBy(calendar => calendar.Component, calendar => words["import.quoted", calendar.Name])
            .Select(names => new ShownRemark(words.Count($"import.{tense}-create.{names.Key}", names.Count(), words.List([.. names])), IsEnglish: false));
        var (albums, titles) = (report.NewAlbums.Count, report.NewAlbums.Named.ConvertAll(title => words["import.quoted", ItemTitle.Shorten(title)]));
        if (albums > 0)
            created = created.Append(new(words.Count($"import.{tense}-create.album", albums, words.List(titles, albums - titles.Count)), IsEnglish: false));
        var remarks = report.Remarks.Select(remark => new ShownRemark(
            ItemTitle.Cut(remark.Kind is null ? $"{remark.Values[0]}" : words[$"import.remark.{remark.Kind}", remark.Values], MaximumText),
                remark.Kind is null));
        var skipped = report.Skipped.Groups.ToLookup(group => group.Reason is SkipReason.Locked or SkipReason.Archived or SkipReason.DeletedHere);
        var undecodable = report.Undecodable.Named.Where(_ => !isPreview)
            .Select(path => words.Count("import.did.undecodable", report.Undecodable.Count, ItemTitle.Shorten(path)));
        return new(
            [
                .. undecodable,
                .. targets.SelectMany(id => WarnOfReaders(visit, id)),
                .. report.Warnings.Select(one => words.Count($"import.{tense}.{one.Kind}", (int)one.Values[0], SubjectOf(visit, one))),
            ],
            [.. existing, .. created, .. remarks],
            report.Refused.Count,
            [.. report.Refused.Named
                .Select(one => one with { Title = ItemTitle.Cut(one.Title, MaximumText), Reason = ItemTitle.Cut(one.Reason, MaximumText) })],
            [.. skipped[false]])
        {
            Withheld = [.. skipped[true]],
        };
    }

    /// <returns><see langword="null"/> if <see cref="TryStoreAsync"/> did not make the text for this subscriber, or the content is gone.</returns>
    public static async Task<ImportDetails?> TryReadAsync(Visit visit, string text)
    {
        if (visit.Supplies.Envelope.Open<ContentReference>(PurposeOf(visit, visit.Notice), text) is not { } content)
            return null;

        // The factor covers the stored bytes, the parsed strings and the rendered page.
        RequestBudget.Of(visit.Http).Reserve(6 * content.Length);
        using var json = new MemoryStream((int)content.Length);
        foreach (var chunk in content.Chunks)
        {
            if (await visit.Subscriber.ReadChunkAsync(chunk, visit.Cancellation) is not { } part)
                return null;
            await json.WriteAsync(part, visit.Cancellation);
        }

        return JsonSerializer.Deserialize<ImportDetails>(json.GetBuffer().AsSpan(0, (int)json.Length));
    }

    /// <returns>The text that stands for the details in a URL; <see langword="null"/> if there are none, or they cannot be stored.</returns>
    public async Task<string?> TryStoreAsync(Visit visit, Notice notice, CancellationToken cancellationToken)
    {
        if (Warnings.Count + Remarks.Count + RefusedCount + Skipped.Count + Withheld.Count == 0)
            return null;
        using var json = new MemoryStream(JsonSerializer.SerializeToUtf8Bytes(this));
        try
        {
            return visit.Supplies.Envelope.Close(PurposeOf(visit, notice), await visit.Subscriber.WriteContentAsync(json, cancellationToken));
        }
        catch (Exception exception) when (exception is PimException or HttpRefusal)
        {
            // The import is complete, and its notice has the numbers. A preview of the same file has the lists.
            return null;
        }
    }

    /// <summary>What a warning is about: a name, or the first items that differ, each with the labels of its differing values.</summary>
    private static string SubjectOf(Visit visit, ImportRemark warning)
    {
        if (warning.Values is not [int count, List<ImportDifferenceModel> items])
            return ItemTitle.Shorten($"{warning.Values[1]}");
        return visit.Words.List(items.ConvertAll(Describe), count - items.Count);

        string Describe(ImportDifferenceModel item)
        {
            var labels = item.Values.Select(value => DifferingLines.LabelOf(visit.Words, value.Property)).Distinct();
            return $"{visit.Words["import.quoted", visit.TitleOf(item.Name)]} ({ItemTitle.Cut(string.Join(", ", labels), MaximumText)})";
        }
    }

    private static IEnumerable<string> WarnOfReaders(Visit visit, CollectionId target)
    {
        if (CollectionForm.GrantsOf(visit.Info, target).ConvertAll(grant => grant.WithName ?? grant.With.Value) is { Count: > 0 } people)
            yield return visit.Words["import.target-shared", NameOf(visit, target), visit.Words.List(people)];
        if (CollectionForm.LinksOf(visit.Info, target).Count > 0)
            yield return visit.Words["import.target-published", NameOf(visit, target)];
    }

    private static string NameOf(Visit visit, CollectionId collection) => ItemTitle.Shorten(visit.NameOf(collection));

    /// <summary>The details belong to their notice, and are not shown with that of an undo.</summary>
    private static string PurposeOf(Visit visit, Notice? notice) => $"import details {visit.Subscriber.Id} {notice?.Title}";
}

/// <summary>A sentence about an import. Those of the parsers exist only in English.</summary>
internal sealed record ShownRemark(string Text, bool IsEnglish);
