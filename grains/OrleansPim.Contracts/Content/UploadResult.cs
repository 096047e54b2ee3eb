namespace OrleansPim.Contracts.Content;

/// <summary>The result of an <see cref="UploadChange"/>.</summary>
/// <param name="Upload">The upload afterwards, or <see langword="null"/> if it does not exist or the change was refused.</param>
/// <param name="Refusal">Why the file could not be stored, for example because of the quota. Nothing changed.</param>
[GenerateSerializer, Immutable, Alias("pim.UploadResult")]
public sealed record UploadResult([property: Id(0)] UploadInfo? Upload, [property: Id(1)] ChangeRefusal? Refusal = null);
