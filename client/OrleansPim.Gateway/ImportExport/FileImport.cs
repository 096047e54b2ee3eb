using System.Text;
using Microsoft.Extensions.Options;
using NodaTime;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>How a file is to be imported.</summary>
/// <param name="Replaces">Whether existing items are replaced instead of kept.</param>
/// <param name="IsPreview">Whether this is a dry run, which only reports what would be stored.</param>
/// <param name="Charset">The encoding of all third-party text files without a byte order mark; <see langword="null"/> for UTF-8.</param>
internal sealed record ImportChoices(bool Replaces, bool IsPreview, Encoding? Charset)
{
    /// <summary>The encoding of the names in an archive that does not mark them as UTF-8; <see langword="null"/> for UTF-8 all the same.</summary>
    public Encoding? NameCharset { get; init; }

    /// <summary>The address book for contacts whose file names none.</summary>
    public CollectionId Book { get; init; } = CollectionId.Contacts;

    /// <summary>The calendar for all events; <see langword="null"/> for the calendars and task lists that the file names.</summary>
    public CollectionId? Calendar { get; init; }

    /// <summary>The name that the subscriber sees for a collection without a display name.</summary>
    public Func<CollectionId, string> DefaultNameOf { get; init; } = collection => collection.Name;

    /// <summary>The subscriber's time zone, for files that name none; <see langword="null"/> if it is unknown.</summary>
    public DateTimeZone? Zone { get; init; }

    /// <summary>Whether a contact is merged into an existing contact of the same person with another UID.</summary>
    public bool Merges { get; init; } = true;

    /// <summary>The products that are left out.</summary>
    public IReadOnlyCollection<ImportProduct> Without { get; init; } = [];

    /// <summary>Whether items are imported again that the subscriber deleted after an earlier import.</summary>
    public bool RestoresDeleted { get; init; }

    /// <summary>The ids of the differences for which the file's values are stored, or <see cref="ImportDifferences.All"/>.</summary>
    public HashSet<string> Takes { get; init; } = [];
}

/// <summary>Imports one file: an archive, or another program's export. It deletes nothing, and replaces existing items only if the caller asks.</summary>
internal sealed class FileImport(LockGuard locks, ThumbnailStore thumbnails, GatewayLimits limits, TimeProvider time, IOptions<GatewayOptions> options)
{
    /// <param name="call">The subscriber and the device that import.</param>
    /// <param name="file">The file.</param>
    /// <param name="choices">The options.</param>
    /// <param name="report">Collects details for the subscriber. It is told of a wrong encoding, which is otherwise thrown.</param>
    /// <exception cref="HttpRefusal">The file's format is not supported; or 429 or 503: there is no memory for it.</exception>
    public async Task<ImportResultModel> ImportAsync(ImportCall call, FileStream file, ImportChoices choices, ImportReport? report = null)
    {
        var (allowance, rereads, room) = (new ImportAllowance(file.Length), new RereadBudget(), new ImportRoom(call));
        var tally = new ImportTally(report, call.Progress, room, new ImportProducts(choices.Without)) { IsPreview = choices.IsPreview };
        using var memory = new ImportMemory(limits, call.Subscriber.Id);
        var logFiles = new ImportLogFiles(call, tally, (await call.Subscriber.GetInfoAsync(ReadConsistency.Bounded, call.Cancellation)).ImportLogFiles);
        var log = new ImportLog(logFiles, tally, memory, choices);
        await log.ReadAsync();
        var differences = new ImportDifferences(call, tally, rereads, memory, choices, options.Value.MaximumItemLength);
        var batch = new ImportBatch(call, tally, log, differences, locks, options.Value.SubscriberQuota, choices.Replaces, choices.IsPreview);
        var collections = new ImportCollections(call, tally, choices);
        await collections.ReadAsync();
        var photoReader = new ContactPhotoReader(call, tally, thumbnails, options.Value);
        var contacts = new ContactImport(call, collections, batch, differences, tally, rereads, photoReader, options.Value, choices);
        var foreign = new ForeignImport(
            new ForeignReader(call, tally, memory, options.Value, choices, time), contacts,
            new EventImport(call, collections, batch, tally, rereads, choices), tally, allowance, memory, options.Value, choices);
        var start = await ReadStartAsync(file, call.Cancellation);
        var parts = new ArchiveParts(logFiles, memory, time);
        var archives = new ArchiveImport(call, collections, batch, foreign, parts, tally, allowance, memory, options.Value);
        try
        {
            if (IsArchive(start))
                await archives.ImportAsync(file, choices.NameCharset);
            else
                await ImportTextAsync(foreign, file, start, choices.Charset, call.Cancellation);
        }
        catch (HttpRefusal refusal) when (refusal.IsUndecodable && report is not null)
        {
            report.IsUndecodable = true;
            return tally.Result;
        }

        // An import that needs only this last commit cannot be left incomplete, so it needs no progress marker.
        call.Progress.Marker = null;
        await batch.FlushAsync();
        await log.SaveAsync();
        tally.WarnOfDifferences();
        log.WarnOfSkipped();
        await room.MeasureAsync(options.Value.SubscriberQuota);
        return tally.Result;
    }

    /// <summary>Whether a file is an archive. Its position is 0 afterwards.</summary>
    public static async Task<bool> IsArchiveAsync(FileStream file, CancellationToken cancellationToken) =>
        IsArchive(await ReadStartAsync(file, cancellationToken));

    private static bool IsArchive(byte[] start) => start is [(byte)'P', (byte)'K', ..];

    private static async Task ImportTextAsync(ForeignImport foreign, FileStream file, byte[] start, Encoding? named, CancellationToken cancellationToken)
    {
        if (await ForeignImport.KindOfAsync(file, named, cancellationToken) is { } kind)
            await ImportItemsAsync(foreign, file, kind);
        else if (GoogleTasks.IsStart(start))
            await foreign.ImportGoogleTasksAsync(ForeignImport.WholeBody, file);
        else
            await ImportTableAsync(foreign, file);
        await foreign.FinishAsync();
    }

    private static async Task ImportTableAsync(ForeignImport foreign, FileStream file)
    {
        if (!await foreign.TryImportTableAsync(ForeignImport.WholeBody, file))
        {
            throw HttpRefusal.BadRequest(
                "Unsupported file format. Import contacts (.vcf), a calendar (.ics, .vcs), a table (.csv) with a header row such as Name, E-mail and Phone, "
                + "Google's Tasks.json, or an archive (.zip) of such files and photos. "
                + "Programs that export address books as LDIF can also export them as vCard or CSV. "
                + "UTF-16 without a byte order mark needs charset=utf-16.");
        }
    }

    private static async Task ImportItemsAsync(ForeignImport foreign, FileStream file, CollectionKind kind)
    {
        if (kind == CollectionKind.AddressBook)
            await foreign.CheckCardsAsync(ForeignImport.WholeBody, file);
        file.Position = 0;
        await foreign.ImportAsync(ForeignImport.WholeBody, kind, null, file);
    }

    private static async Task<byte[]> ReadStartAsync(FileStream file, CancellationToken cancellationToken)
    {
        var start = new byte[GoogleTasks.StartLength];
        file.Position = 0;
        var length = await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken);
        file.Position = 0;
        return start[..length];
    }
}
