using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>How a file is to be imported.</summary>
/// <param name="Replaces">Whether what is there already is replaced, or kept.</param>
/// <param name="IsPreview">Whether it is only told what would be stored.</param>
/// <param name="Charset">In which character set files are saved that are not in UTF-8; <see langword="null"/> to guess.</param>
internal sealed record ImportChoices(bool Replaces, bool IsPreview, Encoding? Charset)
{
    /// <summary>Where contacts go of which the file does not say it.</summary>
    public CollectionId Book { get; init; } = CollectionId.Contacts;

    /// <summary>Where such events go.</summary>
    public CollectionId Calendar { get; init; } = CollectionId.Calendar;

    /// <summary>Whether a contact is put together with the same person who is there under another UID.</summary>
    public bool Merges { get; init; } = true;
}

/// <summary>Stores what is in one file: an archive, or what another program made. Deletes nothing; what is there already stays, unless the caller asks to replace it.</summary>
internal sealed class FileImport(LockGuard locks, IOptions<GatewayOptions> options)
{
    // What refusals call a body that is no archive.
    private const string WholeBody = "the file";

    /// <param name="call">Whose file.</param>
    /// <param name="file">The file.</param>
    /// <param name="choices">How.</param>
    /// <param name="report">Is told what a person wants to know; a preview then compares the file with what is there.</param>
    /// <exception cref="HttpRefusal">The file is none of what is taken.</exception>
    public async Task<ImportResultModel> ImportAsync(ImportCall call, FileStream file, ImportChoices choices, ImportReport? report = null)
    {
        var tally = new ImportTally(report);
        var batch = new ImportBatch(call, tally, locks, options.Value.SubscriberQuota, choices.Replaces, choices.IsPreview);
        var collections = new ImportCollections(call, tally, choices.Replaces, choices.IsPreview);
        await collections.ReadAsync();
        var allowance = new ImportAllowance();
        var foreign = new ForeignImport(call, collections, batch, tally, allowance, options.Value, choices);
        if (await ForeignImport.KindOfAsync(file, call.Cancellation) is { } kind)
            await foreign.ImportAsync(WholeBody, kind, null, await CountAsync(file, call.Cancellation), file);
        else if (!await IsArchiveAsync(file, call.Cancellation))
            await ImportTableAsync(foreign, file, call.Cancellation);
        else
            await ImportArchiveAsync(new ArchiveImport(call, collections, batch, foreign, tally, allowance, options.Value), file);
        await foreign.FinishAsync();
        await batch.FlushAsync();
        return tally.Result;
    }

    private static async Task ImportTableAsync(ForeignImport foreign, FileStream file, CancellationToken cancellationToken)
    {
        if (!await foreign.TryImportTableAsync(WholeBody, await CountAsync(file, cancellationToken), file))
        {
            throw HttpRefusal.BadRequest(
                "Unsupported file format. Import contacts (.vcf), a calendar (.ics, .vcs), a table (.csv) with a header row such as Name, E-mail and Phone, "
                + "or an archive (.zip) of such files and photos. Programs that export address books as LDIF can also export them as vCard or CSV.");
        }
    }

    private static async Task<CodePageCensus> CountAsync(FileStream file, CancellationToken cancellationToken)
    {
        var census = await CodePageCensus.TakeAsync(file, cancellationToken);
        file.Position = 0;
        return census;
    }

    private static async Task<bool> IsArchiveAsync(FileStream file, CancellationToken cancellationToken)
    {
        var start = new byte[2];
        await file.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken);
        file.Position = 0;
        return start is [(byte)'P', (byte)'K'];
    }

    private static async Task ImportArchiveAsync(ArchiveImport import, Stream file)
    {
        try
        {
            await import.ImportAsync(file);
        }
        catch (InvalidDataException)
        {
            throw HttpRefusal.BadRequest("The archive is damaged or incomplete.");
        }
    }
}
