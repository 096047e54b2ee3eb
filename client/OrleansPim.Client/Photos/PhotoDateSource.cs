namespace OrleansPim.Client.Photos;

/// <summary>Specifies where a photo's date comes from. The first source that has a date wins.</summary>
public enum PhotoDateSource
{
    /// <summary>A person entered it.</summary>
    Edited = 1,

    /// <summary>An imported archive had it in a metadata file.</summary>
    Sidecar = 2,

    /// <summary>The file's own metadata: <see cref="ItemInfo.TakenAt"/>.</summary>
    Exif = 3,

    /// <summary>The file's name, such as <c>IMG_20260701_120000.jpg</c>.</summary>
    FileName = 4,

    /// <summary>The modification time that the uploading app sent: <see cref="ItemInfo.FileModifiedAt"/>.</summary>
    FileTime = 5,

    /// <summary>The time of the upload.</summary>
    Upload = 6,
}
