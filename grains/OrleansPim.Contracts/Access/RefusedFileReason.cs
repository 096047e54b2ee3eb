namespace OrleansPim.Contracts.Access;

/// <summary>Specifies why a photo or video was not stored.</summary>
[GenerateSerializer, Alias("pim.RefusedFileReason")]
public enum RefusedFileReason
{
    /// <summary>The request was invalid, or its folder was missing. A reason of a newer version is also reported as this one.</summary>
    Invalid = 0,

    /// <summary>The file does not fit into the quota.</summary>
    NoRoom = 1,

    /// <summary>The file is larger than the largest allowed file.</summary>
    TooLarge = 2,

    /// <summary>The account has reached a limit on the number of its files.</summary>
    TooMany = 3,

    /// <summary>The device sent too much in a short time. A later attempt can succeed.</summary>
    Postponed = 4,

    /// <summary>The connection broke during the upload. A later attempt can succeed.</summary>
    Interrupted = 5,

    /// <summary>Another file has this name, and the device's password may only add photos.</summary>
    CannotReplace = 6,
}
