namespace OrleansPim.Contracts.Content;

/// <summary>Specifies whether the last <see cref="UploadPart"/> of an upload may still grow.</summary>
[GenerateSerializer, Alias("pim.UploadPartState")]
public enum UploadPartState
{
    /// <summary>The part has arrived whole, or the upload has no parts.</summary>
    Complete = 0,

    /// <summary>Its request is running or was interrupted. No other part may follow, because the sender does not know where this one ends.</summary>
    Open = 1,

    /// <summary>It is incomplete, and the sender has been told its length. The sender may repeat it, or continue with the next part.</summary>
    Cut = 2,
}
