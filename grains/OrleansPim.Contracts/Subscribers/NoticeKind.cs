namespace OrleansPim.Contracts.Subscribers;

/// <summary>Specifies what an <see cref="AccountNotice"/> tells the subscriber.</summary>
[GenerateSerializer, Alias("pim.NoticeKind")]
public enum NoticeKind
{
    /// <summary>A kind of a newer version.</summary>
    Unknown = 0,

    /// <summary>The account uses <see cref="AccountNotice.AlmostFullPercent"/> of its quota.</summary>
    StorageAlmostFull = 1,

    /// <summary>A photo or video was refused because it does not fit into the quota.</summary>
    PhotosRefused = 2,
}
