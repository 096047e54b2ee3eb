namespace OrleansPim.Contracts.Access;

/// <summary>A front end's report of a photo or video that it has refused, or that did not arrive whole.</summary>
/// <param name="Device">The device that sent the file.</param>
/// <param name="Folder">The photo folder for which it was meant. It need not exist.</param>
/// <param name="Name">The name of the file.</param>
/// <param name="Length">Its size in bytes, or <see langword="null"/> if it is unknown.</param>
/// <param name="Reason">Why it was not stored.</param>
[GenerateSerializer, Immutable, Alias("pim.RefusedUpload")]
public sealed record RefusedUpload(
    [property: Id(0)] DeviceId Device, [property: Id(1)] CollectionId Folder, [property: Id(2)] ItemName Name, [property: Id(3)] long? Length,
    [property: Id(4)] RefusedFileReason Reason)
{
    /// <summary>Returns the reason for a file that a limit has refused.</summary>
    public static RefusedFileReason ReasonOf(LimitKind limit) => limit switch
    {
        LimitKind.Bytes => RefusedFileReason.NoRoom,
        LimitKind.FileBytes => RefusedFileReason.TooLarge,
        LimitKind.DeviceBytes => RefusedFileReason.Postponed,
        LimitKind.Properties => RefusedFileReason.Invalid,
        _ => RefusedFileReason.TooMany,
    };
}
