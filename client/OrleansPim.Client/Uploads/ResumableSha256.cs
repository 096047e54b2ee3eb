using System.Buffers.Binary;
using System.Numerics;
using System.Runtime.CompilerServices;

namespace OrleansPim.Client.Uploads;

/// <summary>SHA-256 (FIPS 180-4, section 6.2) whose state can be stored, so that another process continues it. Not thread-safe.</summary>
/// <remarks>.NET's own implementation does not expose its state, so with it a resumed upload would have to read all its chunks again.</remarks>
internal sealed class ResumableSha256
{
    private const int BlockLength = 64, Words = 8, Rounds = 64;

    private readonly uint[] _state = [0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19];

    /// <param name="state">An earlier <see cref="State"/>; empty to begin.</param>
    public ResumableSha256(ReadOnlySpan<byte> state)
    {
        for (var index = 0; index < Words && !state.IsEmpty; index++)
            _state[index] = BinaryPrimitives.ReadUInt32BigEndian(state[(index * sizeof(uint))..]);
    }

    /// <summary>The 32 bytes from which the hash continues.</summary>
    public byte[] State
    {
        get
        {
            var bytes = new byte[Words * sizeof(uint)];
            for (var index = 0; index < Words; index++)
                BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(index * sizeof(uint)), _state[index]);
            return bytes;
        }
    }

    private static ReadOnlySpan<uint> Constants =>
    [
        0x428a2f98, 0x71374491, 0xb5c0fbcf, 0xe9b5dba5, 0x3956c25b, 0x59f111f1, 0x923f82a4, 0xab1c5ed5,
        0xd807aa98, 0x12835b01, 0x243185be, 0x550c7dc3, 0x72be5d74, 0x80deb1fe, 0x9bdc06a7, 0xc19bf174,
        0xe49b69c1, 0xefbe4786, 0x0fc19dc6, 0x240ca1cc, 0x2de92c6f, 0x4a7484aa, 0x5cb0a9dc, 0x76f988da,
        0x983e5152, 0xa831c66d, 0xb00327c8, 0xbf597fc7, 0xc6e00bf3, 0xd5a79147, 0x06ca6351, 0x14292967,
        0x27b70a85, 0x2e1b2138, 0x4d2c6dfc, 0x53380d13, 0x650a7354, 0x766a0abb, 0x81c2c92e, 0x92722c85,
        0xa2bfe8a1, 0xa81a664b, 0xc24b8b70, 0xc76c51a3, 0xd192e819, 0xd6990624, 0xf40e3585, 0x106aa070,
        0x19a4c116, 0x1e376c08, 0x2748774c, 0x34b0bcb5, 0x391c0cb3, 0x4ed8aa4a, 0x5b9cca4f, 0x682e6ff3,
        0x748f82ee, 0x78a5636f, 0x84c87814, 0x8cc70208, 0x90befffa, 0xa4506ceb, 0xbef9a3f7, 0xc67178f2,
    ];

    /// <summary>Hashes whole blocks of 64 bytes.</summary>
    public void Append(ReadOnlySpan<byte> blocks)
    {
        ArgumentOutOfRangeException.ThrowIfNotEqual(blocks.Length % BlockLength, 0);
        if (!OpenSslSha256.TryAppend(_state, blocks))
            AppendPortably(_state, blocks);
    }

    /// <summary>Advances a state by whole blocks, without native code.</summary>
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    public static void AppendPortably(uint[] state, ReadOnlySpan<byte> blocks)
    {
        Span<uint> schedule = stackalloc uint[Rounds];
        var constants = Constants;
        for (; !blocks.IsEmpty; blocks = blocks[BlockLength..])
        {
            for (var index = 0; index < 16; index++)
                schedule[index] = BinaryPrimitives.ReadUInt32BigEndian(blocks.Slice(index * sizeof(uint), sizeof(uint)));
            for (var index = 16; index < Rounds; index++)
            {
                var (early, late) = (schedule[index - 15], schedule[index - 2]);
                schedule[index] = schedule[index - 16] + (BitOperations.RotateRight(early, 7) ^ BitOperations.RotateRight(early, 18) ^ (early >> 3))
                    + schedule[index - 7] + (BitOperations.RotateRight(late, 17) ^ BitOperations.RotateRight(late, 19) ^ (late >> 10));
            }

            for (var index = 0; index < Rounds; index += Vector<uint>.Count)
                (new Vector<uint>(schedule[index..]) + new Vector<uint>(constants[index..])).CopyTo(schedule[index..]);
            Compress(state, schedule);
        }
    }

    /// <summary>Hashes the rest of a message, and returns the hash in hexadecimal.</summary>
    /// <param name="rest">The bytes after those that were appended.</param>
    /// <param name="length">The length of the whole message, in bytes.</param>
    public string Finish(ReadOnlySpan<byte> rest, long length)
    {
        var whole = rest.Length - (rest.Length % BlockLength);
        Append(rest[..whole]);
        var last = new byte[rest.Length - whole < BlockLength - sizeof(long) ? BlockLength : 2 * BlockLength];
        rest[whole..].CopyTo(last);
        last[rest.Length - whole] = 0x80;
        BinaryPrimitives.WriteInt64BigEndian(last.AsSpan(^sizeof(long)), length * 8);
        Append(last);
        return Convert.ToHexStringLower(State);
    }

    // Eight rounds at a time, with the variables renamed instead of moved.
    [MethodImpl(MethodImplOptions.AggressiveOptimization)]
    private static void Compress(uint[] state, ReadOnlySpan<uint> words)
    {
        uint a = state[0], b = state[1], c = state[2], d = state[3], e = state[4], f = state[5], g = state[6], h = state[7];
        for (; words.Length >= Words; words = words[Words..])
        {
            Round(a, b, c, ref d, e, f, g, ref h, words[0]);
            Round(h, a, b, ref c, d, e, f, ref g, words[1]);
            Round(g, h, a, ref b, c, d, e, ref f, words[2]);
            Round(f, g, h, ref a, b, c, d, ref e, words[3]);
            Round(e, f, g, ref h, a, b, c, ref d, words[4]);
            Round(d, e, f, ref g, h, a, b, ref c, words[5]);
            Round(c, d, e, ref f, g, h, a, ref b, words[6]);
            Round(b, c, d, ref e, f, g, h, ref a, words[7]);
        }

        (state[0], state[1], state[2], state[3]) = (state[0] + a, state[1] + b, state[2] + c, state[3] + d);
        (state[4], state[5], state[6], state[7]) = (state[4] + e, state[5] + f, state[6] + g, state[7] + h);
    }

    [MethodImpl(MethodImplOptions.AggressiveInlining)]
    private static void Round(uint a, uint b, uint c, ref uint d, uint e, uint f, uint g, ref uint h, uint word)
    {
        var sum = h + word + (g ^ (e & (f ^ g))) + (BitOperations.RotateRight(e, 6) ^ BitOperations.RotateRight(e, 11) ^ BitOperations.RotateRight(e, 25));
        d += sum;
        h = sum + ((a & b) | (c & (a | b))) + (BitOperations.RotateRight(a, 2) ^ BitOperations.RotateRight(a, 13) ^ BitOperations.RotateRight(a, 22));
    }
}
