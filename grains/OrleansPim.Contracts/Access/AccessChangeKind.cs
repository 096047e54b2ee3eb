using System.ComponentModel;

namespace OrleansPim.Contracts.Access;

/// <summary>Specifies what an <see cref="AccessChange"/> changed.</summary>
[GenerateSerializer, Alias("pim.AccessChangeKind")]
[EditorBrowsable(EditorBrowsableState.Never)]
public enum AccessChangeKind
{
    /// <summary>The profile's name changed.</summary>
    Name = 0,

    /// <summary>The profile's e-mail address changed.</summary>
    Email = 1,

    /// <summary>An identity at the provider linked the account.</summary>
    ProviderLinked = 2,

    /// <summary>An account password was issued or reinstated.</summary>
    AccountPassword = 3,

    /// <summary>Another device was added or reinstated.</summary>
    Device = 4,

    /// <summary>A collection was shared with a person.</summary>
    ShareGiven = 5,

    /// <summary>A person's share was accepted.</summary>
    ShareAccepted = 6,

    /// <summary>The account was secured.</summary>
    Secured = 7,
}
