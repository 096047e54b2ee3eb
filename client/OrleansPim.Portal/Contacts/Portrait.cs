namespace OrleansPim.Portal.Contacts;

/// <summary>The picture in a contact. What it is shows in its bytes, whatever its line says; one that lies elsewhere is never loaded.</summary>
internal sealed record Portrait(string ContentType, byte[] Bytes)
{
    /// <returns><see langword="null"/> if the line holds no JPEG, PNG, GIF or WebP.</returns>
    public static Portrait? Find(ContentLine? line)
    {
        // Version 4.0 writes "data:image/jpeg;base64," before it.
        var text = line is null ? [] : line.Bytes.Span[(line.Bytes.Span.IndexOf((byte)',') + 1)..];
        var bytes = new byte[text.Length];
        if (System.Buffers.Text.Base64.DecodeFromUtf8(text, bytes, out _, out var length) != System.Buffers.OperationStatus.Done)
            return null;
        var type = bytes switch
        {
            [0xFF, 0xD8, 0xFF, ..] => "image/jpeg",
            [0x89, (byte)'P', (byte)'N', (byte)'G', ..] => "image/png",
            [(byte)'G', (byte)'I', (byte)'F', (byte)'8', ..] => "image/gif",
            [(byte)'R', (byte)'I', (byte)'F', (byte)'F', _, _, _, _, (byte)'W', (byte)'E', (byte)'B', (byte)'P', ..] => "image/webp",
            _ => null,
        };
        return type is null ? null : new Portrait(type, bytes[..length]);
    }
}
