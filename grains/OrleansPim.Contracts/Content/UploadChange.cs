namespace OrleansPim.Contracts.Content;

/// <summary>A change of a resumable upload. Each is safe to repeat, and also removes the account's expired uploads.</summary>
[GenerateSerializer, Immutable, Alias("pim.UploadChange")]
public abstract record UploadChange
{
    /// <summary>Gets the upload.</summary>
    [Id(0)]
    public required UploadId Upload { get; init; }

    /// <inheritdoc cref="ChangeRequest.Quota"/>
    [Id(1)]
    public long? Quota { get; init; }
}
