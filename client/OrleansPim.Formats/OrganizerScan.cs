namespace OrleansPim.Formats;

/// <summary>Recognizes an event that may have guests, without parsing it.</summary>
internal static class OrganizerScan
{
    /// <summary>Whether a line of a body starts with <c>ORGANIZER</c>, however it is folded. Allocates nothing.</summary>
    public static bool MayHaveOrganizer(ReadOnlySpan<byte> body)
    {
        while (body.IndexOf((byte)'\n') is >= 0 and var end)
        {
            body = body[(end + 1)..];
            if (body is [(byte)'O' or (byte)'o', ..] && StartsWithOrganizer(body))
                return true;
        }

        return false;
    }

    private static bool StartsWithOrganizer(ReadOnlySpan<byte> line)
    {
        var rest = "organizer"u8;
        foreach (var unit in line)
        {
            if (unit is (byte)'\r' or (byte)'\n' or (byte)' ' or (byte)'\t')
                continue;
            if ((unit | 0x20) != rest[0])
                return false;
            rest = rest[1..];
            if (rest.IsEmpty)
                return true;
        }

        return false;
    }
}
