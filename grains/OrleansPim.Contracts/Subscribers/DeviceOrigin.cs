using System.ComponentModel;

namespace OrleansPim.Contracts.Subscribers;

/// <summary>Reads and sets <see cref="CallContext.IsByStaff"/>, for programs written before 0.6.0. Thread-safe.</summary>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class DeviceOrigin
{
    /// <summary>Gets a value indicating whether the current call is marked as made by staff.</summary>
    public static bool IsStaff => CallContext.Current.IsByStaff;

    /// <summary>Marks all later calls of the calling method as made by staff, until that method returns.</summary>
    public static void SetStaff() => (CallContext.Current with { IsByStaff = true }).Enter();
}
