using System.IO.Hashing;

namespace OrleansPim.Client.Archive;

/// <summary>Writes a byte range of an export's ZIP archive, with one chunk in memory.</summary>
/// <remarks>
/// The directory needs the CRC-32 of every file, and the regions do not store it. A skipped file is read only if <paramref name="checksums"/> lacks it. If
/// anything cannot be read, the archive ends before its last record, so nobody takes it for complete. For one range; not thread-safe.
/// </remarks>
/// <param name="client">The subscriber's client.</param>
/// <param name="layout">The archive.</param>
/// <param name="destination">Receives the range.</param>
/// <param name="range">The first byte, and the one after the last.</param>
/// <param name="checksums">A cache of the checksums that earlier downloads computed, by content key; <see langword="null"/> for none.</param>
internal sealed class ExportWriter(
    SubscriberClient client, ExportLayout layout, Stream destination, (long Start, long End) range, RecentValues<UInt128, PartialChecksum>? checksums)
{
    private readonly byte[] _buffer = new byte[64 * 1024];
    private readonly uint?[] _known = new uint?[layout.Files.Count];
    private int _buffered;
    private long _position;

    public async Task WriteAsync(CancellationToken cancellationToken)
    {
        for (var index = 0; index < layout.Files.Count && _position < range.End; index++)
        {
            if (layout.OffsetOf(index + 1) > range.Start)
                await WriteFileAsync(index, cancellationToken).ConfigureAwait(false);
            _position = layout.OffsetOf(index + 1);
        }

        for (var index = 0; index < layout.Files.Count && _position < range.End; index++)
        {
            var (file, offset) = (layout.Files[index], layout.OffsetOf(index));
            var entry = ZipRecords.DirectoryEntry(file, _known[index] ?? 0, offset);
            if (_known[index] is null && _position + entry.Length > range.Start)
                entry = ZipRecords.DirectoryEntry(file, await ReadAsync(file, file.Length, file.Length, cancellationToken).ConfigureAwait(false), offset);
            await SendAsync(entry, cancellationToken).ConfigureAwait(false);
        }

        await SendAsync(ZipRecords.End(layout.Files.Count, layout.OffsetOf(layout.Files.Count), _position), cancellationToken).ConfigureAwait(false);
        await FlushAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task WriteFileAsync(int index, CancellationToken cancellationToken)
    {
        var file = layout.Files[index];
        await SendAsync(ZipRecords.LocalHeader(file), cancellationToken).ConfigureAwait(false);
        var (data, packedChunk) = (_position, ZipRecords.PackedLength(ContentReference.ChunkLength));
        var from = file.Parts is null ? Math.Min(Math.Max(0, range.Start - data) / packedChunk * ContentReference.ChunkLength, file.Length) : 0;
        var isCut = range.End <= data + ZipRecords.PackedLength(file);
        _position += ZipRecords.PackedLength(from);
        if (file.Length == 0)
            await SendAsync(ZipRecords.BlockHeader(file, 0), cancellationToken).ConfigureAwait(false);
        _known[index] = await ReadAsync(file, from, isCut ? 0 : file.Length, cancellationToken).ConfigureAwait(false);
        _position = data + ZipRecords.PackedLength(file);
        await SendAsync(ZipRecords.Descriptor(file, _known[index]!.Value), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Sends a file's data from an offset to the end of the range, and returns its checksum.</summary>
    /// <param name="file">The file.</param>
    /// <param name="from">The start of a chunk, or the file's length to send nothing.</param>
    /// <param name="needed">The file's length, or 0 if the range ends before the checksum, which is then incomplete.</param>
    /// <param name="cancellationToken">Cancels the export.</param>
    private async Task<uint> ReadAsync(ExportFile file, long from, long needed, CancellationToken cancellationToken)
    {
        if (file.Parts is { } parts)
        {
            var (whole, at) = (new Crc32(), 0L);
            foreach (var part in parts)
            {
                whole.Append(part);
                if (at >= from)
                    await SendDataAsync(file, at, part, cancellationToken).ConfigureAwait(false);
                at += part.Length;
            }

            return whole.GetCurrentHashAsUInt32();
        }

        var key = file.ContentKey;
        var sum = checksums?.Find(key) ?? new PartialChecksum(0, new Crc32());
        for (var at = sum.Length < needed ? Math.Min(sum.Length, from) : from; at < file.Length && _position < range.End; at += ContentReference.ChunkLength)
        {
            // This chunk is read only for the checksum, and sends nothing. Flush first, because proxies close a response that stays idle.
            if (at < from)
                await FlushAsync(cancellationToken).ConfigureAwait(false);
            var chunk = await file.ReadChunkAsync(client, at, cancellationToken).ConfigureAwait(false);
            if (at == sum.Length)
            {
                sum = sum.Append(chunk);
                checksums?.Set(key, sum);
            }

            if (at >= from)
                await SendDataAsync(file, at, chunk, cancellationToken).ConfigureAwait(false);
        }

        return sum.State.GetCurrentHashAsUInt32();
    }

    private async Task SendDataAsync(ExportFile file, long offset, ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        while (!bytes.IsEmpty)
        {
            var inBlock = (int)(offset % ZipRecords.BlockLength);
            if (inBlock == 0)
                await SendAsync(ZipRecords.BlockHeader(file, offset), cancellationToken).ConfigureAwait(false);
            var length = Math.Min(bytes.Length, ZipRecords.BlockLength - inBlock);
            await SendAsync(bytes[..length], cancellationToken).ConfigureAwait(false);
            offset += length;
            bytes = bytes[length..];
        }
    }

    /// <summary>Takes the next bytes of the archive, and keeps those within the range.</summary>
    private async ValueTask SendAsync(ReadOnlyMemory<byte> bytes, CancellationToken cancellationToken)
    {
        var wanted = bytes[(int)Math.Clamp(range.Start - _position, 0, bytes.Length)..(int)Math.Clamp(range.End - _position, 0, bytes.Length)];
        _position += bytes.Length;
        if (_buffered + wanted.Length > _buffer.Length)
            await FlushAsync(cancellationToken).ConfigureAwait(false);
        wanted.CopyTo(_buffer.AsMemory(_buffered));
        _buffered += wanted.Length;
    }

    private async Task FlushAsync(CancellationToken cancellationToken)
    {
        await destination.WriteAsync(_buffer.AsMemory(0, _buffered), cancellationToken).ConfigureAwait(false);
        await destination.FlushAsync(cancellationToken).ConfigureAwait(false);
        _buffered = 0;
    }
}

/// <summary>The checksum of a file's first chunks. It is never changed, so threads may share it.</summary>
/// <param name="Length">How many bytes it covers.</param>
/// <param name="State">The checksum.</param>
internal sealed record PartialChecksum(long Length, Crc32 State)
{
    public PartialChecksum Append(byte[] chunk)
    {
        var state = State.Clone();
        state.Append(chunk);
        return new PartialChecksum(Length + chunk.Length, state);
    }
}
