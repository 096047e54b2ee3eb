using System.IO.Compression;
using System.Text.Json;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores what an archive holds: our own, or one with the files of other programs.</summary>
internal sealed class ArchiveImport(
    ImportCall call, ImportCollections collections, ImportBatch batch, ForeignImport foreign, ImportTally tally, ImportAllowance allowance,
    GatewayOptions options)
{
    private static readonly JsonSerializerOptions Options = new(JsonSerializerDefaults.Web)
    {
        RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true,
    };

    private readonly ItemImport _items = new(call, collections, batch, tally, options);

    private enum FileKind
    {
        /// <summary>Contacts or events as another program writes them, often many in one file.</summary>
        Foreign,

        /// <summary>One item at the path that an export of ours gives it.</summary>
        Own,

        /// <summary>A photo or video of another program.</summary>
        Photo,

        /// <summary>Its path names a folder above.</summary>
        Outside,

        /// <summary>A table, which may be one of contacts: services put tables of many things beside their exports.</summary>
        Table,

        /// <summary>Nothing that is stored.</summary>
        Other,
    }

    /// <summary>Stores all files that can be stored; the others are told of.</summary>
    /// <exception cref="HttpRefusal">It has too many files, or a list of them that is not ours.</exception>
    /// <exception cref="InvalidDataException">It is no archive.</exception>
    public async Task ImportAsync(Stream file)
    {
        await using (var limited = new ArchiveDirectoryLimit(file, ImportLimits.ArchiveDirectoryBytes))
        {
            var archive = await ZipArchive.CreateAsync(
                limited, ZipArchiveMode.Read, leaveOpen: true, new ArchiveNameEncoding(), call.Cancellation);
            await using (archive)
            {
                if (archive.Entries.Count > ImportLimits.ArchiveEntries)
                    throw HttpRefusal.BadRequest($"An archive is limited to {ImportLimits.ArchiveEntries} files.");
                limited.IsLifted = true;
                await ImportAsync(archive);
            }
        }
    }

    private async Task ImportAsync(ZipArchive archive)
    {
        var files = new ArchiveFiles(archive);
        var manifest = await ReadManifestAsync(files);
        var listed = (manifest?.Entries ?? []).OfType<ManifestEntry>().DistinctBy(entry => ArchiveFiles.Clean(entry.Path)).ToDictionary(entry => ArchiveFiles.Clean(entry.Path));
        foreach (var collection in (manifest?.Collections ?? []).OfType<CollectionModel>())
            await EnsureAsync(collection);
        var dates = new TakeoutDates(files, allowance);
        var missing = listed.Keys.ToHashSet(StringComparer.Ordinal);
        foreach (var (path, entry) in files.All())
        {
            missing.Remove(path);
            if (listed.GetValueOrDefault(path) is var known && (known is not null || !ArchiveFiles.IsHidden(path)))
                await ImportAsync(new ArchiveFile(path, entry, allowance), known, dates);
        }

        // Not refused: whoever splits a long archive has the list in one part only.
        if (missing.Count > 0)
            tally.Note($"Files listed in the archive but missing from it: {missing.Count}, such as {missing.Order(StringComparer.Ordinal).First()}.");
    }

    private async Task ImportAsync(ArchiveFile file, ManifestEntry? listed, TakeoutDates dates)
    {
        var holdsText = (listed is null && ForeignImport.KindOf(file.Path) is not null)
            || ArchivePath.Read(file.Path)?.Collection.Kind is CollectionKind.AddressBook or CollectionKind.Calendar;
        Action<string, string> refuse = holdsText ? tally.Refuse : tally.RefuseFile;
        try
        {
            await ImportAsync(file, listed is null ? await KindOfAsync(file) : FileKind.Own, listed, dates);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal))
        {
            refuse(file.Path, refusal.Message);
        }
        catch (InvalidDataException)
        {
            refuse(file.Path, "The file is damaged or is compressed in an unsupported format.");
        }
    }

    /// <summary>What a file is that no list of ours names.</summary>
    private async Task<FileKind> KindOfAsync(ArchiveFile file) => file.Path switch
    {
        var path when ForeignImport.KindOf(path) is { } kind && !await IsItemAsync(file, kind) => FileKind.Foreign,
        var path when ArchivePath.IsOfExport(path) => FileKind.Own,
        var path when ForeignPhoto.Find(path) is not null => FileKind.Photo,
        var path when path.Split('/').Contains("..") => FileKind.Outside,
        var path when Path.GetExtension(path).Equals(".csv", StringComparison.OrdinalIgnoreCase) && file.Length <= CalendarFile.MaximumLength => FileKind.Table,
        _ => FileKind.Other,
    };

    private async Task ImportAsync(ArchiveFile file, FileKind kind, ManifestEntry? listed, TakeoutDates dates)
    {
        switch (kind)
        {
            case FileKind.Foreign:
                await ImportForeignAsync(file, ForeignImport.KindOf(file.Path)!.Value);
                break;
            case FileKind.Own:
                await _items.ImportOwnAsync(file, listed);
                break;
            case FileKind.Photo:
                var (folder, name) = ForeignPhoto.Find(file.Path)!.Value;
                await _items.ImportPhotoAsync(file, folder, name, dates);
                break;
            case FileKind.Outside:
                tally.RefuseFile(file.Path, "The path points outside the archive.");
                break;
            case FileKind.Table when await ReadTextAsync(file, (census, text) => foreign.TryImportTableAsync(file.Path, census, text)):
                break;
            default:
                tally.Skip(file.Path);
                break;
        }
    }

    /// <summary>Whether a file without a description is one item under its own name, as in an archive of ours: it is stored as it is.</summary>
    private async Task<bool> IsItemAsync(ArchiveFile file, CollectionKind kind)
    {
        if (ArchivePath.Read(file.Path)?.Collection.Kind != kind || file.Length > options.MaximumItemLength)
            return false;
        var body = await file.ReadAllAsync(options.MaximumItemLength, null, call.Cancellation);
        try
        {
            UploadReader.Identify(body, kind);
            return true;
        }
        catch (HttpRefusal)
        {
            return false;
        }
    }

    private Task<bool> ImportForeignAsync(ArchiveFile file, CollectionKind kind) => ReadTextAsync(file, async (census, text) =>
    {
        var target = ArchivePath.Read(file.Path)?.Collection is { } collection && collection.Kind == kind ? collection : (CollectionId?)null;
        await foreign.ImportAsync(file.Path, kind, target, census, text);
        return true;
    });

    /// <summary>Reads a file once to its end before anything in it is stored: only there it shows that it is damaged.</summary>
    private async Task<bool> ReadTextAsync(ArchiveFile file, Func<CodePageCensus, Stream, Task<bool>> import)
    {
        var census = await file.ReadAsync(
            ImportLimits.ArchiveBytes, null, text => CodePageCensus.TakeAsync(text, call.Cancellation), call.Cancellation);
        return await file.ReadAsync(ImportLimits.ArchiveBytes, null, text => import(census, text), call.Cancellation);
    }

    /// <summary>Makes a collection; one that cannot be made is told of, and the others are stored without it.</summary>
    private async Task EnsureAsync(CollectionModel model)
    {
        try
        {
            await collections.EnsureAsync(model);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal))
        {
            tally.Refuse($"{Manifest.Path}: {model.Kind} {model.Name}", refusal.Message);
        }
    }

    private async Task<Manifest?> ReadManifestAsync(ArchiveFiles files)
    {
        if (files.ManifestEntry is not { } entry)
            return null;
        try
        {
            var raw = await entry.OpenAsync(call.Cancellation);
            var limited = new LimitedStream(raw, ImportLimits.ManifestBytes);
            await using (raw)
            await using (limited)
            {
                return await JsonSerializer.DeserializeAsync<Manifest>(limited, Options, call.Cancellation);
            }
        }
        catch (JsonException)
        {
            return files.IsManifestNeeded ? throw HttpRefusal.BadRequest($"The archive's {Manifest.Path} is not a valid OrleansPim manifest.") : null;
        }
    }
}
