namespace OrleansPim.Contracts.Access;

/// <summary>The state of one device's photo backup. Uploads in the web portal and imports are no backups.</summary>
[GenerateSerializer, Immutable, Alias("pim.PhotoBackup")]
public sealed record PhotoBackup
{
    /// <summary>The most refused files of one device for one reason. Further ones are not recorded until these have arrived or are dismissed.</summary>
    public const int MaximumFilesPerReason = 20;

    /// <summary>Gets how long a device that has uploaded photos may upload none before its backup counts as stopped: 14 days.</summary>
    public static TimeSpan LongestPause { get; } = TimeSpan.FromDays(14);

    /// <summary>Gets the device.</summary>
    [Id(0)]
    public required DeviceId Device { get; init; }

    /// <summary>Gets the time when its last photo or video arrived, to within an hour, or <see langword="null"/> if none has.</summary>
    [Id(1)]
    public DateTimeOffset? LastAt { get; init; }

    /// <summary>Gets a value indicating whether nothing has arrived for <see cref="LongestPause"/>, and the subscriber has not dismissed that.</summary>
    [Id(2)]
    public bool HasStopped { get; init; }

    /// <summary>Gets the files that have no backup, oldest first.</summary>
    [Id(3)]
    public IReadOnlyList<RefusedFile> RefusedFiles { get; init; } = [];
}
