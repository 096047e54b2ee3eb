namespace OrleansPim.Contracts.Content;

/// <summary>Discards an upload, if it exists. The item of a finished upload stays.</summary>
[GenerateSerializer, Immutable, Alias("pim.CancelUpload")]
public sealed record CancelUpload : UploadChange
{
    /// <summary>Gets the change that only removes the expired uploads.</summary>
    public static CancelUpload Expired { get; } = new() { Upload = new UploadId(DeviceId.Administration, "expired") };
}
