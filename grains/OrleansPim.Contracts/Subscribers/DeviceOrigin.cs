namespace OrleansPim.Contracts.Subscribers;

/// <summary>Marks a call to <see cref="ISubscriberGrain.AddDeviceAsync"/> as made by staff rather than by the subscriber.</summary>
/// <remarks>
/// The mark is sent in the request context, not as a parameter. An older silo still creates the password, but does not record who requested it.
/// </remarks>
public static class DeviceOrigin
{
    private const string Key = "pim.by-staff";

    /// <summary>Gets a value indicating whether the current call is marked as made by staff.</summary>
    public static bool IsStaff => RequestContext.Get(Key) is true;

    /// <summary>Marks all later calls of the calling method as made by staff, until that method returns.</summary>
    public static void SetStaff() => RequestContext.Set(Key, true);
}
