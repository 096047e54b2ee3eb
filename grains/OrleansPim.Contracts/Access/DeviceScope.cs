namespace OrleansPim.Contracts.Access;

/// <summary>Specifies which data a device's password reaches. It never changes while the password is valid.</summary>
[GenerateSerializer, Alias("pim.DeviceScope")]
public enum DeviceScope
{
    /// <summary>All data of the account.</summary>
    Everything = 0,

    /// <summary>Only photos. The device can read, add and rename them, but cannot delete or replace one.</summary>
    AddPhotos = 1,

    /// <summary>Only photos, which the device can also delete and replace.</summary>
    EditPhotos = 2,
}
