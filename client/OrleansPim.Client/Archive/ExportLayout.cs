using System.Globalization;
using System.Security.Cryptography;
using System.Text.Json;

namespace OrleansPim.Client.Archive;

/// <summary>The files of one export in their order, and where each begins. The same data always gives the same bytes.</summary>
/// <remarks>Photos come first, oldest upload first, so most changes alter only the end of the archive. Immutable.</remarks>
internal sealed class ExportLayout
{
    private const int HashBytes = 16;

    private readonly long[] _offsets;
    private readonly string _hash;

    /// <param name="subscriber">The subscriber whose data is exported.</param>
    /// <param name="sequence">The sequence number of the exported state.</param>
    /// <param name="collections">The collections.</param>
    /// <param name="items">Their items.</param>
    public ExportLayout(SubscriberId subscriber, long sequence, IReadOnlyList<CollectionInfo> collections, IEnumerable<ExportFile> items)
    {
        var files = items.OrderBy(file => file.Collection.Kind != CollectionKind.Photos).ThenBy(file => file.CreatedTicks)
            .ThenBy(file => file.Path, StringComparer.Ordinal).ToList();
        (Sequence, Collections, Items, Files) = (sequence, collections, files, [.. files, ManifestOf(subscriber, collections, files)]);
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        _offsets = new long[Files.Count + 1];
        var directory = 0L;
        foreach (var (index, file) in Files.Index())
        {
            var entry = ZipRecords.DirectoryEntry(file, 0, _offsets[index]);
            hash.AppendData(entry);
            directory += entry.Length;
            _offsets[index + 1] = _offsets[index] + ZipRecords.LocalHeader(file).Length + ZipRecords.PackedLength(file) + ZipRecords.Descriptor(file, 0).Length;
        }

        // The manifest contains each file's ETag, so hashing it covers the files' contents.
        foreach (var part in Files[^1].Parts!)
            hash.AppendData(part);
        _hash = Convert.ToHexStringLower(hash.GetHashAndReset(), 0, HashBytes);
        Length = _offsets[^1] + directory + ZipRecords.End(Files.Count, _offsets[^1], _offsets[^1] + directory).Length;
    }

    public long Sequence { get; }

    public IReadOnlyList<CollectionInfo> Collections { get; }

    public IReadOnlyList<ExportFile> Items { get; }

    /// <summary>Gets the items, and then the manifest.</summary>
    public IReadOnlyList<ExportFile> Files { get; }

    /// <summary>Gets the length of the archive, in bytes.</summary>
    public long Length { get; }

    /// <summary>Gets the archive's strong ETag, from which <see cref="ArchiveExport.FindAsync"/> finds this layout again.</summary>
    public string Tag => string.Create(CultureInfo.InvariantCulture, $"{Sequence}-{_hash}");

    /// <returns><see langword="null"/> if the text is no <see cref="Tag"/>.</returns>
    public static long? SequenceOf(string tag) =>
        tag.Split('-') is [var number, { Length: 2 * HashBytes }] && long.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var sequence)
            ? sequence
            : null;

    /// <summary>Whether the archive with that tag has the same bytes.</summary>
    public bool Matches(string tag) => SequenceOf(tag) is not null && tag.EndsWith(_hash, StringComparison.Ordinal);

    /// <summary>The byte offset of a file. The index after the last file gives that of the ZIP central directory.</summary>
    public long OffsetOf(int index) => _offsets[index];

    /// <summary>Whether this archive and another are known to be identical in their first <c>length</c> bytes.</summary>
    public bool StartsLike(ExportLayout other, long length)
    {
        var same = Items.Zip(other.Items).TakeWhile(pair => pair.First.IsWrittenLike(pair.Second)).Count();
        return _hash == other._hash || length <= _offsets[same];
    }

    /// <summary>The manifest is put together from the entries that the files already have, and is never in memory as a whole.</summary>
    private static ExportFile ManifestOf(SubscriberId subscriber, IReadOnlyList<CollectionInfo> collections, List<ExportFile> files)
    {
        var time = new DateTimeOffset(files.Select(file => file.ModifiedTicks).Concat(collections.Select(one => one.CreatedAt.UtcTicks)).Max(), TimeSpan.Zero);
        var members = files.ToLookup(file => file.Collection);
        var manifest = new Manifest(subscriber.Value, time, [.. collections.Select(one => ManifestCollection.Of(one, members[one.Id]))], []);
        byte[] empty = JsonSerializer.SerializeToUtf8Bytes(manifest, JsonSerializerOptions.Web), comma = [(byte)','];
        var end = empty.Length - "]}".Length;
        var parts = files.SelectMany(file => new[] { comma, file.Listing }).Skip(1).Prepend(empty[..end]).Append(empty[end..]);
        return new ExportFile(Manifest.Path, parts.Sum(part => (long)part.Length), ZipTime.Of(time.UtcDateTime, time)) { Parts = parts };
    }
}
