namespace OrleansPim.Contracts.Access;

/// <summary>A photo or video that a device tried to upload, and that has not arrived since.</summary>
/// <param name="Name">The name of the file.</param>
/// <param name="Length">Its size in bytes, or <see langword="null"/> if the device did not announce it.</param>
/// <param name="At">The time of the first refusal for this reason.</param>
/// <param name="Reason">Why it was not stored.</param>
[GenerateSerializer, Immutable, Alias("pim.RefusedFile")]
public sealed record RefusedFile(
    [property: Id(0)] string Name, [property: Id(1)] long? Length, [property: Id(2)] DateTimeOffset At, [property: Id(3)] RefusedFileReason Reason)
{
    /// <summary>The name that stands for a device's chunked uploads which failed before they had a name. It is listed once for each reason.</summary>
    public const string Unnamed = "(unnamed large file)";

    /// <summary>Gets a value indicating whether a later attempt can succeed although the subscriber does nothing.</summary>
    public bool IsTemporary => Reason is RefusedFileReason.Postponed or RefusedFileReason.Interrupted;
}
