using System.Buffers.Binary;
using System.Globalization;
using System.IO.Compression;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Drills.Workload.Noise;

/// <summary>Creates valid items that are expensive for the server to render, for the noisy-neighbour drill.</summary>
internal static class NoiseFiles
{
    /// <summary>An event that also contains the given iCalendar lines.</summary>
    public static string Event(int number, DateTimeOffset start, string lines) => string.Create(
        CultureInfo.InvariantCulture,
        $"BEGIN:VCALENDAR\r\nVERSION:2.0\r\nBEGIN:VEVENT\r\nUID:{number}\r\nDTSTART:{start:yyyyMMdd}T100000Z\r\n"
        + $"SUMMARY:{number}\r\n{lines}END:VEVENT\r\nEND:VCALENDAR\r\n");

    /// <summary>A contact with a portrait of this many bytes.</summary>
    public static byte[] Contact(byte[] picture, int length) => Encoding.UTF8.GetBytes(
        "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:portrait\r\nFN:Portrait\r\nN:Portrait;;;;\r\nPHOTO;ENCODING=b;TYPE=PNG:"
        + $"{Convert.ToBase64String([.. picture, .. RandomNumberGenerator.GetBytes(length - picture.Length)])}\r\nEND:VCARD\r\n");

    /// <summary>A black PNG of 12 megapixels in a few dozen kilobytes. Readers ignore bytes that are appended to it.</summary>
    public static byte[] Picture()
    {
        const int Width = 4_000, Height = 3_000;
        using var pixels = new MemoryStream();
        using (var zipped = new ZLibStream(pixels, CompressionLevel.Optimal))
        {
            var row = new byte[1 + (3 * Width)];
            for (var line = 0; line < Height; line++)
                zipped.Write(row);
        }

        return
        [
            0x89, .. "PNG\r\n\u001a\n"u8, .. Chunk([.. "IHDR"u8, .. Number(Width), .. Number(Height), 8, 2, 0, 0, 0]),
            .. Chunk([.. "IDAT"u8, .. pixels.ToArray()]), .. Chunk([.. "IEND"u8]),
        ];
    }

    private static byte[] Chunk(byte[] content)
    {
        var crc = uint.MaxValue;
        foreach (var one in content)
        {
            crc ^= one;
            for (var bit = 0; bit < 8; bit++)
                crc = (crc >> 1) ^ (0xEDB88320 * (crc & 1));
        }

        return [.. Number((uint)content.Length - 4), .. content, .. Number(~crc)];
    }

    private static byte[] Number(uint value)
    {
        var bytes = new byte[sizeof(uint)];
        BinaryPrimitives.WriteUInt32BigEndian(bytes, value);
        return bytes;
    }
}
