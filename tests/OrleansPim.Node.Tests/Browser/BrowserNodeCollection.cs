using OrleansPim.Tests.Silo.Desk;

namespace OrleansPim.Tests.Browser;

/// <summary>The mouse and touch tests, which share one running node.</summary>
[CollectionDefinition(Name)]
public sealed class BrowserNodeCollection : ICollectionFixture<DeskNode>
{
    /// <summary>The collection's name.</summary>
    public const string Name = "A node in a browser";
}
