namespace OrleansPim.Grains.Subscribers;

/// <summary>Decides which subscribers this silo must not host. A host without such a rule hosts everybody.</summary>
internal interface IHostingRule
{
    /// <summary>Whether the subscriber must not be served here. Placement must then choose another silo.</summary>
    bool Refuses(string subscriber);
}
