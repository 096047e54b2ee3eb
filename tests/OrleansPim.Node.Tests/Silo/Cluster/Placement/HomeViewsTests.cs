using System.Collections.Immutable;
using Orleans.Metadata;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Tests.Silo.Rollouts;

namespace OrleansPim.Tests.Silo.Cluster.Placement;

/// <summary>Goal: a silo that dies before its manifest arrives is probed, so that its subscribers need not wait for the membership.</summary>
public sealed class HomeViewsTests : IDisposable
{
    private readonly JudgeWorld _world = new();
    private readonly HomeViews _views;

    public HomeViewsTests() => _views = new HomeViews(_world.Watch, new SiloAnswers(), _world.Members, new NoManifests());

    public void Dispose() => _world.Dispose();

    [Theory]
    [InlineData("0.7.0", true), InlineData("0.7.1-canary", true), InlineData("0.60.0", true), InlineData("1.0.0", true)]
    [InlineData("0.6.0", false), InlineData("0.5.0", false), InlineData(SiloVersion.Unnamed, false)]
    public void Active_silo_without_a_manifest_is_probed_if_its_version_answers(string version, bool isProbed)
    {
        _world.Members.Set("0.7.0", version);

        Assert.Equal(isProbed, _views.IsProbed(RolloutPlanTests.Address(1)));
    }

    /// <summary>Orleans drops the manifest of a silo that stops, which must not be reported as silent.</summary>
    [Fact]
    public void Silo_that_shuts_down_is_not_probed()
    {
        var silo = RolloutPlanTests.Address(1);
        _world.Members.Set("0.7.0", "0.7.0");

        _world.Members.BeginShutdown(silo);

        Assert.Contains(silo, _views.Members);
        Assert.False(_views.IsProbed(silo));
    }

    private sealed class NoManifests : IClusterManifestProvider
    {
        public ClusterManifest Current { get; } = new(MajorMinorVersion.Zero, ImmutableDictionary<SiloAddress, GrainManifest>.Empty);

        public IAsyncEnumerable<ClusterManifest> Updates => throw new NotSupportedException();

        public GrainManifest LocalGrainManifest => throw new NotSupportedException();
    }
}
