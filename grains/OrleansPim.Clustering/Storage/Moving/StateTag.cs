using System.Globalization;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>The location and version of the state that a grain has read: the parsed form of its ETag during a migration.</summary>
/// <remarks>
/// The ETag is that of the provider that holds the state: the register's version, or the former provider's own ETag. So it stays valid when a grain
/// moves to or from a silo with only that provider. If both use plain numbers, the register shows which is meant (<see cref="VersionIn"/>).
/// The form <c>7:TAG</c> is the former provider's ETag with a register version as its prefix. An earlier version wrote all such ETags that way.
/// </remarks>
/// <param name="Version">The register's version; <see langword="null"/> if the register has not been read.</param>
/// <param name="IsHere">Whether the register holds the state.</param>
/// <param name="Former">The state's tag in the former storage; <see langword="null"/> if there is none.</param>
internal readonly record struct StateTag(long? Version, bool IsHere, string? Former)
{
    private const char Separator = ':';

    /// <summary>The tag of a state in its register.</summary>
    public static StateTag Here(long version) => new(version, IsHere: true, null);

    /// <summary>The tag of a state in the former provider.</summary>
    public static StateTag Away(long version, string? former) => new(version, IsHere: false, former);

    /// <summary>Parses an ETag as far as that is possible without reading the register.</summary>
    public static StateTag Parse(string? etag) =>
        etag is null || CutVersion(etag) is "" ? Away(0, null) : new StateTag(null, IsHere: false, etag);

    /// <summary>What follows the version in <c>7:TAG</c>; <see langword="null"/> if the ETag has another form.</summary>
    public static string? CutVersion(string etag) =>
        etag.IndexOf(Separator, StringComparison.Ordinal) is > 0 and var end && !etag.AsSpan(0, end).ContainsAnyExceptInRange('0', '9') ? etag[(end + 1)..] : null;

    /// <summary>Parses an ETag as a number; <see langword="null"/> if it cannot be a register version.</summary>
    public static long? NumberIn(string? etag) =>
        etag is [not '0', ..] && long.TryParse(etag, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    /// <summary>The register version that an ETag denotes; <see langword="null"/> if it is an ETag of the former provider.</summary>
    public static long? VersionIn(StoredState stored, string? etag) =>
        NumberIn(etag) is { } number && IsMoved(number) == IsMoved(stored.Version) && (stored.Frame.IsHere ? number <= stored.Version : number < stored.Version)
            ? number
            : null;

    /// <summary>Formats the ETag for the grain.</summary>
    public string? ToETag() => this switch
    {
        { IsHere: true } => Version!.Value.ToString(CultureInfo.InvariantCulture),

        // This register's versions started at 1, so a numeric ETag without the prefix could be mistaken for one of them.
        { Version: > 0 and < StateRegister.FirstOfMoved } when NumberIn(Former) is not null =>
            string.Create(CultureInfo.InvariantCulture, $"{Version}{Separator}{Former}"),
        _ => Former,
    };

    private static bool IsMoved(long version) => version >= StateRegister.FirstOfMoved;
}
