using System.Runtime.InteropServices;

namespace OrleansPim.Client.Uploads;

/// <summary>Hashes blocks with the OpenSSL that .NET itself uses on Linux. It has the processor's SHA instructions, and so is several times as fast.</summary>
/// <remarks>Only its low-level functions expose the state. A library that lacks them, or that gets a known hash wrong, is not used. Thread-safe.</remarks>
internal static class OpenSslSha256
{
    // SHA256_CTX begins with the eight words of the state. The rest, all zero, says that no partial block is waiting.
    private const int ContextWords = 28;

    private static readonly Update? Function = Load();

    [UnmanagedFunctionPointer(CallingConvention.Cdecl)]
    private delegate int Update(ref uint context, ref byte data, nuint length);

    /// <summary>Advances a state by whole blocks.</summary>
    /// <returns><see langword="false"/> if OpenSSL is not available. The state is then unchanged.</returns>
    public static bool TryAppend(Span<uint> state, ReadOnlySpan<byte> blocks) => Function is { } update && TryAppend(update, state, blocks);

    private static bool TryAppend(Update update, Span<uint> state, ReadOnlySpan<byte> blocks)
    {
        Span<uint> context = stackalloc uint[ContextWords];
        context.Clear();
        state.CopyTo(context);
        if (update(ref context[0], ref MemoryMarshal.GetReference(blocks), (nuint)blocks.Length) != 1)
            return false;
        context[..state.Length].CopyTo(state);
        return true;
    }

    private static Update? Load()
    {
        if (!OperatingSystem.IsLinux() || !NativeLibrary.TryLoad("libcrypto.so.3", out var library)
            || !NativeLibrary.TryGetExport(library, "SHA256_Update", out var address))
        {
            return null;
        }

        var (update, blocks) = (Marshal.GetDelegateForFunctionPointer<Update>(address), new byte[256]);
        uint[] own = [1, 2, 3, 4, 5, 6, 7, 8], expected = [.. own];
        ResumableSha256.AppendPortably(expected, blocks);
        return TryAppend(update, own, blocks) && own.SequenceEqual(expected) ? update : null;
    }
}
