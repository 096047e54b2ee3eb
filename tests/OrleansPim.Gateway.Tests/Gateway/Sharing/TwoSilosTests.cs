namespace OrleansPim.Tests.Gateway.Sharing;

/// <summary>Each of the two people in a silo of their own, with one region gone.</summary>
[Trait("Category", "Slow")]
public sealed class TwoSilosTests(TwoSilos silos) : NeverLosingTests(silos.First, silos.Second), IClassFixture<TwoSilos>;
