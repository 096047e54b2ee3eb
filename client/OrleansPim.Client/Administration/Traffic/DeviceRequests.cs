namespace OrleansPim.Client.Administration;

/// <summary>The requests of one device in the last minute.</summary>
/// <param name="Subscriber">The subscriber's id.</param>
/// <param name="Device">The device's label.</param>
/// <param name="Requests">The number of requests, including refused ones.</param>
/// <param name="Refused">The number that a suspension or the rate limit refused.</param>
public sealed record DeviceRequests(string Subscriber, string Device, long Requests, long Refused);
