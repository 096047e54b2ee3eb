namespace OrleansPim.ClusterTests.Nodes;

/// <summary>The tests that use the <see cref="SharedNode"/>.</summary>
[CollectionDefinition(Name)]
public sealed class SharedNodeCollection : ICollectionFixture<SharedNode>
{
    /// <summary>The collection's name.</summary>
    public const string Name = "A shared node";
}
