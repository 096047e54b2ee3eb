namespace OrleansPim.Client;

/// <summary>Recognizes the password that came with an account, which the portal and the support desk call "Initial password".</summary>
internal static class InitialPassword
{
    /// <summary>Whether a device is that password, under the admin API's default label. It may never have been on a phone.</summary>
    public static bool IsInitial(this DeviceInfo? device) => device is { Id.Value: "phone", Name: null, IsByStaff: false, AddedBy: null };
}
