namespace OrleansPim.Contracts.Content;

/// <summary>Fixes the length of an incomplete last part (<see cref="UploadPartState.Cut"/>). Requests that are still running can add nothing more.</summary>
[GenerateSerializer, Immutable, Alias("pim.CutUpload")]
public sealed record CutUpload : UploadChange;
