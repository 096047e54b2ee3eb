using System.Buffers;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Formats.Feeds;

/// <summary>A generated feed event, which is not stored. Every gateway generates the same bytes from the same source.</summary>
/// <param name="Uid">32 hexadecimal digits.</param>
/// <param name="Body">A calendar object.</param>
internal sealed record MadeEvent(string Uid, byte[] Body)
{
    /// <summary>The mandatory DTSTAMP line. It is constant, because the real time would make the event look changed at each read.</summary>
    public const string Stamp = "DTSTAMP:20000101T000000Z";

    /// <summary>Derives a stable UID from an identifying text.</summary>
    public static string UidOf(string identity) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(identity)).AsSpan(0, 16));

    /// <summary>Returns a buffer with the opening lines of a generated calendar.</summary>
    public static ArrayBufferWriter<byte> Begin()
    {
        var output = new ArrayBufferWriter<byte>();
        output.Write("BEGIN:VCALENDAR\r\nVERSION:2.0\r\nPRODID:-//OrleansPim//Feeds//EN\r\n"u8);
        return output;
    }
}
