using System.Text;
using OrleansPim.Formats.ContactTables;
using OrleansPim.Formats.Editing;
using OrleansPim.Formats.Fields;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores what the files of other programs hold: a whole address book or calendar in one file becomes an item for each contact, event and task.</summary>
/// <remarks>What cannot be stored is told of with its number in the file and its name, and the others are stored without it.</remarks>
/// <param name="call">Whose request.</param>
/// <param name="collections">Makes what there is to put them into.</param>
/// <param name="batch">Stores them.</param>
/// <param name="tally">Counts and names.</param>
/// <param name="allowance">What may still be read.</param>
/// <param name="options">The longest item.</param>
/// <param name="choices">The character set, where to, and whether people are put together.</param>
internal sealed class ForeignImport(
    ImportCall call, ImportCollections collections, ImportBatch batch, ImportTally tally, ImportAllowance allowance, GatewayOptions options,
    ImportChoices choices)
{
    private readonly KnownContacts _known = new(call);
    /// <summary>How many contacts wait at most until all people are known of whom they speak; further ones are taken as they come.</summary>
    private const int MaximumWaiting = 1_000;

    private readonly SharedUids _uids = new();
    /// <summary>How many events that are there already are looked at, to tell whether the file has newer ones.</summary>
    private const int MaximumCompared = 200;

    private readonly ContactReferences _references = new();
    private readonly KnownEvents _events = new(call);
    private int _compared;
    private int _newer;
    private readonly List<(string Path, CollectionId Target, ForeignObject Read)> _waiting = [];
    private readonly RereadBudget _rereads = new();

    /// <summary>What a file of that name may hold; <see langword="null"/> if none of this is for it.</summary>
    public static CollectionKind? KindOf(string path) => Path.GetExtension(path).ToUpperInvariant() switch
    {
        // Nobody who packs in good faith names a folder above.
        _ when path.Split('/', '\\').Contains("..") => null,
        ".VCF" => CollectionKind.AddressBook,
        ".ICS" or ".VCS" => CollectionKind.Calendar,
        _ => null,
    };

    /// <summary>What a file holds, by how it begins; <see langword="null"/> if it is none of another program.</summary>
    public static async Task<CollectionKind?> KindOfAsync(Stream file, CancellationToken cancellationToken)
    {
        const int StartLength = 128;
        var start = new byte[StartLength];
        var length = await file.ReadAtLeastAsync(start, StartLength, throwOnEndOfStream: false, cancellationToken);
        file.Position = 0;
        var text = (SavedText.FindWide(start) ?? Encoding.UTF8).GetString(start, 0, length).TrimStart('\uFEFF', ' ', '\t', '\r', '\n');
        return text.StartsWith("BEGIN:VCARD", StringComparison.OrdinalIgnoreCase) ? CollectionKind.AddressBook
            : text.StartsWith("BEGIN:VCALENDAR", StringComparison.OrdinalIgnoreCase) ? CollectionKind.Calendar
            : null;
    }

    /// <summary>Stores all that a file holds.</summary>
    /// <param name="path">What to call the file.</param>
    /// <param name="kind">What it holds.</param>
    /// <param name="target">Where to; <see langword="null"/> for the collections that every subscriber has.</param>
    /// <param name="census">What in it is no UTF-8.</param>
    /// <param name="file">The file.</param>
    /// <exception cref="HttpRefusal">It holds nothing of the kind, or is too long.</exception>
    public async Task ImportAsync(string path, CollectionKind kind, CollectionId? target, CodePageCensus census, Stream file)
    {
        var old = FindCharset(path, census);
        await using (var text = await SavedText.OpenAsync(file, call.Cancellation))
            await ImportAsync(path, kind, target, kind == CollectionKind.AddressBook ? ReadCardsAsync(text, old) : ReadCalendarAsync(text, old));
    }

    /// <summary>Stores the contacts of a table.</summary>
    /// <param name="path">What to call the file.</param>
    /// <param name="census">What in it is no UTF-8.</param>
    /// <param name="file">The file.</param>
    /// <returns>Whether it is such a table.</returns>
    /// <exception cref="HttpRefusal">It holds no contacts, or is too long.</exception>
    public async Task<bool> TryImportTableAsync(string path, CodePageCensus census, Stream file)
    {
        await using (var text = await SavedText.OpenAsync(file, call.Cancellation))
        {
            var old = census.Strays == 0 ? CodePages.Usual : choices.Charset ?? CodePages.Guess(census);
            if (ContactTable.Find(LegacyText.Decode(await ReadAllAsync(text), null, old).TrimStart('\uFEFF')) is not { } table)
                return false;
            FindCharset(path, census);
            await ImportAsync(path, CollectionKind.AddressBook, null, ReadTable(table).ToAsyncEnumerable());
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
        }
    }

    /// <summary>Stores what speaks of other contacts, now that all of them are there.</summary>
    public async Task FinishAsync()
    {
        foreach (var (path, target, read) in _waiting)
            await AddAsync(path, target, read, isLast: true);
        _waiting.Clear();
        if (_newer > 0)
            tally.Note(
                $"The file has newer versions of existing events (at least {_newer}), which were not imported. "
                + "To import them, use existing=replace.", new ImportRemark("newer", _newer));
    }

    /// <summary>The character set of what is no UTF-8. Nobody can be sure, so the answer shows how it was read, and how else it may be meant.</summary>
    private Encoding FindCharset(string path, CodePageCensus census)
    {
        if (census.Strays == 0)
            return CodePages.Usual;
        Encoding? rival = null;
        var old = choices.Charset ?? CodePages.Guess(census, out rival);
        var sample = LegacyText.Decode(census.Word.ToArray(), null, old).Trim();
        tally.Report?.Charset ??= (old.WebName, sample);
        if (choices.Charset is not null)
            return old;
        var word = census.Words.FirstOrDefault(word => rival is not null && old.GetString(word) != rival.GetString(word));
        var other = word is null ? string.Empty : $" In {rival!.WebName}, \"{old.GetString(word)}\" would be \"{rival.GetString(word)}\".";
        tally.Note(
            $"The text in {path} is not UTF-8. "
            + $"It was read as {old.WebName}, as in \"{sample}\".{other} If that is wrong, undo the import and specify the encoding with charset=.", null);
        return old;
    }

    private async Task ImportAsync(string path, CollectionKind kind, CollectionId? target, IAsyncEnumerable<ForeignObject> objects)
    {
        var count = 0;
        try
        {
            await foreach (var read in objects)
            {
                allowance.TakeObject();
                var place = target ?? (kind == CollectionKind.AddressBook ? choices.Book : choices.Calendar);
                await AddAsync($"{path}, number {++count}", place, read);
            }
        }
        catch (Exception refusal) when (refusal is HttpRefusal or ContentFormatException)
        {
            if (count == 0)
                throw refusal as HttpRefusal ?? HttpRefusal.BadRequest(refusal.Message);

            // What came before is stored, and the answer has to say so.
            var name = (refusal as ContentFormatException)?.Line ?? string.Empty;
            tally.RefuseRest($"{path}, number {count + 1}{(name.Length > 0 ? $", \"{name}\"" : string.Empty)}", new ReportedRefusal(name, ImportFault.CutOff, refusal.Message));
        }

        if (count == 0)
            throw HttpRefusal.BadRequest("The file contains no contacts, events or tasks.");
    }

    /// <summary>One reader for each card: what it throws is about that card only.</summary>
    private async IAsyncEnumerable<ForeignObject> ReadCardsAsync(Stream file, Encoding old)
    {
        var cards = new CardFileReader(file, options.MaximumItemLength);
        while (await cards.ReadAsync(call.Cancellation) is { } read)
        {
            if (cards.IsCutOff)
                throw CutOffFile.Refusal(read);
            byte[] card = cards.IsFollowed ? [.. read, .. "\r\nEND:VCARD\r\n"u8] : read;
            yield return new ForeignObject(
                card, cards.IsTooLong ? () => throw HttpRefusal.TooLarge(options.MaximumItemLength) : () => ForeignCard.Mend(card, old, tally.Note));
        }
    }

    /// <inheritdoc cref="ReadCardsAsync"/>
    private async IAsyncEnumerable<ForeignObject> ReadCalendarAsync(Stream file, Encoding old)
    {
        var text = SavedText.ToUtf8(LegacyCalendar.Modernize(await ReadAllAsync(file), old), old);
        var method = EventMessage.MethodOf(text);
        foreach (var body in CalendarFile.Split(text, tally.Note))
            yield return new ForeignObject(body, () => body) { Method = method };
    }

    private static IEnumerable<ForeignObject> ReadTable(ContactTable table)
    {
        foreach (var body in table.Read())
            yield return new ForeignObject(body, () => body);
        if (table.FindCutOff() is { } rest)
            throw CutOffFile.Refusal(rest);
    }

    private async Task<byte[]> ReadAllAsync(Stream file)
    {
        using var buffer = new MemoryStream();
        await using (var limited = new LimitedStream(file, CalendarFile.MaximumLength))
            await limited.CopyToAsync(buffer, call.Cancellation);
        return buffer.ToArray();
    }

    private async Task AddAsync(string path, CollectionId target, ForeignObject read, bool isLast = false)
    {
        try
        {
            var body = read.Mend();
            if (body.Length > options.MaximumItemLength)
                throw HttpRefusal.TooLarge(options.MaximumItemLength);
            if (target.Kind == CollectionKind.AddressBook)
            {
                var card = VCard.Read(body);
                if (ContactReferences.Are(card))
                {
                    if (!isLast && _waiting.Count < MaximumWaiting)
                    {
                        _waiting.Add((path, target, read));
                        return;
                    }

                    card = VCard.Read(body = _references.Follow(body));
                }

                var key = ContactKey.Of(ContactFields.Of(card), (DifferentPeople.MarkOf(card.Uid), string.Empty));
                if (_uids.IsOfAnother(target, card, key))
                    card = VCard.Read(body = ForeignUid.Put(ComponentReader.Read(body), ForeignUid.Of(body)));
                if (batch.Compares && choices.Merges && await TryMergeAsync(path, target, body, card, key))
                    return;
            }

            var (uid, component, type) = UploadReader.IdentifyOwn(body, target.Kind);
            var collection = component == "VTODO" && (target == CollectionId.Calendar || target == choices.Calendar) ? CollectionId.Tasks : target;
            var put = new PutItem { Collection = collection, Name = NameOf(uid, target.Kind), Body = body, ContentType = type, Uid = uid, Component = component };
            await collections.EnsureAsync(collection, []);
            if (target.Kind == CollectionKind.Calendar && batch.Compares && await TryUpdateAsync(path, put, read.Method))
                return;
            await batch.AddAsync(path, put, null);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal) || refusal is ContentFormatException)
        {
            var name = ForeignName.Of(read.Source);
            tally.Refuse(name.Length > 0 ? $"{path}, {name}" : path, ReportedRefusal.Of(name.Trim('"'), refusal));
        }
    }

    /// <summary>Does to an event that is there what a message about it says. An export of many events changes none of them, but it is told that it could.</summary>
    /// <returns><see langword="false"/> if the event is to be stored like any other.</returns>
    private async ValueTask<bool> TryUpdateAsync(string path, PutItem put, string? method)
    {
        if (method is null && (batch.Replaces || _compared >= MaximumCompared))
            return false;
        if (method is not null && batch.Holds(put.Collection, put.Name))
            await batch.FlushAsync();
        var there = await _events.FindAsync(put.Collection, put.Uid!);
        if (there is not null && !_rereads.TryRead(there.Info, put.Body!.Length))
            return method is null ? false : throw HttpRefusal.BadRequest(
                "The file has too many scheduling messages for this large event. Import the rest separately.");
        if (there is null || await ItemBody.TryReadAsync(call.Subscriber, there, call.Cancellation) is not { } body)
        {
            _events.Add(put);
            return EventMessage.IsAnswer(method) ? throw HttpRefusal.BadRequest("This is a reply to an invitation, but the event was not found.") : false;
        }

        if (method is null)
        {
            _compared++;
            _newer += there.Info.Collection == put.Collection && EventVersion.IsNewer(put.Body!, body) ? 1 : 0;
            return false;
        }

        if (EventMessage.Apply(method, body, put.Body!) is not { } updated)
            Keep(put.Component!, put.Body!);
        else
            await batch.AddAsync(
                path, put with { Collection = there.Info.Collection, Name = there.Info.Name, Body = updated, IfMatch = there.Info.ETag },
                null, BodyReader.ToArray(body));
        return true;
    }

    /// <summary>Puts a contact together with the same person who is there under another UID.</summary>
    /// <returns><see langword="false"/> if there is nobody.</returns>
    private async ValueTask<bool> TryMergeAsync(string path, CollectionId book, byte[] source, VCard card, ContactKey key)
    {
        if (await _known.FindAsync(book, card.Uid, key) is not { } name)
            return false;
        if (_rereads.WasRead(book, name))
            await batch.FlushAsync();
        if (await call.Subscriber.GetItemAsync(book, name, call.Cancellation) is not { } there
            || !_rereads.TryRead(there.Info, source.Length)
            || await ItemBody.TryReadAsync(call.Subscriber, there, call.Cancellation) is not { } body)
        {
            return false;
        }

        if (TryRead(body) is not { } own || !Duplicates.AreSame(ContactKey.Of(ContactFields.Of(own), DifferentPeople.Of(there.Info)), key))
            return false;
        byte[]? merged;
        try
        {
            merged = ContactMerge.Add(body, own, source, options.MaximumItemLength);
        }
        catch (ItemTooLargeException)
        {
            // Both are kept, as two contacts.
            return false;
        }

        _references.Add(card.Uid, own.Uid);
        if (merged is null)
        {
            Keep(VCard.ComponentName, source);
            return true;
        }

        var put = new PutItem
        {
            Collection = book,
            Name = name,
            Body = merged,
            ContentType = there.Info.ContentType,
            Uid = own.Uid,
            Component = VCard.ComponentName,
            IfMatch = there.Info.ETag,
        };
        await batch.AddAsync(path, put, null, BodyReader.ToArray(body));
        return true;
    }

    private void Keep(string component, byte[] body)
    {
        tally.Count(stored: false);
        tally.Report?.AddKnown(component, body);
    }

    /// <summary>What an older release stored may be malformed by today's rules: the new contact is stored beside it then.</summary>
    private static VCard? TryRead(ReadOnlyMemory<byte> body)
    {
        try
        {
            return VCard.Read(body);
        }
        catch (ContentFormatException)
        {
            return null;
        }
    }

    /// <summary>As phones name what they make.</summary>
    private static ItemName NameOf(string uid, CollectionKind kind)
    {
        var extension = kind == CollectionKind.AddressBook ? ".vcf" : ".ics";
        return new ItemName((ItemName.IsValidForNew(uid + extension) ? uid : ForeignUid.Of(Encoding.UTF8.GetBytes(uid))) + extension);
    }

    /// <summary>One contact, event or task of a file.</summary>
    /// <param name="Source">As it was written.</param>
    /// <param name="Mend">Makes of it what can be stored.</param>
    private readonly record struct ForeignObject(byte[] Source, Func<byte[]> Mend)
    {
        /// <summary>What the file wants done to an event; <see langword="null"/> if it is no message about one.</summary>
        public string? Method { get; init; }
    }
}
