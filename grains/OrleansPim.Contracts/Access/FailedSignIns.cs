namespace OrleansPim.Contracts.Access;

/// <summary>The wrong passwords or recovery codes that were tried within one clock hour.</summary>
/// <param name="At">The time of the last attempt.</param>
/// <param name="Count">The minimum number of attempts. Not every attempt is stored.</param>
/// <param name="Device">The signed-out device whose password was used, or <see langword="null"/> if the password matched no device.</param>
[GenerateSerializer, Immutable, Alias("pim.FailedSignIns")]
public sealed record FailedSignIns([property: Id(0)] DateTimeOffset At, [property: Id(1)] int Count, [property: Id(2)] DeviceId? Device);
