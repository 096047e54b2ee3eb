namespace OrleansPim.Contracts.Sharing;

/// <summary>A change to a grant or a share mount, in one ledger.</summary>
[GenerateSerializer, Immutable, Alias("pim.ShareChange")]
public abstract record ShareChange
{
    private protected ShareChange()
    {
    }
}
