namespace OrleansPim.Contracts.Scheduling;

/// <summary>Specifies why an e-mail address identifies a subscriber. A higher value outranks a lower one.</summary>
[GenerateSerializer, Alias("pim.AddressProof")]
public enum AddressProof
{
    /// <summary>The profile has no address, or one that is not proved.</summary>
    None = 0,

    /// <summary>An operator set the address.</summary>
    Provisioned = 1,

    /// <summary>The subscriber opened a link that was mailed to the address.</summary>
    Confirmed = 2,
}
