using OrleansPim.Gateway.Requests;

namespace OrleansPim.Gateway.Dav.Rfc3253Reports;

/// <summary>
/// The reason why an item's body cannot be included in a report. The item then gets an error status: omitting it would look like a deletion, and failing the
/// whole report would withhold the other items.
/// </summary>
/// <param name="Status">The item's own status.</param>
/// <param name="Precondition">The failed precondition; <see langword="null"/> if none is defined.</param>
internal readonly record struct BodyRefusal(int Status, Precondition? Precondition)
{
    /// <summary>Checks whether a body can be included in a report.</summary>
    /// <param name="wanted">The body in the requested form; <see langword="null"/> if that form exceeds a limit.</param>
    /// <returns><see langword="null"/> if the body can be included.</returns>
    public static BodyRefusal? Of(ReadOnlyMemory<byte>? wanted)
    {
        if (wanted is not { } body)
            return new BodyRefusal(StatusCodes.Status507InsufficientStorage, Preconditions.NumberOfMatches);

        // PUT rejects a body that XML cannot carry, but another front end or an older version may have stored one. GET serves it byte for byte.
        return XmlText.IsCarried(FoldedCharacters.Mend(body.Span)) ? null : new BodyRefusal(StatusCodes.Status503ServiceUnavailable, null);
    }
}
