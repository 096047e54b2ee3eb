namespace OrleansPim.Contracts.Push;

/// <summary>Specifies the devices that need no notification of a change. It applies only to the subscriber who makes the change.</summary>
/// <param name="Subscriber">The subscriber who makes the change.</param>
/// <param name="Device">The device that makes the change.</param>
/// <param name="Registrations">Additional registrations to skip: <see cref="All"/>, or space-separated ids.</param>
[GenerateSerializer, Immutable, Alias("pim.PushOmission")]
public sealed record PushOmission([property: Id(0)] SubscriberId Subscriber, [property: Id(1)] DeviceId Device, [property: Id(2)] string Registrations)
{
    /// <summary>Stands for all registrations of the subscriber.</summary>
    public const string All = "*";

    private const string Key = "pim.push-omission";

    /// <summary>Gets the omission that the caller set with <see cref="Announce"/>, or <see langword="null"/> if there is none.</summary>
    public static PushOmission? Announced =>
        RequestContext.Get(Key) is string text && text.Split('\n') is [var name, var device, var registrations] && SubscriberId.TryParse(name, out var subscriber)
            ? new PushOmission(subscriber, new DeviceId(device), registrations)
            : null;

    /// <summary>Attaches the omission to all later calls of the current flow. It is sent as text, which a silo of any version can read.</summary>
    public void Announce() => RequestContext.Set(Key, $"{Subscriber.Value}\n{Device.Value}\n{Registrations}");

    /// <summary>Determines whether one of the subscriber's registrations is skipped.</summary>
    public bool Covers(PushRegistration registration) => registration.Device == Device
        || Registrations == All
        || (Registrations.Length > 0 && Registrations.Contains(registration.Id.ToString(), StringComparison.Ordinal));
}
