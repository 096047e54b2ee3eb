namespace OrleansPim.Tests.Gateway.Rfc6638Scheduling;

/// <summary>The tests that share the <see cref="SchedulingHost"/>. They run one after another, because some change its setting.</summary>
[CollectionDefinition(nameof(SchedulingHostTests))]
public sealed class SchedulingHostTests : ICollectionFixture<SchedulingHost>;
