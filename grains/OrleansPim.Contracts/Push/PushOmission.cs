using System.ComponentModel;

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

    /// <summary>Gets the <see cref="CallContext.Omission"/> of the current flow, or <see langword="null"/> if there is none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public static PushOmission? Announced => CallContext.Current.Omission;

    /// <summary>Attaches the omission to all later calls of the current flow.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public void Announce() => (CallContext.Current with { Omission = this }).Enter();

    /// <summary>Determines whether one of the subscriber's registrations is skipped.</summary>
    public bool Covers(PushRegistration registration) => registration.Device == Device
        || Registrations == All
        || (Registrations.Length > 0 && Registrations.Contains(registration.Id.ToString(), StringComparison.Ordinal));

    internal static PushOmission? Parse(string text) =>
        text.Split('\n') is [var name, var device, var registrations] && SubscriberId.TryParse(name, out var subscriber)
            ? new PushOmission(subscriber, new DeviceId(device), registrations)
            : null;
}
