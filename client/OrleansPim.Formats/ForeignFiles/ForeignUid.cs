using System.Buffers;
using System.Security.Cryptography;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Derives a UID from the bytes of an imported item that lacks one, so that importing a file again creates no duplicates.</summary>
internal static class ForeignUid
{
    public static string Of(ReadOnlySpan<byte> source)
    {
        const int Length = 16;
        return Convert.ToHexStringLower(SHA256.HashData(source).AsSpan(0, Length));
    }

    /// <summary>Returns a contact, an event or a task with its UID replaced or added.</summary>
    public static byte[] Put(Component component, string uid)
    {
        var output = new ArrayBufferWriter<byte>();
        var isWritten = component.Find("UID") is null;
        ContentLineWriter.WriteSource(output, component.Begin);
        if (isWritten)
            ContentLineWriter.Write(output, $"UID:{uid}");
        foreach (var line in component.Lines)
        {
            if (line.Name != "UID")
                ContentLineWriter.WriteSource(output, line);
            else if (!isWritten)
                ContentLineWriter.Write(output, $"UID:{uid}");
            isWritten |= line.Name == "UID";
        }

        foreach (var inner in component.Components)
            ContentLineWriter.WriteSource(output, inner);
        ContentLineWriter.WriteSource(output, component.End!);
        return output.WrittenSpan.ToArray();
    }
}
