namespace OrleansPim.Tests.Portal.Identity;

/// <summary>The tests that share one <see cref="ProviderHost"/>, one after the other, since they move its clock.</summary>
[CollectionDefinition(nameof(ProviderPages))]
public sealed class ProviderPages : ICollectionFixture<ProviderHost>;
