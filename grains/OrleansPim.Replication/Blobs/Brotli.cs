using System.Buffers;
using System.IO.Compression;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Blobs;

/// <summary>Compression as in RFC 7932, of data whose length is stored beside it.</summary>
internal static class Brotli
{
    /// <summary>About 150 MB a second, and a tenth larger than <see cref="Small"/>.</summary>
    public const int Fast = 1;

    /// <summary>About 50 MB a second. Higher qualities gain under one percent until they are ten times as slow.</summary>
    public const int Small = 5;

    private const int SmallestWindow = 16;
    private const int LargestWindow = 22;

    /// <summary>The pool keeps a buffer of each size for each thread, outside of any memory budget.</summary>
    private const int LongestPooled = 128 * 1024;

    /// <summary>Compresses data, and leaves room for a header before it.</summary>
    public static byte[] Compress(ReadOnlySpan<byte> data, int quality, int headerLength)
    {
        var window = Math.Clamp(int.Log2(data.Length) + 1, SmallestWindow, LargestWindow);
        var room = BrotliEncoder.GetMaxCompressedLength(data.Length);
        var buffer = room <= LongestPooled ? ArrayPool<byte>.Shared.Rent(room) : GC.AllocateUninitializedArray<byte>(room);
        try
        {
            if (!BrotliEncoder.TryCompress(data, buffer, out var length, quality, window))
                throw new InvalidOperationException($"{data.Length} bytes could not be compressed.");
            var compressed = new byte[headerLength + length];
            buffer.AsSpan(0, length).CopyTo(compressed.AsSpan(headerLength));
            return compressed;
        }
        finally
        {
            if (room <= LongestPooled)
                ArrayPool<byte>.Shared.Return(buffer);
        }
    }

    /// <summary>Inflates data to exactly its stated length.</summary>
    /// <exception cref="CorruptReplicasException">The stated length is above the limit, or the data is damaged or inflates to another length.</exception>
    public static byte[] Inflate(ReadOnlySpan<byte> compressed, long statedLength, int limit)
    {
        if (statedLength < 0 || statedLength > limit)
            throw new CorruptReplicasException($"Compressed data declares a length of {statedLength} bytes; the limit is {limit}.");
        var data = GC.AllocateUninitializedArray<byte>((int)statedLength);
        return BrotliDecoder.TryDecompress(compressed, data, out var length) && length == statedLength
            ? data
            : throw new CorruptReplicasException($"Compressed data is damaged: it does not decompress to its declared length of {statedLength} bytes.");
    }
}
