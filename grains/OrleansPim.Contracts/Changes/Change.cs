namespace OrleansPim.Contracts.Changes;

/// <summary>A single change. A <see cref="ChangeRequest"/> commits its changes atomically.</summary>
[GenerateSerializer, Immutable, Alias("pim.Change")]
public abstract record Change
{
    private protected Change()
    {
    }

    /// <summary>Gets the collection to change.</summary>
    [Id(0)]
    public required CollectionId Collection { get; init; }
}
