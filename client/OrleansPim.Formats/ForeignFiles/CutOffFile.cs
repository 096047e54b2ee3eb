using System.Text;

namespace OrleansPim.Formats.ForeignFiles;

/// <summary>Creates the error for a truncated file, such as one from an interrupted download or a full disk.</summary>
internal static class CutOffFile
{
    /// <param name="rest">The partial contact, event or task at the end; empty if the file ends between two items.</param>
    /// <param name="encoding">Its encoding; <see langword="null"/> for UTF-8.</param>
    public static ContentFormatException Refusal(ReadOnlySpan<byte> rest, Encoding? encoding = null) =>
        new("The file ends in the middle, and nothing is imported from there on.") { Line = ForeignName.Of(rest, encoding).Trim('"') };
}
