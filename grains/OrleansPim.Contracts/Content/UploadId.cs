namespace OrleansPim.Contracts.Content;

/// <summary>Identifies a resumable upload within an account.</summary>
/// <param name="Device">The device that uploads, and the author of the item.</param>
/// <param name="Key">A name that the device chooses: 1 to <see cref="MaximumKeyLength"/> printable ASCII characters.</param>
[GenerateSerializer, Immutable, Alias("pim.UploadId")]
public readonly record struct UploadId([property: Id(0)] DeviceId Device, [property: Id(1)] string Key)
{
    /// <summary>The maximum length of <see cref="Key"/>, in characters.</summary>
    public const int MaximumKeyLength = 128;

    /// <summary>The most uploads of one device. A further one replaces a finished or abandoned upload, or else the one with the fewest bytes.</summary>
    public const int MaximumPerDevice = 32;

    /// <summary>Gets how long an upload is kept after its last progress: seven days.</summary>
    public static TimeSpan Lifetime { get; } = TimeSpan.FromDays(7);
}
