namespace OrleansPim.Client.Administration;

/// <summary>One device that has an app password.</summary>
/// <param name="Device">Its label.</param>
/// <param name="CreatedAt">When its password was made.</param>
/// <param name="LastUsedAt">When it was used last, to within an hour; <see langword="null"/> if that is not known.</param>
public sealed record DeviceFigures(string Device, DateTimeOffset CreatedAt, DateTimeOffset? LastUsedAt)
{
    /// <summary>Whether somebody of the service made its password for an existing account, and so may know it.</summary>
    public bool ByStaff { get; init; }

    /// <summary>When staff made the password from which this one is derived; <see langword="null"/> if it is derived from none.</summary>
    public DateTimeOffset? StaffOriginAt { get; init; }
}
