namespace OrleansPim.Formats.Media;

/// <summary>A box of an MP4, MOV or HEIC file (ISO/IEC 14496-12 section 4.2).</summary>
/// <param name="File">The file.</param>
/// <param name="Type">Its four characters.</param>
/// <param name="Start">The offset of its content.</param>
/// <param name="End">The offset after its content.</param>
internal sealed record MediaBox(FileParts File, string Type, long Start, long End)
{
    /// <summary>The length of the version and flags with which a full box begins.</summary>
    public const int VersionLength = 4;

    /// <summary>The version of a full box.</summary>
    public long Version => File.Number(Start, 1);

    /// <summary>The whole file, as the box that contains all others.</summary>
    public static MediaBox Root(FileParts file) => new(file, string.Empty, 0, file.Length);

    /// <summary>The boxes in this one, up to the first that is malformed or not in memory.</summary>
    /// <param name="skipped">How many bytes of the content precede them.</param>
    public IEnumerable<MediaBox> Children(int skipped = 0)
    {
        var at = Start + skipped;
        for (var count = 0; count < FileParts.MaximumListed && End - at >= 8; count++)
        {
            var (header, size) = File.Number(at, 4) switch
            {
                0 => (8, End - at),
                1 => (16, File.Number(at + 8, 8)),
                var stated => (8, stated),
            };
            if (size < header)
                yield break;
            size = Math.Min(size, End - at);
            yield return new MediaBox(File, File.Text(at + 4, 4), at + header, at + size);
            at += size;
        }
    }

    /// <summary>The first box of a type in this one. A <c>meta</c> box is a full box, except in QuickTime.</summary>
    public MediaBox? Child(string type) =>
        Children(Type == "meta" && File.Number(Start, VersionLength) == 0 ? VersionLength : 0).FirstOrDefault(box => box.Type == type);

    /// <summary>The content as text, after some bytes, and cut at a length.</summary>
    public string Text(int skipped, int maximumLength) => File.Text(Start + skipped, (int)Math.Clamp(End - Start - skipped, 0, maximumLength));
}
