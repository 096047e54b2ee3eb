using System.Buffers.Binary;
using System.IO.Compression;
using System.Text.Json;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Files;

/// <summary>The layout of lists, checkpoints and sorted files: parts, then a table, then the table's length.</summary>
/// <remarks>The hash in the file's name covers the table, and the table has the hashes of the parts.</remarks>
internal sealed class TableFile
{
    private const int MaximumLength = 256 * 1024 * 1024;

    /// <summary>A table is read before its MAC can be checked, so a forged length must not exhaust the memory.</summary>
    private const int MaximumTableLength = 16 * 1024 * 1024;

    /// <summary>The number of bytes that are read first from a file's end, so that one request usually returns both the table and its length.</summary>
    private const int FirstReadLength = 64 * 1024;

    private readonly List<ReadOnlyMemory<byte>> _content = [];
    private readonly List<TablePart> _parts = [];

    /// <summary>The parts that were added, for the table.</summary>
    public IReadOnlyList<TablePart> Parts => _parts;

    /// <summary>Reads the table of a file.</summary>
    /// <returns><see langword="null"/> if it is damaged, or its name does not continue with the suffix after the hash.</returns>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<byte[]?> TryReadTableAsync(IVaultStore store, VaultFile file, string suffix, CancellationToken cancellationToken)
    {
        try
        {
            var end = await ReadAsync(store, file, Math.Max(0, file.Length - FirstReadLength), Math.Min(file.Length, FirstReadLength), cancellationToken);
            var length = end.Length >= sizeof(long) ? BinaryPrimitives.ReadInt64BigEndian(end.AsSpan(^sizeof(long)..)) : -1;
            if (length is < 0 or > MaximumTableLength)
                return null;
            var table = length + sizeof(long) <= end.Length
                ? end[^((int)length + sizeof(long))..^sizeof(long)]
                : await ReadAsync(store, file, file.Length - sizeof(long) - length, length, cancellationToken);
            return file.Name.Contains($"-{BlobHash.Of(table)}{suffix}", StringComparison.Ordinal) ? table : null;
        }
        catch (InvalidDataException)
        {
            return null;
        }
    }

    /// <summary>Reads one part.</summary>
    /// <exception cref="InvalidDataException">It is damaged.</exception>
    /// <exception cref="JsonException">It has another format.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<List<T>> ReadPartAsync<T>(IVaultStore store, VaultFile file, TablePart part, CancellationToken cancellationToken)
    {
        var bytes = await ReadAsync(store, file, part.Offset, part.Length, cancellationToken);
        return BlobHash.Of(bytes) == part.Sha256 ? Decompress<T>(bytes) : throw new InvalidDataException($"{file.Name} is damaged.");
    }

    /// <summary>Adds a part of compressed JSON.</summary>
    public void Add<T>(List<T> items)
    {
        using var stream = new MemoryStream();
        using (var packed = new GZipStream(stream, CompressionLevel.Optimal, leaveOpen: true))
            JsonSerializer.Serialize(packed, items, VaultJson.Options);
        AddBytes(stream.ToArray());
    }

    /// <summary>Adds a part.</summary>
    public void AddBytes(byte[] bytes)
    {
        _parts.Add(new TablePart(_parts is [.., var last] ? last.Offset + last.Length : 0, bytes.Length, BlobHash.Of(bytes)));
        _content.Add(bytes);
    }

    /// <summary>Writes the parts and their table to <c>PLACE-HASH</c> with a suffix.</summary>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<VaultFile> WriteAsync(IVaultStore store, string place, string suffix, byte[] table, CancellationToken cancellationToken)
    {
        var trailer = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64BigEndian(trailer, table.Length);
        var name = $"{place}-{BlobHash.Of(table)}{suffix}";
        await store.TryCreateAsync(name, [.. _content, table, trailer], cancellationToken);
        return new VaultFile(name, _parts.Sum(part => (long)part.Length) + table.Length + trailer.Length);
    }

    private static List<T> Decompress<T>(byte[] bytes)
    {
        using var packed = new GZipStream(new MemoryStream(bytes), CompressionMode.Decompress);
        return JsonSerializer.Deserialize<List<T>>(packed, VaultJson.Options)!;
    }

    /// <summary>Reads exactly a range of a file.</summary>
    /// <exception cref="InvalidDataException">The file is missing or shorter.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public static async Task<byte[]> ReadAsync(IVaultStore store, VaultFile file, long offset, long length, CancellationToken cancellationToken) =>
        offset >= 0 && length is >= 0 and <= MaximumLength
        && await store.ReadAsync(file.Name, offset, (int)length, cancellationToken) is { } bytes && bytes.Length == length
            ? bytes
            : throw new InvalidDataException($"{file.Name} is truncated.");
}

/// <summary>The position and hash of one part of a <see cref="TableFile"/>.</summary>
internal sealed record TablePart(long Offset, int Length, BlobHash Sha256);
