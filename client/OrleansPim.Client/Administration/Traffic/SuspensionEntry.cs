namespace OrleansPim.Client.Administration;

/// <summary>A suspension of a device or subscriber. The regions store it in this form too.</summary>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Device">The device's label, or <see langword="null"/> for all devices.</param>
/// <param name="Since">When it began.</param>
/// <param name="By">The operator's name.</param>
public sealed record SuspensionEntry(string Subscriber, string? Device, DateTimeOffset Since, string By);
