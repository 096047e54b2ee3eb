namespace OrleansPim.Contracts.Feeds;

/// <summary>A secret calendar URL, which lets anyone who knows it read one calendar. Only the hash of its secret is stored.</summary>
[GenerateSerializer, Immutable, Alias("pim.CalendarLink")]
public sealed record CalendarLink
{
    /// <summary>The maximum number of secret calendar URLs per subscriber.</summary>
    public const int MaximumCount = 12;

    /// <summary>The maximum length of <see cref="Comment"/>, in characters.</summary>
    public const int MaximumCommentLength = 80;

    /// <summary>Gets the SHA-256 of the secret, as lower-case hexadecimal digits.</summary>
    [Id(0)]
    public required string Hash { get; init; }

    /// <summary>Gets the calendar that the URL shows.</summary>
    [Id(1)]
    public required CollectionId Calendar { get; init; }

    /// <summary>Gets the owner's note on who the URL is for.</summary>
    [Id(2)]
    public required string Comment { get; init; }

    /// <summary>Gets a value indicating whether the URL shows event details, or only times.</summary>
    [Id(3)]
    public required bool ShowsDetails { get; init; }

    /// <summary>
    /// Gets a value indicating whether the URL works. It is suspended while its calendar is deleted, and permanently disabled once a data loss is accepted.
    /// </summary>
    [Id(4)]
    public required bool IsOpen { get; init; }

    /// <summary>Gets the creation time.</summary>
    [Id(5)]
    public required DateTimeOffset MadeAt { get; init; }

    /// <summary>Gets the name of the device that created the URL.</summary>
    [Id(6)]
    public required string MadeBy { get; init; }

    /// <summary>
    /// Gets a value indicating whether the creating device has since been signed out. If the device was lost, a stranger may have created the URL.
    /// </summary>
    [Id(7)]
    public required bool IsMakerSignedOut { get; init; }

    /// <summary>Gets the time of the last read, which may be up to a day too early, or <see langword="null"/> if the URL was never read.</summary>
    [Id(8)]
    public DateTimeOffset? UsedAt { get; init; }

    /// <summary>Determines whether a text is a valid <see cref="Comment"/>: a single line that is not blank.</summary>
    public static bool IsComment(string? text) => !string.IsNullOrWhiteSpace(text) && text.Length <= MaximumCommentLength && !text.Any(char.IsControl);
}
