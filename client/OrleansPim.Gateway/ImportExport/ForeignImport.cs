using System.Text;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores what the files of other programs hold: a whole address book or calendar in one file becomes an item for each contact, event and task.</summary>
/// <remarks>An item that cannot be stored is reported with its position in the file and its name, and the import continues.</remarks>
internal sealed class ForeignImport(
    ForeignReader reader, ContactImport contacts, EventImport events, ImportTally tally, ImportAllowance allowance, ImportMemory memory,
    GatewayOptions options, ImportChoices choices)
{
    /// <summary>What reports call a file that is not part of an archive.</summary>
    public const string WholeBody = "the file";

    /// <summary>How many contacts that refer to others may wait until all are stored. Further ones are stored as they come.</summary>
    private const int MaximumWaiting = 1_000;

    private readonly List<(string Path, CollectionId? Target, ForeignObject Read)> _waiting = [];

    /// <summary>The kind of items that a file's extension indicates; <see langword="null"/> unless it is a vCard or calendar file.</summary>
    public static CollectionKind? KindOf(string path) => Path.GetExtension(path).ToUpperInvariant() switch
    {
        // No legitimate archive has ".." in a path.
        _ when path.Split('/', '\\').Contains("..") => null,
        ".VCF" => CollectionKind.AddressBook,
        ".ICS" or ".VCS" => CollectionKind.Calendar,
        _ => null,
    };

    /// <summary>The kind of items that a file's first bytes indicate; <see langword="null"/> unless it is a vCard or calendar file.</summary>
    public static async Task<CollectionKind?> KindOfAsync(Stream file, Encoding? named, CancellationToken cancellationToken)
    {
        const int StartLength = 128;
        var start = new byte[StartLength];
        var length = await file.ReadAtLeastAsync(start, StartLength, throwOnEndOfStream: false, cancellationToken);
        file.Position = 0;
        var text = StrictText.Show(start.AsSpan(0, length), StrictText.Choose(start, named)).TrimStart('\uFEFF', ' ', '\t', '\r', '\n');
        return text.StartsWith("BEGIN:VCARD", StringComparison.OrdinalIgnoreCase) ? CollectionKind.AddressBook
            : text.StartsWith("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase) ? CollectionKind.Calendar
            : null;
    }

    /// <summary>Refuses a vCard file with a card in another encoding. Unlike other files, it is stored while it is read, so this comes first.</summary>
    /// <exception cref="HttpRefusal">It is not in the expected encoding.</exception>
    public Task CheckCardsAsync(string path, Stream file) => DecodeAsync(path, file, async text =>
    {
        await reader.CheckCardsAsync(text, allowance.Objects);
        return true;
    });

    /// <summary>Stores all that a file holds.</summary>
    /// <param name="path">What to call the file.</param>
    /// <param name="kind">What it holds.</param>
    /// <param name="target">Where to; <see langword="null"/> for the collections that the choices or the file name.</param>
    /// <param name="file">The file.</param>
    /// <exception cref="HttpRefusal">It holds nothing of the kind, is too long, or is not in the expected encoding.</exception>
    public Task ImportAsync(string path, CollectionKind kind, CollectionId? target, Stream file) => DecodeAsync(path, file, async text =>
    {
        await ImportAsync(path, kind, target, kind == CollectionKind.AddressBook
            ? reader.ReadCardsAsync(text, tally.Note)
            : reader.ReadCalendarAsync(path == WholeBody ? null : path, text));
        return true;
    });

    /// <summary>Stores the task lists of Google Takeout.</summary>
    /// <exception cref="HttpRefusal">The file is too long, or malformed before its first task.</exception>
    public Task ImportGoogleTasksAsync(string path, Stream file) => ImportAsync(path, CollectionKind.Calendar, null, reader.ReadGoogleTasksAsync(path, file));

    /// <summary>Finds the pictures of an archive that belong to its contacts, which then get them.</summary>
    public async Task<ContactPhotos> FindContactPhotosAsync(IEnumerable<ArchiveFile> files) =>
        contacts.Photos = await ContactPhotos.FindAsync(files, reader.PeekContactsAsync);

    /// <summary>Stores the contacts of a table.</summary>
    /// <param name="path">What to call the file.</param>
    /// <param name="file">The file.</param>
    /// <returns>Whether it is such a table.</returns>
    /// <exception cref="HttpRefusal">It holds no contacts, is too long, or is not in the expected encoding.</exception>
    public Task<bool> TryImportTableAsync(string path, Stream file) => DecodeAsync(path, file, async text =>
    {
        if (await reader.FindTableAsync(text, isInArchive: path != WholeBody) is not { } table)
            return false;
        await ImportAsync(path, CollectionKind.AddressBook, null, ForeignReader.ReadTable(table).ToAsyncEnumerable());
        if (table.FindShortened() is { } number)
            tally.Note(
                $"A spreadsheet dropped digits from phone numbers such as {number}. "
                + "Save the column as text and import the file again.", new ImportRemark("shortened", number));
        if (table.FindShort() is { } last)
            tally.Note(
                $"The last row, {ForeignName.Of(last)}, ends before the last column. "
                + "If the file is truncated, undo the import before you import the complete file.", new ImportRemark("short-row", ForeignName.Of(last)));
        if (table.SkippedTotal is { } total)
            tally.Note($"The row \"{total}\" was skipped, because it is a row of totals.", null);
        var unknown = table.FindUnknown();
        if (unknown.Count > 0)
            tally.Note(
                $"Columns with unrecognized names were skipped: {string.Join(", ", unknown)}.",
                new ImportRemark("columns", string.Join(", ", unknown)));
        return true;
    });

    /// <summary>Stores the deferred contacts that refer to others, now that those are stored, and completes the report.</summary>
    public async Task FinishAsync()
    {
        foreach (var (path, target, read) in _waiting)
            await AddAsync(path, CollectionKind.AddressBook, target, read, isLast: true);
        _waiting.Clear();
        await contacts.FinishAsync();
        events.Finish();
    }

    /// <summary>The item name that phones give to a UID.</summary>
    public static ItemName NameOf(string uid, CollectionKind kind)
    {
        var extension = kind == CollectionKind.AddressBook ? ".vcf" : ".ics";
        return new ItemName((ItemName.IsValidForNew(uid + extension) ? uid : ForeignUid.Of(Encoding.UTF8.GetBytes(uid))) + extension);
    }

    private async Task<bool> DecodeAsync(string path, Stream file, Func<SavedText, Task<bool>> read)
    {
        await using var text = await reader.OpenAsync(file);
        try
        {
            return await read(text);
        }
        catch (DecoderFallbackException)
        {
            var reason = text.Explain(path == WholeBody ? "The file" : path, "charset=");
            throw new HttpRefusal(StatusCodes.Status400BadRequest, reason) { IsUndecodable = true };
        }
    }

    private async Task ImportAsync(string path, CollectionKind kind, CollectionId? target, IAsyncEnumerable<ForeignObject> objects)
    {
        var count = 0;
        try
        {
            await foreach (var read in objects)
            {
                allowance.TakeObject();
                await AddAsync($"{path}, number {++count}", kind, target, read);
                await tally.CheckpointAsync();
            }
        }
        catch (Exception refusal) when (refusal is HttpRefusal or ContentFormatException && !ImportMemory.IsRefusal(refusal))
        {
            if (count == 0)
                throw refusal as HttpRefusal ?? HttpRefusal.BadRequest(refusal.Message);

            // The earlier items are stored, so only the rest of the file is reported as refused.
            var name = (refusal as ContentFormatException)?.Line ?? string.Empty;
            tally.RefuseRest($"{path}, number {count + 1}{(name.Length > 0 ? $", \"{name}\"" : string.Empty)}", new ReportedRefusal(name, ImportFault.CutOff, refusal.Message));
        }

        // Takeout has a file for every calendar and label, even an empty one.
        if (count == 0 && TakeoutLayout.FoldersOf(path) is null)
            throw HttpRefusal.BadRequest(SkippedFiles.TextOf(SkipReason.Empty));
        if (count == 0)
            tally.Skip(path, SkipReason.Empty);
    }

    private async Task AddAsync(string path, CollectionKind kind, CollectionId? target, ForeignObject read, bool isLast = false)
    {
        try
        {
            memory.ReserveItem(read.Source);
            var body = read.Mend();
            if (body.Length > options.MaximumItemLength)
                throw HttpRefusal.TooLarge(options.MaximumItemLength);
            if (kind == CollectionKind.Calendar)
            {
                await events.AddAsync(path, target, read, body);
                return;
            }

            var card = VCard.Read(body);
            if (ContactReferences.Are(card))
            {
                if (!isLast && _waiting.Count < MaximumWaiting)
                {
                    memory.Keep(read.Source.Length);
                    _waiting.Add((path, target, read));
                    return;
                }

                card = VCard.Read(body = contacts.References.Follow(body));
            }

            if (target is null)
                tally.Report?.Choosable.Add(CollectionKind.AddressBook);
            await contacts.AddAsync(path, target ?? choices.Book, body, card);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal) || refusal is ContentFormatException)
        {
            var name = ForeignName.Of(read.Source, read.Encoding);
            tally.Refuse(name.Length > 0 ? $"{path}, {name}" : path, ReportedRefusal.Of(name.Trim('"'), refusal));
        }
    }
}
