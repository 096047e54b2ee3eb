using System.Net.Http.Headers;

namespace OrleansPim.Silo.Vault.Stores;

/// <summary>A part of a file that is read with one HTTP request (RFC 9110, section 14).</summary>
internal readonly record struct VaultRange(long Offset, int Length)
{
    /// <summary>The cause of a failed <see cref="Take"/>, for a message.</summary>
    public const string Mismatch = "It is not the requested range of the file.";

    /// <summary>The last byte to request. An empty range cannot be requested.</summary>
    public long Last => Offset + Math.Max(1, Length) - 1;

    /// <summary>Returns the part from a response, or <see langword="null"/> if the response holds other bytes, which would pass for a damaged file.</summary>
    /// <param name="contentRange">The header <c>Content-Range</c>, if the response has one.</param>
    /// <param name="status">The response's status, or 0 if it is not from the storage itself.</param>
    /// <param name="body">The response's body.</param>
    public byte[]? Take(string? contentRange, int status, byte[] body)
    {
        // Azurite answers a range that begins at the end of the file with no bytes, where others answer 416.
        if (body.Length == 0 && contentRange == FormattableString.Invariant($"bytes {Offset}-{Offset - 1}/{Offset}"))
            return body;

        // Without the header, a short part from the middle of a file cannot be told from one that a proxy cut.
        var requested = Last - Offset + 1;
        var matches = string.IsNullOrEmpty(contentRange)
            ? (status == 200 && Offset == 0) || (status == 206 && (Offset == 0 ? body.Length <= requested : body.Length == requested))
            : ContentRangeHeaderValue.TryParse(contentRange, out var range) && range.From == Offset
                && range.To == Math.Min(Last, (range.Length ?? long.MaxValue) - 1) && body.Length == range.To - Offset + 1;
        return !matches ? null : body.Length <= Length ? body : body[..Length];
    }
}
