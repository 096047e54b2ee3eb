namespace OrleansPim.Contracts.Access;

/// <summary>Specifies the purpose of a device's password, which determines its rights on the account.</summary>
[GenerateSerializer, Alias("pim.DeviceKind")]
public enum DeviceKind
{
    /// <summary>
    /// A password that was issued with the account or to a program, and whose location is unknown. It owns the account until an <see cref="Account"/> password
    /// exists.
    /// </summary>
    First = 0,

    /// <summary>The account password, which is not stored on any phone. An account has at most one.</summary>
    Account = 1,

    /// <summary>A password stored on a phone or computer, which may get lost. It has all rights except owning the account.</summary>
    Phone = 2,

    /// <summary>The device <see cref="DeviceId.Provider"/>, which has no usable password. It owns the account.</summary>
    Provider = 130,
}
