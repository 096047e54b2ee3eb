namespace OrleansPim.Contracts.Access;

/// <summary>Specifies the kind of password that a one-time link issues.</summary>
[GenerateSerializer, Alias("pim.LinkPurpose")]
public enum LinkPurpose
{
    /// <summary>A password for an additional phone.</summary>
    Phone = 0,

    /// <summary>The account password, which replaces the previous one.</summary>
    Account = 1,
}
