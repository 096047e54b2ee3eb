using System.Text;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Splits the files of other programs into contacts, events and tasks.</summary>
internal sealed class ForeignReader(ImportCall call, ImportTally tally, ImportMemory memory, GatewayOptions options, ImportChoices choices, TimeProvider time)
{
    public Task<SavedText> OpenAsync(Stream file) => SavedText.OpenAsync(file, choices.Charset, call.Cancellation);

    /// <summary>A malformed card throws only from its own <see cref="ForeignObject.Mend"/>, so the others can be read.</summary>
    public async IAsyncEnumerable<ForeignObject> ReadCardsAsync(SavedText file, Action<string>? remark)
    {
        var cards = new CardFileReader(file.Bytes, options.MaximumItemLength);
        while (await cards.ReadAsync(call.Cancellation) is { } read)
        {
            if (cards.IsCutOff)
                throw CutOffFile.Refusal(read, file.Encoding);
            byte[] card = cards.IsFollowed ? [.. read, .. "\r\nEND:VCARD\r\n"u8] : read;
            yield return new ForeignObject(
                card, cards.IsTooLong ? () => throw HttpRefusal.TooLarge(options.MaximumItemLength) : () => ForeignCard.Mend(card, file.Encoding, remark))
            {
                Encoding = file.Encoding,
            };
        }
    }

    /// <summary>Decodes the cards of a file without keeping them. Other faults are reported when the file is imported.</summary>
    /// <exception cref="DecoderFallbackException">A card is not in the file's encoding.</exception>
    public async Task CheckCardsAsync(SavedText file, int maximumCount)
    {
        try
        {
            await foreach (var contact in ReadCardsAsync(file, null).Take(maximumCount))
            {
                memory.ReserveItem(contact.Source);
                _ = TryMend(contact);
            }
        }
        catch (ContentFormatException)
        {
            // The import ends at the same place.
        }
    }

    /// <param name="path">The path in an archive; <see langword="null"/> for a file that came alone.</param>
    /// <param name="file">The text.</param>
    public async IAsyncEnumerable<ForeignObject> ReadCalendarAsync(string? path, SavedText file)
    {
        var text = LegacyCalendar.Modernize(await ReadAllAsync(file.Bytes, bytes => CalendarFile.CostOf(bytes, file.Encoding)), file.Encoding);
        var method = EventMessage.MethodOf(text);
        var fallback = path is null ? null : NameOfFile(path, text);
        var counter = path is null || TakeoutLayout.FoldersOf(path) is null ? 0 : TakeoutLayout.SplitCounter(Path.GetFileNameWithoutExtension(path)).Counter;
        foreach (var (body, name) in CalendarFile.SplitNamed(text, tally.Note))
        {
            var calendar = method is not null ? null : name is null ? fallback : counter > 0 ? $"{name} ({counter + 1})" : name;
            yield return new ForeignObject(body, () => body) { Method = method, CalendarName = calendar };
        }
    }

    public async IAsyncEnumerable<ForeignObject> ReadGoogleTasksAsync(string path, Stream file)
    {
        var (text, merged) = (await ReadAllAsync(file, bytes => GoogleTasks.CostOf(bytes.Length)), 0);
        foreach (var task in GoogleTasks.Read(text, time.GetUtcNow(), ReportLostRepetition, choices.Zone))
        {
            var source = task.Body ?? Encoding.UTF8.GetBytes($"SUMMARY:{LineText.Escape(task.Title)}");
            if (task.IsMerged)
                merged++;
            else if (task is { Body: null, Error: null })
                tally.Skip($"{path}: {ItemTitle.Shorten(task.Title)}", SkipReason.Deleted);
            else
                yield return new ForeignObject(source, Convert) { CalendarName = task.List };

            byte[] Convert() => task.Body ?? throw new ContentFormatException(task.Error!);
        }

        if (merged > 0)
            tally.Note($"Open occurrences of repeating tasks that are not imported separately: {merged}.", new ImportRemark("occurrences", merged));

        void ReportLostRepetition(string title) => tally.Note(
            $"The task \"{ItemTitle.Shorten(title)}\" no longer repeats, because its schedule is missing or not supported.",
            new ImportRemark("repeating-task", ItemTitle.Shorten(title)));
    }

    public static IEnumerable<ForeignObject> ReadTable(ContactTable table)
    {
        foreach (var body in table.Read())
            yield return new ForeignObject(body, () => body);
        if (table.FindCutOff() is { } rest)
            throw CutOffFile.Refusal(rest);
    }

    /// <param name="file">The text.</param>
    /// <param name="isInArchive">Whether it may be unrelated to the import. A file that came alone is meant, even if its headings cannot be read yet.</param>
    /// <returns><see langword="null"/> if the text is not a table of contacts.</returns>
    public async Task<ContactTable?> FindTableAsync(SavedText file, bool isInArchive)
    {
        var bytes = await ReadAllAsync(file.Bytes, all => ContactTable.CostOf(all.Length));
        try
        {
            return ContactTable.Find(StrictText.Read(bytes, file.Encoding));
        }
        catch (DecoderFallbackException) when (bytes.AsSpan().Contains((byte)0))
        {
            // No choice of an encoding makes a table of a picture.
            return null;
        }
        catch (DecoderFallbackException) when (isInArchive && ContactTable.Find(StrictText.Show(bytes, file.Encoding)) is null)
        {
            // An encoding that is chosen for an unrelated table would garble the files beside it.
            return null;
        }
    }

    /// <summary>Passes each readable contact of a file to a caller that only looks ahead. Faults are reported when the file is imported.</summary>
    public async Task PeekContactsAsync(ArchiveFile file, Action<VCard> found)
    {
        try
        {
            await file.ReadTextAsync(ImportLimits.ArchiveBytes, null, PeekAsync, call.Cancellation);
        }
        catch (Exception exception) when (
            exception is HttpRefusal or ContentFormatException or InvalidDataException or DecoderFallbackException && !ImportMemory.IsRefusal(exception))
        {
            // The contacts before the fault have been passed on.
        }

        memory.EndFile();

        async Task<bool> PeekAsync(Stream bytes)
        {
            await using var text = await OpenAsync(bytes);
            var contacts = ForeignImport.KindOf(file.Path) is not null ? ReadCardsAsync(text, null)
                : (await FindTableAsync(text, isInArchive: true) is { } table ? ReadTable(table) : []).ToAsyncEnumerable();
            await foreach (var contact in contacts)
            {
                memory.ReserveItem(contact.Source);
                if (TryRead(contact) is { } card)
                    found(card);
            }

            return true;
        }
    }

    private static VCard? TryRead(ForeignObject contact)
    {
        try
        {
            return VCard.Read(contact.Mend());
        }
        catch (Exception exception) when (exception is HttpRefusal or ContentFormatException)
        {
            return null;
        }
    }

    private static byte[]? TryMend(ForeignObject contact)
    {
        try
        {
            return contact.Mend();
        }
        catch (Exception exception) when (exception is HttpRefusal or ContentFormatException)
        {
            return null;
        }
    }

    /// <summary>The name for a calendar that states none. Some programs write one file for each event, and those are no calendars.</summary>
    private static string? NameOfFile(string path, byte[] text) => TakeoutLayout.FoldersOf(path) is [_] || CalendarFile.HasSeveralUids(text)
        ? CalendarFile.CleanName(Path.GetFileNameWithoutExtension(path))
        : null;

    /// <summary>Reads a file whole, and reserves what splitting it takes.</summary>
    private async Task<byte[]> ReadAllAsync(Stream file, Func<byte[], long> costOf)
    {
        await using var limited = new LimitedStream(file, CalendarFile.MaximumLength);
        var bytes = await memory.ReadAllAsync(limited, call.Cancellation);
        memory.ReserveFile(costOf(bytes));
        return bytes;
    }
}

/// <summary>One contact, event or task of a file.</summary>
/// <param name="Source">As it was written.</param>
/// <param name="Mend">Converts it to a body that can be stored.</param>
internal readonly record struct ForeignObject(byte[] Source, Func<byte[]> Mend)
{
    /// <summary>The encoding of <see cref="Source"/>; <see langword="null"/> for UTF-8.</summary>
    public Encoding? Encoding { get; init; }

    /// <summary>The method of a scheduling message; <see langword="null"/> for an export.</summary>
    public string? Method { get; init; }

    /// <summary>The name of the calendar or task list that it was exported from, if known.</summary>
    public string? CalendarName { get; init; }
}
