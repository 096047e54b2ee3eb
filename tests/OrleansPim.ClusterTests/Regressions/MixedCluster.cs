using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;

namespace OrleansPim.ClusterTests.Regressions;

/// <summary>A silo and a gateway of this build, beside a silo and a gateway of the <see cref="BadBuild"/>. Each test has its own rollout in it.</summary>
public sealed class MixedCluster : IAsyncLifetime
{
    private readonly ClusterProcesses _cluster = new() { Settings = [("Pim__Admin__AccountsPerHour", "1000")] };
    private readonly CancellationTokenSource _ending = new();
    private Task _supervision = Task.CompletedTask;

    public MixedCluster()
    {
        (OldSilo, OldGateway) = (_cluster.NewSilo(), _cluster.NewGateway());
        (NewSilo, NewGateway) = (_cluster.NewSilo("east", Switches.Setting), _cluster.NewGateway("east", Switches.Setting));
    }

    internal RegressionSwitches Switches { get; } = new();

    internal NodeProcess OldSilo { get; }

    internal NodeProcess OldGateway { get; }

    internal NodeProcess NewSilo { get; }

    internal NodeProcess NewGateway { get; }

    /// <summary>Subscribers outside every cohort, who use the old gateway.</summary>
    internal IReadOnlyList<Owner> Bystanders { get; private set; } = [];

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        NewSilo.Command = NewGateway.Command = ["dotnet", await BadBuild.GetProgramAsync()];
        await _cluster.InitializeRegionsAsync();
        await Task.WhenAll(OldSilo.StartAsync(), OldGateway.StartAsync());
        Bystanders = await Owner.AddAsync(OldSilo, OldGateway.Gateway, "bystander", count: 3);
        await StartRolloutAsync([]);
        await Task.WhenAll(NewSilo.StartAsync(), NewGateway.StartAsync());
        _supervision = SuperviseAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        await _supervision.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await _cluster.DisposeAsync();
        _ending.Dispose();
        Switches.Dispose();
    }

    /// <summary>The end of what every process wrote.</summary>
    public override string ToString() => _cluster.ToString();

    /// <summary>Replaces the rollout by one whose cohort is exactly these subscribers.</summary>
    internal async Task StartRolloutAsync(IEnumerable<Owner> cohort)
    {
        var request = new RolloutRequest(BadBuild.Version) { Steps = [0, 100], Subscribers = [.. cohort.Select(owner => owner.Id)] };
        await OldSilo.Administration.AbortRolloutAsync(forgets: false, TestContext.Current.CancellationToken);
        await OldSilo.Administration.StartRolloutAsync(request, TestContext.Current.CancellationToken);
    }

    /// <summary>The number of subscribers that are active on the new silo.</summary>
    internal Task<double> CountOnNewSiloAsync() => NewSilo.MeasureAsync("orleans_catalog_activations{grain_type=\"subscriber\"}");

    // Restarts a crashed silo, as Kubernetes does.
    private async Task SuperviseAsync()
    {
        while (true)
        {
            await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, _ending.Token);
            if (NewSilo.HasExited)
                NewSilo.Launch();
        }
    }
}
