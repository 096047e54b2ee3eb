namespace OrleansPim.Tests.Gateway.Push;

/// <summary>The tests that share a <see cref="PushHost"/>, one after the other.</summary>
[CollectionDefinition(nameof(PushHostTests))]
public sealed class PushHostTests : ICollectionFixture<PushHost>;
