using System.Buffers.Binary;
using System.IO.Compression;
using System.Text;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Finds the files of a ZIP archive without its directory, which is at the end and so is the first thing that a truncated download lacks.</summary>
/// <remarks>Reads the local headers (APPNOTE.TXT 4.3.7 and 4.3.9) in one pass. Checksums are verified later, as for any archive. Not thread-safe.</remarks>
internal sealed class DamagedArchive(FileStream file, Encoding unmarked, Action<int> reserve, CancellationToken cancellationToken)
{
    private const uint HeaderSignature = 0x04034b50, DescriptorSignature = 0x08074b50;
    private const int HeaderLength = 30, DescriptorLength = 24, SignatureLength = 4;
    private const ushort EncryptedFlag = 1, DescriptorFlag = 8, Utf8Flag = 0x800, Stored = 0, Deflated = 8;

    private readonly byte[] _window = new byte[128 * 1024];
    private readonly long _length = file.Length;
    private (long Start, int Length) _loaded;

    /// <returns>The complete files, and the name of the file in which the archive ends, if any.</returns>
    /// <exception cref="HttpRefusal">The archive has too many files or too long names.</exception>
    public async Task<(List<ArchiveEntry> Entries, string? CutOff)> ReadAsync()
    {
        var (entries, names) = (new List<ArchiveEntry>(), 0L);
        for (var position = 0L; await FindAsync(HeaderSignature, position) is { } start;)
        {
            // Offsets in a local header: 6 flags, 8 method, 14 CRC, 18 compressed size, 22 size, 26 name length, 28 length of the extra field.
            if ((await PeekAsync(start, HeaderLength)).ToArray() is not { Length: HeaderLength } header)
                break;
            var (nameLength, extraLength) = (ShortAt(header, 26), ShortAt(header, 28));
            if (entries.Count == ImportLimits.ArchiveEntries || (names += nameLength) > ImportLimits.ArchiveDirectoryBytes)
                throw HttpRefusal.BadRequest($"An archive is limited to {ImportLimits.ArchiveEntries} files, and its directory to 64 MiB.");
            reserve(HeaderLength + nameLength);
            var encoding = (ShortAt(header, 6) & Utf8Flag) != 0 ? Encoding.UTF8 : unmarked;
            var name = encoding.GetString((await PeekAsync(start + HeaderLength, nameLength)).Span);
            var data = start + HeaderLength + nameLength + extraLength;
            var fromHeader = SizesOf(header, (await PeekAsync(data - extraLength, extraLength)).Span);
            var sizes = (ShortAt(header, 6) & DescriptorFlag) != 0 ? await FindDescriptorAsync(data) : fromHeader;
            if (sizes is not var (crc, packed, length) || packed < 0 || length < 0 || packed > _length - data)
                return (entries, name);
            var method = (ShortAt(header, 6) & EncryptedFlag) == 0 ? ShortAt(header, 8) : -1;
            entries.Add(new ArchiveEntry(name, length, crc, _ => Task.FromResult(Open(method, data, packed))));
            position = data + packed;
        }

        return (entries, null);
    }

    private static ushort ShortAt(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadUInt16LittleEndian(bytes[offset..]);

    private static uint IntAt(ReadOnlySpan<byte> bytes, int offset) => BinaryPrimitives.ReadUInt32LittleEndian(bytes[offset..]);

    /// <summary>ZIP64 moves the sizes to the extra field with id 1.</summary>
    private static (uint Crc, long Packed, long Length) SizesOf(byte[] header, ReadOnlySpan<byte> extra)
    {
        for (; IntAt(header, 18) == uint.MaxValue && extra.Length >= 20; extra = extra[Math.Min(extra.Length, 4 + ShortAt(extra, 2))..])
        {
            if (ShortAt(extra, 0) == 1)
                return (IntAt(header, 14), BinaryPrimitives.ReadInt64LittleEndian(extra[12..]), BinaryPrimitives.ReadInt64LittleEndian(extra[4..]));
        }

        return (IntAt(header, 14), IntAt(header, 18), IntAt(header, 22));
    }

    /// <summary>A streamed archive has the sizes after each file. The right descriptor has a compressed size equal to its distance from the data.</summary>
    private async Task<(uint Crc, long Packed, long Length)?> FindDescriptorAsync(long data)
    {
        for (var position = data; await FindAsync(DescriptorSignature, position) is { } start; position = start + 1)
        {
            var bytes = await PeekAsync(start, DescriptorLength);
            if (bytes.Length < 16 || IntAt(bytes.Span, 8) != start - data)
                continue;

            // With 64-bit sizes, the third field is the upper half of the compressed size. With 32-bit sizes, the next signature follows it.
            var isWide = bytes.Length == DescriptorLength && IntAt(bytes.Span, 12) == 0 && !IsSignature(bytes.Span[16..]);
            return (IntAt(bytes.Span, 4), start - data, IntAt(bytes.Span, isWide ? 16 : 12));
        }

        return null;

        static bool IsSignature(ReadOnlySpan<byte> bytes) => bytes is [(byte)'P', (byte)'K', 1, 2, ..] or [(byte)'P', (byte)'K', 3, 4, ..];
    }

    private async ValueTask<long?> FindAsync(uint signature, long position)
    {
        while ((await PeekAsync(position, SignatureLength)).Length == SignatureLength)
        {
            var offset = (int)(position - _loaded.Start);
            if (IndexOf(_window.AsSpan(offset, _loaded.Length - offset), signature) is >= 0 and var index)
                return position + index;
            position = _loaded.Start + _loaded.Length - (SignatureLength - 1);
        }

        return null;

        static int IndexOf(ReadOnlySpan<byte> bytes, uint signature) => bytes.IndexOf(signature == HeaderSignature ? "PK\u0003\u0004"u8 : "PK\u0007\u0008"u8);
    }

    /// <returns>Fewer bytes at the end of the file. They are valid until the next call.</returns>
    private async ValueTask<ReadOnlyMemory<byte>> PeekAsync(long position, int count)
    {
        var end = Math.Min(position + count, _length);
        if (position >= end)
            return default;
        if (position < _loaded.Start || end > _loaded.Start + _loaded.Length)
        {
            file.Position = position;
            _loaded = (position, await file.ReadAtLeastAsync(_window, _window.Length, throwOnEndOfStream: false, cancellationToken));
        }

        return _window.AsMemory((int)(position - _loaded.Start), (int)(end - position));
    }

    private Stream Open(int method, long start, long length) => method switch
    {
        Stored => new Slice(file, start, length),
        Deflated => new DeflateStream(new Slice(file, start, length), CompressionMode.Decompress),
        _ => throw new InvalidDataException("The file is encrypted, or its compression method is not supported."),
    };

    private sealed class Slice(FileStream file, long start, long length) : ForwardStream
    {
        private long _read;

        public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
        {
            var part = buffer[..(int)Math.Min(buffer.Length, length - _read)];
            var read = await RandomAccess.ReadAsync(file.SafeFileHandle, part, start + _read, cancellationToken);
            _read += read;
            return read;
        }
    }
}
