using System.IO.Compression;
using System.Text;
using System.Text.Json;
using OrleansPim.Client.Archive;
using OrleansPim.Formats.Charsets;
using OrleansPim.Formats.ForeignFiles;
using OrleansPim.Formats.Media;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Stores what an archive holds: our own, or one with the files of other programs.</summary>
internal sealed class ArchiveImport(
    ImportCall call, ImportCollections collections, ImportBatch batch, ForeignImport foreign, ArchiveParts parts, ImportTally tally,
    ImportAllowance allowance, ImportMemory memory, GatewayOptions options)
{
    private const string Damaged = "The file is damaged or is compressed in an unsupported format.";
    private const int LoginHeaderLength = 64;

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

        /// <summary>Its path contains <c>..</c>.</summary>
        Outside,

        /// <summary>A CSV file, which may or may not have contacts: exports include tables of many kinds.</summary>
        Table,

        /// <summary>The task lists of Google Takeout.</summary>
        GoogleTasks,

        /// <summary>A service's description of photos or an album.</summary>
        Metadata,

        /// <summary>Task lists among the files of another Google product.</summary>
        OtherProduct,

        /// <summary>Nothing that is stored.</summary>
        Other,
    }

    /// <summary>Stores all files that can be stored, and reports the others.</summary>
    /// <param name="file">The archive.</param>
    /// <param name="nameCharset">The encoding of the names that it does not mark as UTF-8; <see langword="null"/> for UTF-8, as macOS writes them.</param>
    /// <exception cref="HttpRefusal">The archive is incomplete, or has too many files, names in another encoding, or an invalid manifest.</exception>
    public async Task ImportAsync(FileStream file, Encoding? nameCharset)
    {
        tally.Report?.IsArchive = true;
        var names = nameCharset ?? StrictText.Utf8;
        await using var limited = new ArchiveDirectoryLimit(file, ImportLimits.ArchiveDirectoryBytes, KeepDirectory);
        await using var archive = await OpenAsync(limited, names);
        limited.IsLifted = true;
        if (archive.Entries.Count > ImportLimits.ArchiveEntries)
            throw HttpRefusal.BadRequest($"An archive is limited to {ImportLimits.ArchiveEntries} files.");
        await ImportAsync(new ArchiveFiles(archive.Entries));

        // The last contacts still read their pictures from the archive.
        await foreign.FinishAsync();
    }

    private void KeepDirectory(int length) => memory.Keep((long)ImportMemory.PerDirectoryByte * length);

    private async Task<ZipArchive> OpenAsync(Stream file, Encoding names)
    {
        ZipArchive? archive = null;
        try
        {
            archive = await ZipArchive.CreateAsync(file, ZipArchiveMode.Read, leaveOpen: true, names, call.Cancellation);
            _ = archive.Entries;
            return archive;
        }
        catch (Exception exception) when (exception is InvalidDataException or DecoderFallbackException)
        {
            if (archive is not null)
                await archive.DisposeAsync();
            if (exception is DecoderFallbackException)
                throw RefuseNames(names);
            throw HttpRefusal.BadRequest("The archive is damaged or incomplete. Download it again.");
        }
    }

    private static HttpRefusal RefuseNames(Encoding names) => new(
        StatusCodes.Status400BadRequest,
        $"The file names in the archive are not {names.WebName.ToUpperInvariant()}. "
        + "Choose their encoding with nameCharset=; Windows in Western Europe writes ibm850.")
    {
        IsUndecodable = true,
    };

    private async Task ImportAsync(ArchiveFiles archive)
    {
        var manifest = await ReadManifestAsync(archive);
        var listed = archive.Index(manifest);
        foreach (var collection in (manifest?.Collections ?? []).OfType<ManifestCollection>())
            await EnsureAsync(collection);
        var (files, missing) = (new List<ArchiveFile>(), listed.Keys.ToHashSet(StringComparer.Ordinal));
        foreach (var (path, entry) in archive.All(listed))
        {
            missing.Remove(path);
            if (listed.ContainsKey(path) || !ArchiveFiles.IsHidden(path))
                files.Add(new ArchiveFile(path, entry, allowance, memory));
            else
                tally.Skip(path, SkipReason.Hidden);
        }

        var sidecars = new TakeoutSidecars(files);
        var products = new TakeoutProducts(files, sidecars);
        var others = files.FindAll(file => !listed.ContainsKey(file.Path) && !ArchivePath.IsOfExport(file.Path) && products.IsOfOtherProduct(file.Path));
        others.ForEach(file => tally.Skip(file.Path, SkipReason.OtherProduct));
        files = [.. files.Except(others)];
        var apple = new ApplePhotos(files, memory, call.Cancellation);
        var contactPhotos = await foreign.FindContactPhotosAsync(files.Where(file => !apple.IsTable(file.Path)));
        files.RemoveAll(file => contactPhotos.Contains(file.Path));
        var sources = new ArchiveSources(products, new TakeoutPhotos(files, sidecars, products, call.Cancellation), apple);
        var photos = new ArchivePhotos(call, _items, batch, tally, memory, sources);
        await photos.ReadAsync(files, parts);
        _items.LivePhotos = ArchivedLivePhoto.FindAll(files, listed);
        call.Progress.Expect(files);

        // Contacts and calendars come first: they take seconds, and photos may take an hour or fill the quota.
        bool IsPhoto(ArchiveFile file) => PhotoTypes.IsPhoto(file.Path) || photos.Contains(file);
        foreach (var file in files.OrderBy(file => !IsPhoto(file) ? 0 : TakeoutLayout.IsInYearFolder(file.Path) ? 2 : 1))
        {
            await tally.CheckpointAsync();
            await ImportAsync(file, listed.GetValueOrDefault(file.Path), photos);
            memory.EndFile();
            call.Progress.Finish(file);
        }

        await photos.CompleteAsync(files, parts);

        // Missing files are only noted: if a user splits a large archive, the manifest in one part also lists the files of the others.
        if (missing.Count > 0)
            tally.Note($"Files listed in the archive but missing from it: {missing.Count}, such as {missing.Order(StringComparer.Ordinal).First()}.");
    }

    private async Task ImportAsync(ArchiveFile file, ManifestEntry? listed, ArchivePhotos photos)
    {
        var holdsText = (listed is null && ForeignImport.KindOf(file.Path) is not null)
            || ArchivePath.Read(file.Path)?.Collection.Kind is CollectionKind.AddressBook or CollectionKind.Calendar;
        Action<string, ReportedRefusal> refuse = holdsText ? tally.Refuse : tally.RefuseFile;
        try
        {
            await ImportAsync(file, listed is null ? await KindOfAsync(file, photos) : FileKind.Own, listed, photos);
        }
        catch (Exception refusal) when (ImportFailure.IsOfItem(refusal))
        {
            if (refusal is HttpRefusal { IsUndecodable: true })
                tally.Report?.Undecodable.Add(() => file.Path);
            refuse(file.Path, ReportedRefusal.Of(file.Path, refusal));
        }
        catch (InvalidDataException)
        {
            refuse(file.Path, new ReportedRefusal(file.Path, ImportFault.Damaged, Damaged));
        }
    }

    /// <summary>Classifies a file that the manifest does not list.</summary>
    private async Task<FileKind> KindOfAsync(ArchiveFile file, ArchivePhotos photos) => file.Path switch
    {
        var path when ForeignImport.KindOf(path) is { } kind && !await IsItemAsync(file, kind) => FileKind.Foreign,
        var path when ArchivePath.IsOfExport(path) => FileKind.Own,
        var path when path.Split('/').Contains("..") => FileKind.Outside,
        _ when photos.Contains(file) => FileKind.Photo,
        var path when photos.IsMetadata(path) => FileKind.Metadata,
        var path when await IsGoogleTasksAsync(file) => TakeoutProducts.MaySupplyTasks(path) ? FileKind.GoogleTasks : FileKind.OtherProduct,
        _ when await MayBeContactTableAsync(file) => FileKind.Table,
        _ => FileKind.Other,
    };

    private async Task ImportAsync(ArchiveFile file, FileKind kind, ManifestEntry? listed, ArchivePhotos photos)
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
                await photos.ImportAsync(file);
                break;
            case FileKind.GoogleTasks:
                await ReadTextAsync(file, async text =>
                {
                    await foreign.ImportGoogleTasksAsync(file.Path, text);
                    return true;
                });
                break;
            case FileKind.Outside:
                tally.RefuseFile(file.Path, "The path points outside the archive.");
                break;
            case FileKind.Table when await ReadTextAsync(file, text => foreign.TryImportTableAsync(file.Path, text)):
                break;
            case FileKind.OtherProduct:
                tally.Skip(file.Path, SkipReason.OtherProduct);
                break;
            default:
                tally.Skip(file.Path, kind == FileKind.Metadata ? SkipReason.Metadata : SkipReason.Unsupported);
                break;
        }
    }

    // A browser's saved passwords have name, URL and note columns, like contacts. Their header identifies them, since repacking may change the path.
    private async Task<bool> MayBeContactTableAsync(ArchiveFile file) => Path.GetExtension(file.Path).Equals(".csv", StringComparison.OrdinalIgnoreCase)
        && file.Length <= CalendarFile.MaximumLength
        && !Encoding.ASCII.GetString(await file.ReadStartAsync(LoginHeaderLength, call.Cancellation)).Replace("\"", string.Empty, StringComparison.Ordinal)
            .Contains("url,username,password", StringComparison.OrdinalIgnoreCase);

    private async Task<bool> IsGoogleTasksAsync(ArchiveFile file) => Path.GetFileName(file.Path) == "Tasks.json"
        || (Path.GetExtension(file.Path).ToUpperInvariant() is ".JSON" or ".TASKS"
            && GoogleTasks.IsStart(await file.ReadStartAsync(GoogleTasks.StartLength, call.Cancellation)));

    /// <summary>Whether an unlisted file is one valid item at a path of our export. Such a file is stored unchanged.</summary>
    private async Task<bool> IsItemAsync(ArchiveFile file, CollectionKind kind)
    {
        if (ArchivePath.Read(file.Path) is not var (collection, name) || collection.Kind != kind || file.Length > options.MaximumItemLength)
            return false;
        var body = await file.ReadItemAsync(options.MaximumItemLength, null, call.Cancellation);
        try
        {
            UploadReader.Describe(collection, name, body);
            return true;
        }
        catch (HttpRefusal)
        {
            return false;
        }
    }

    private Task<bool> ImportForeignAsync(ArchiveFile file, CollectionKind kind) => ReadTextAsync(file, async text =>
    {
        var target = ArchivePath.Read(file.Path)?.Collection is { } collection && collection.Kind == kind ? collection : (CollectionId?)null;
        await foreign.ImportAsync(file.Path, kind, target, text);
        return true;
    });

    /// <summary>Reads a file to its end before it imports it, because damage shows only in the checksum of the whole file.</summary>
    private async Task<bool> ReadTextAsync(ArchiveFile file, Func<Stream, Task<bool>> import)
    {
        await file.ReadTextAsync(ImportLimits.ArchiveBytes, null, text => CheckAsync(file.Path, text), call.Cancellation);
        return await file.ReadTextAsync(ImportLimits.ArchiveBytes, null, import, call.Cancellation);
    }

    private async Task<bool> CheckAsync(string path, Stream text)
    {
        try
        {
            if (ForeignImport.KindOf(path) == CollectionKind.AddressBook)
                await foreign.CheckCardsAsync(path, text);
        }
        catch (HttpRefusal refusal) when (refusal.IsUndecodable)
        {
            // Damage also makes bytes invalid, and is then the cause to report.
            await text.CopyToAsync(Stream.Null, call.Cancellation);
            throw;
        }

        await text.CopyToAsync(Stream.Null, call.Cancellation);
        return true;
    }

    /// <summary>Creates a collection. A refusal is reported, and the import continues.</summary>
    private async Task EnsureAsync(ManifestCollection model)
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
            var length = Math.Clamp(entry.Length, 0, ImportLimits.ManifestBytes);
            allowance.TakeText(length);
            var raw = await entry.OpenAsync(call.Cancellation);
            var limited = new LimitedJsonStream(new LimitedStream(raw, length), ImportLimits.ManifestValues, memory.Keep);
            await using (raw)
            await using (limited)
            {
                return await JsonSerializer.DeserializeAsync<Manifest>(limited, Options, call.Cancellation);
            }
        }
        catch (InvalidDataException)
        {
            tally.RefuseFile(Manifest.Path, new ReportedRefusal(Manifest.Path, ImportFault.Damaged, Damaged));
            return null;
        }
        catch (JsonException)
        {
            return files.IsManifestNeeded ? throw HttpRefusal.BadRequest($"The archive's {Manifest.Path} is not a valid manifest.") : null;
        }
    }
}
