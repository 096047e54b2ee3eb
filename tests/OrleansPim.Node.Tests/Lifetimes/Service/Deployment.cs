using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Recovery;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Cluster.Placement;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Rollouts.Observing;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Silo.Hosting.Doctor;
using OrleansPim.Tests.Silo.Rollouts;
using OrleansPim.Vault.Intake;

namespace OrleansPim.Tests.Lifetimes.Service;

/// <summary>A single node, or a vault process, two silos and a gateway. The regions are folders.</summary>
internal sealed class Deployment : IAsyncDisposable
{
    private const string Single = "all", VaultProcess = "vault", FirstSilo = "silo-1", SecondSilo = "silo-2", GatewayProcess = "gateway";
    private const string NewSilo = "silo-new", NewGateway = "gateway-new";

    private static readonly string ClusterToken = new('a', 64);

    private readonly Dictionary<string, ServiceProcess> _processes = [];

    // The settings that the service manager gives each process.
    private readonly Dictionary<string, string> _settings = [];

    private string? _vaultAddress;

    public Deployment(bool isCluster)
    {
        IsCluster = isCluster;
        Site = new Site { Time = Clock };
        Disks = new Disks(Site.Folder);
        _settings["Pim__Vault__Path"] = Disks.Vault;
        _settings["Pim__Vault__Interval"] = "01:00:00";
        foreach (var region in Enumerable.Range(0, Disks.Regions.Count))
            _settings[$"Pim__Regions__{region}__Path"] = Disks.Region(region);
        if (!isCluster)
            return;
        _settings["Pim__Admin__Token"] = ClusterToken;
        _settings["Pim__Replication__RecordKeys__0"] = new string('b', 64);
        _settings["Pim__Gateway__SyncTokenKey"] = new string('c', 64);
    }

    public bool IsCluster { get; }

    public LifetimeClock Clock { get; } = new();

    /// <summary>The operator's shell. The processes also get what it exports.</summary>
    public Site Site { get; }

    public Disks Disks { get; }

    /// <summary>The names of the processes, in the order of their start.</summary>
    public IReadOnlyList<string> Members => IsCluster ? [VaultProcess, FirstSilo, SecondSilo, GatewayProcess] : [Single];

    public bool IsRunning => _processes.Values.Any(process => !process.HasEnded);

    /// <summary>Where phones connect; <see langword="null"/> if nothing listens.</summary>
    public Uri? Gateway => Find(Single, GatewayProcess) is { IsServing: true } process ? process.Node.GatewayAddress : null;

    /// <summary>The variables with which <c>pim</c> reaches a silo. On a single node it needs none.</summary>
    public string Connection => IsCluster ? $"PIM_ADMIN_TOKEN={ClusterToken} PIM_ADMIN_URL={Silo?.Administration}" : string.Empty;

    /// <summary>The option that sends a command to the process that writes the backup.</summary>
    public string VaultOption => IsCluster ? $" --url {Find(VaultProcess)?.Administration}" : string.Empty;

    /// <summary>The services of a running silo.</summary>
    public IServiceProvider Services => Silo!.Node.Services;

    private ServiceProcess? Silo => Find(Single, FirstSilo, SecondSilo);

    private string Token => IsCluster ? ClusterToken : File.ReadAllText(Path.Combine(Disks.Data, "admin.token")).Trim();

    /// <summary>Creates the regions, starts the service, and locks the vault with a recovery key.</summary>
    public async Task InstallAsync()
    {
        if (IsCluster)
            (await RunAsync("pim region init")).Succeeded();
        Assert.Null(await StartAsync());
        var keeper = Find(Single, VaultProcess)!.Administration!;
        var key = (await SendAsync(keeper, "GET", "vault/recovery-key?orForSettings=true", json: null)).EnsureSuccess();
        Site.RecoveryKey = JsonElement.Parse(key.Text).GetProperty("text").GetString()!;
        if (!IsCluster)
        {
            (await SendAsync(keeper, "PUT", "vault/recovery-key", key.Text)).EnsureSuccess();
            return;
        }

        _settings["Pim__Vault__RecoveryKeys__0"] = Site.RecoveryKey.Replace(" ", string.Empty, StringComparison.Ordinal);
        await StopAsync(VaultProcess);
        Assert.Null(await StartAsync());
    }

    /// <summary>Starts a rollout of the same code to all subscribers, with one more silo and gateway. No process may restart afterwards.</summary>
    public async Task StartRolloutAsync()
    {
        (await RunAsync($"pim rollout start {RolloutNodes.Release} --steps 100")).Succeeded();
        foreach (var member in (string[])[NewSilo, NewGateway])
        {
            await LaunchAsync(member);
            await Eventually.HoldsAsync($"{member} serves", () => _processes[member].IsServing);
        }

        var calls = _processes[GatewayProcess].Node.Services.GetRequiredService<CallObserver>();
        await Eventually.HoldsAsync("the gateways know each other", () => calls.Cohort?.Routes is { Peers: [_] });
        await Eventually.HoldsAsync("the step has begun", () => !Services.GetRequiredService<RolloutWatch>().Plan.IsSettling);
    }

    /// <summary>Exports the processes' settings in the operator's shell.</summary>
    public void ShareSettings()
    {
        foreach (var (name, value) in _settings)
            Site.Settings[name] = value;
    }

    /// <summary>Forgets where the regions are, as the loss of the system disk does.</summary>
    public void LoseSettings()
    {
        foreach (var name in _settings.Keys.Where(name => name.StartsWith("Pim__Regions__", StringComparison.Ordinal)).ToList())
            _settings.Remove(name);
        Site.Settings.Clear();
    }

    /// <summary>Starts the processes that do not run, and waits until each serves, has ended, or lacks a quorum.</summary>
    /// <returns>The first refusal; <see langword="null"/> if there is none.</returns>
    public async Task<string?> StartAsync()
    {
        foreach (var member in Members)
        {
            try
            {
                await LaunchAsync(member);
            }
            catch (StartRefusedException refusal)
            {
                return refusal.Message;
            }

            await Eventually.HoldsAsync($"the start of {member} ends or waits", () => IsSettledAsync(_processes[member]));
        }

        return _processes.Values.Select(process => process.Refusal).FirstOrDefault(refusal => refusal is not null);
    }

    /// <summary>Stops all processes as an operator does, so the vault gets the last changes.</summary>
    public async Task StopAsync()
    {
        foreach (var member in Members.Reverse())
            await StopAsync(member);
    }

    /// <summary>Ends processes without their last backup, which a killed process does not write.</summary>
    public async Task KillAsync(params IEnumerable<string> members)
    {
        // A backup may be running, and a listing is not atomic.
        var before = Disks.FilesOf(Disks.Vault);
        while (Disks.FilesOf(Disks.Vault) is var again && !again.SetEquals(before))
            before = again;
        var keepsVault = members.Any(member => member is Single or VaultProcess);
        foreach (var member in members.Reverse())
            await StopAsync(member);
        if (!keepsVault)
            return;
        foreach (var file in Disks.FilesOf(Disks.Vault).Except(before))
            File.Delete(file);
    }

    /// <summary>Runs a routine command, with the processes' settings.</summary>
    public Task<CommandLine> RunAsync(string line)
    {
        var variables = _settings.Where(one => !Site.Settings.ContainsKey(one.Key)).Select(one => $"{one.Key}={one.Value}");
        return Site.RunAsync($"{string.Join(' ', variables)} {Connection} {line}");
    }

    /// <summary>Runs one backup whose time for photos is over after the first.</summary>
    public async Task<VaultState> BackUpOnePhotoAsync()
    {
        var keeper = Find(Single, VaultProcess)!.Node.Services.GetRequiredService<VaultKeeper>();
        keeper.InjectedPace = new BacklogPace(TimeSpan.Zero, TimeSpan.Zero);
        try
        {
            return await keeper.RunAsScheduledAsync();
        }
        finally
        {
            keeper.InjectedPace = null;
        }
    }

    /// <summary>Gives each backup run the time for only one of the ledgers that are not known to have changed, until the process ends.</summary>
    public void SlowDownCatchUp()
    {
        if (Find(Single, VaultProcess)?.Node.Services.GetRequiredService<VaultKeeper>() is { } keeper)
            keeper.InjectedCatchUp = new BacklogPace(TimeSpan.Zero, TimeSpan.Zero);
    }

    /// <summary>Sends a request to a path below <c>/admin/</c>.</summary>
    /// <returns><see langword="null"/> if no silo serves.</returns>
    public async Task<Answer?> AdministerAsync(string method, string path, string? json = null) =>
        Silo is { IsServing: true, Administration: { } address } ? await SendAsync(address, method, path, json) : null;

    /// <summary>Runs an action while the silos cannot reach each other, and each has taken over the other's subscribers.</summary>
    public async Task InPartitionAsync(Func<Task> action)
    {
        if (Find(FirstSilo) is not { IsServing: true } first || Find(SecondSilo) is not { IsServing: true } second)
        {
            await action();
            return;
        }

        var partition = first.Node.Services.GetRequiredService<PartitionFault>();
        ServiceProcess[] silos = [first, second];
        partition.Inject(FaultInjector.MaximumDuration);
        try
        {
            await Eventually.HoldsAsync("both silos find the other silent", () => silos.All(MissesSilo));
            await action();
        }
        finally
        {
            partition.Heal();
        }

        await Eventually.HoldsAsync("the silos hear each other again", () => !silos.Any(MissesSilo));

        static bool MissesSilo(ServiceProcess silo) => silo.Node.Services.GetRequiredService<SiloAnswers>().Silent.Count > 0;
    }

    /// <summary>Waits until a copy of the regions from before this call is old enough for rollback detection.</summary>
    public async Task OutdateCopiesAsync()
    {
        var recoverer = Silo!.Node.Services.GetRequiredService<RegionRecoverer>();
        await Eventually.HoldsAsync("the regions show their counters", () => recoverer.See() is not null);
        var first = Count();
        await Eventually.HoldsAsync("the regions' counters advance", HaveAdvanced, () => $"They began at {first}, and are at {Count()}.");

        bool HaveAdvanced()
        {
            Clock.Skip(TimeSpan.FromMilliseconds(300));
            return Count() >= first + 3;
        }

        long Count() => recoverer.See()?.Stores.Values.Min(store => store.Counter) ?? 0;
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(NewGateway);
        await StopAsync(NewSilo);
        await StopAsync();
        await Site.DisposeAsync();
    }

    private static Phone NewCaller(Uri address) => new(address, SubscriberId.Parse("carrier"), password: null);

    private async Task LaunchAsync(string member)
    {
        if (Find(member) is not null)
            return;
        await StopAsync(member);
        _processes[member] = new ServiceProcess(Site.Build(SettingsOf(member)));
    }

    private async Task<bool> IsSettledAsync(ServiceProcess process)
    {
        if (process.IsServing || process.HasEnded)
            return true;
        if (!IsCluster || process.Administration is null)
            return false;

        // A member of a cluster does not refuse to start, but waits for its regions.
        var supervisor = process.Node.Services.GetRequiredService<RegionSupervisor>();
        await supervisor.InspectAsync(CancellationToken.None);
        return !supervisor.HasQuorum;
    }

    private Task<Answer> SendAsync(Uri address, string method, string path, string? json)
    {
        List<(string, string)> headers = [("Authorization", $"Bearer {Token}")];
        if (json is not null)
            headers.Add(("Content-Type", "application/json"));
        return NewCaller(address).SendAsync(method, $"/admin/{path}", json, [.. headers]);
    }

    private ServiceProcess? Find(params string[] members) =>
        members.Select(member => _processes.GetValueOrDefault(member)).FirstOrDefault(process => process is { HasEnded: false });

    private async Task StopAsync(string member)
    {
        if (_processes.Remove(member, out var process))
            await process.DisposeAsync();
    }

    private Dictionary<string, string> SettingsOf(string member)
    {
        var settings = new Dictionary<string, string>(_settings);
        foreach (var (name, value) in Site.Settings)
            settings[name] = value;
        if (!IsCluster)
            return settings;
        settings["Pim__Role"] = member.Split('-')[0];
        settings["Pim__DataPath"] = Path.Combine(Disks.Machines, member);

        // The silos keep this address while the vault process restarts.
        _vaultAddress ??= $"http://127.0.0.1:{FreePort.Take()}";
        if (member is VaultProcess)
            settings["Pim__Admin__Url"] = _vaultAddress;
        if (member is NewSilo or NewGateway)
        {
            settings["Pim__Faults__Allowed"] = "true";
            settings["Pim__Faults__Release"] = "good";
        }

        if (member is not (FirstSilo or SecondSilo or NewSilo))
            return settings;
        settings["Pim__Vault__Url"] = _vaultAddress;

        // A silo that is declared dead during a partition would end the test's process.
        settings["Pim__Faults__Allowed"] = "true";
        settings["Pim__Membership__MissedProbes"] = "100";
        return settings;
    }
}
