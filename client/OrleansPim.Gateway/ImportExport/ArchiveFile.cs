using System.IO.Compression;
using System.IO.Hashing;
using System.Security.Cryptography;
using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>One file of an archive. The archive's directory is untrusted, so reads are limited in length and verified by checksum.</summary>
internal sealed class ArchiveFile(string path, ZipArchiveEntry entry, ImportAllowance allowance, ImportMemory memory)
{
    private string? _tag;
    private bool _isTextCounted;

    /// <summary>The file's path in the archive.</summary>
    public string Path => path;

    /// <summary>The length that the archive's directory declares.</summary>
    public long Length => entry.Length;

    public uint Crc32 => entry.Crc32;

    /// <summary>Computes the ETag that the file would have as an item.</summary>
    public async Task<string> TagAsync(CancellationToken cancellationToken) => _tag ??= Convert.ToHexStringLower(await ReadAsync(
        ImportLimits.ArchiveBytes, null, bytes => SHA256.HashDataAsync(bytes, cancellationToken).AsTask(), cancellationToken))[..ETag.Length];

    /// <summary>Reserves memory for data from this file that is kept until the import ends.</summary>
    public void Keep(long bytes) => memory.Keep(bytes);

    /// <summary>Its first bytes, which are not verified.</summary>
    public Task<byte[]> ReadStartAsync(int length, CancellationToken cancellationToken) => ReadAsync(length, null, async bytes =>
    {
        var start = new byte[Math.Clamp(Length, 0, length)];
        await bytes.ReadAtLeastAsync(start, start.Length, throwOnEndOfStream: false, cancellationToken);
        return start;
    }, cancellationToken);

    /// <summary>Opens the file and passes its stream to a callback.</summary>
    /// <param name="limit">The maximum length, in bytes.</param>
    /// <param name="refusal">Creates the error for a longer file; <see langword="null"/> for the default error.</param>
    /// <param name="read">Consumes the stream.</param>
    /// <param name="cancellationToken">Cancels the opening of the file.</param>
    public async Task<T> ReadAsync<T>(long limit, Func<HttpRefusal>? refusal, Func<Stream, Task<T>> read, CancellationToken cancellationToken)
    {
        var raw = await entry.OpenAsync(cancellationToken);
        var whole = new ChecksumStream(raw, entry.Crc32, allowance);
        var limited = new LimitedStream(whole, limit, refusal);
        await using (raw)
        await using (whole)
        await using (limited)
            return await read(limited);
    }

    /// <summary>Opens a file that is to be parsed. It counts with its declared length, so no more than that is read.</summary>
    /// <inheritdoc cref="ReadAsync"/>
    public async Task<T> ReadTextAsync<T>(long limit, Func<HttpRefusal>? refusal, Func<Stream, Task<T>> read, CancellationToken cancellationToken)
    {
        var length = Math.Clamp(Length, 0, limit);
        if (!_isTextCounted)
            allowance.TakeText(length);
        _isTextCounted = true;
        return await ReadAsync(length, refusal, read, cancellationToken);
    }

    /// <summary>All its bytes.</summary>
    public Task<byte[]> ReadAllAsync(long limit, Func<HttpRefusal>? refusal, CancellationToken cancellationToken) =>
        ReadTextAsync(limit, refusal, bytes => memory.ReadAllAsync(bytes, cancellationToken), cancellationToken);

    /// <summary>All its bytes, for a caller that parses them as one contact or calendar object.</summary>
    public async Task<byte[]> ReadItemAsync(long limit, Func<HttpRefusal>? refusal, CancellationToken cancellationToken)
    {
        var body = await ReadAllAsync(limit, refusal, cancellationToken);
        memory.ReserveItem(body);
        return body;
    }
}

/// <summary>Verifies the CRC-32 of an archived file at the end of the stream, and counts its bytes against the import's budget.</summary>
/// <remarks><see cref="ZipArchive"/> does not check a file that ends before its declared length.</remarks>
/// <param name="inner">The file.</param>
/// <param name="expected">The checksum that the archive's directory names.</param>
/// <param name="allowance">The import's remaining budget of decompressed bytes.</param>
internal sealed class ChecksumStream(Stream inner, uint expected, ImportAllowance allowance) : ForwardStream
{
    private readonly Crc32 _checksum = new();

    /// <inheritdoc/>
    /// <exception cref="HttpRefusal">The import has unpacked too many bytes.</exception>
    /// <exception cref="InvalidDataException">The checksum does not match.</exception>
    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken)
    {
        var read = await inner.ReadAsync(buffer, cancellationToken);
        allowance.TakeBytes(read);
        _checksum.Append(buffer.Span[..read]);
        return read > 0 || buffer.IsEmpty || _checksum.GetCurrentHashAsUInt32() == expected
            ? read
            : throw new InvalidDataException("The file does not match its checksum in the archive.");
    }
}
