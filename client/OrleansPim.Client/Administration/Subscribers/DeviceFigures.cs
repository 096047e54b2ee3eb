namespace OrleansPim.Client.Administration;

/// <summary>A device that has an app password.</summary>
/// <param name="Device">The device label.</param>
/// <param name="CreatedAt">The time the password was created.</param>
/// <param name="LastUsedAt">The time of last use, accurate to an hour, or <see langword="null"/> if unknown.</param>
public sealed record DeviceFigures(string Device, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt)
{
    /// <summary>Gets whether an operator created the password for an existing account, and therefore may know it.</summary>
    public bool ByStaff { get; init; }

    /// <summary>
    /// Gets the time an operator created the password from which this one is derived, or <see langword="null"/> if it is not derived from one.
    /// </summary>
    public DateTimeOffset? StaffOriginAt { get; init; }

    /// <summary>Gets a value indicating whether the password reaches only photos.</summary>
    public bool PhotosOnly { get; init; }
}
