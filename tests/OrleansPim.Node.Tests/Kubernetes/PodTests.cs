using System.Diagnostics;
using System.Text.Json;
using OrleansPim.Contracts.Identity;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Azurite;
using OrleansPim.TestKit.Phones;
using OrleansPim.TestKit.Programs;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: what the manifests start serves phones. Method: the same processes with their settings and ports, each pod on an address of its own.</summary>
/// <remarks>Only the accounts are others: Azurite, which knows no managed identities.</remarks>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class PodTests : IAsyncLifetime
{
    private const string Silo = "127.0.1.1", Gateway = "127.0.1.2", Collector = "127.0.1.3";

    private readonly TemporaryFolder _folder = new();
    private readonly List<AzuriteProcess> _accounts = [];
    private readonly List<Process> _pods = [];
    private Dictionary<string, string> _certificates = [];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        Assert.SkipWhen(AzuriteProgram.Path is null, AzuriteProgram.Missing);
        for (var region = 0; region < 3; region++)
            _accounts.Add(await AzuriteProcess.StartNewAsync(Stop));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var pod in _pods)
        {
            pod.Kill();
            pod.Dispose();
        }

        foreach (var account in _accounts)
            await account.DisposeAsync();
        _folder.Dispose();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task The_deployment_forms_its_regions_serves_phones_and_collects_its_garbage(bool withCertificates)
    {
        if (withCertificates)
            await MakeCertificatesAsync();
        var (init, made) = await RunAsync("OrleansPim.Silo.dll", EnvironmentOf("orleanspim-region-init", Silo));
        Assert.True(init == 0, made);
        await StartAsync("orleanspim-silo", Silo);
        await StartAsync("orleanspim-gateway", Gateway);

        // As `kubectl exec` finds it: the environment of the silo's container.
        var (code, added) = await PimAsync("orleanspim-silo", Silo, "subscriber", "add", "ann", "--json");
        Assert.True(code == 0, added);
        using var account = JsonDocument.Parse(added);
        var phone = new Phone(new Uri($"http://{Gateway}:8080"), SubscriberId.Parse("ann"), account.RootElement.GetProperty("password").GetString());
        Assert.Equal(201, (await phone.PutCardAsync("bob.vcf", Samples.Card("bob"))).Code);

        await StartAsync("orleanspim-collector", Collector);
        var (collected, report) = await PimAsync("orleanspim-collector", Collector, "gc");
        Assert.True(collected == 0, report);
        Assert.Contains("Subscribers: 1;", report, StringComparison.Ordinal);
    }

    private Dictionary<string, string> EnvironmentOf(string pod, string address)
    {
        var environment = PodSettings.Of(pod).Where(setting => !setting.Key.EndsWith("__ContainerUri", StringComparison.Ordinal) && !setting.Key.EndsWith("__ClientId", StringComparison.Ordinal))
            .ToDictionary(setting => setting.Key, setting => setting.Value.Replace(PodSettings.PodAddress, address, StringComparison.Ordinal)
                .Replace("//0.0.0.0", $"//{address}", StringComparison.Ordinal).Replace("orleanspim-silo:", $"{Silo}:", StringComparison.Ordinal)
                .Replace("/tmp", Path.Combine(_folder.Path, address), StringComparison.Ordinal));
        for (var region = 0; region < _accounts.Count && environment.ContainsKey($"Pim__Regions__{region}__Name"); region++)
        {
            environment[$"Pim__Regions__{region}__Azure__ConnectionString"] = _accounts[region].ConnectionString;
            environment[$"Pim__Regions__{region}__Azure__Container"] = "region";
        }

        foreach (var (name, file) in _certificates)
            environment[name] = file;
        return environment;
    }

    // As the component k8s/mutual-tls adds them.
    private async Task MakeCertificatesAsync()
    {
        var script = Path.Combine(_folder.Path, "new-certificates.sh");
        await File.WriteAllTextAsync(script, Repository.Read("k8s/mutual-tls/new-certificates.sh"), Stop);
        var (code, output) = await ShortProgram.RunAsync(new ProcessStartInfo("sh", [script]) { RedirectStandardOutput = true, RedirectStandardError = true }, Stop);
        Assert.True(code == 0, output);
        _certificates = Manifests.ClusterCertificate.ToDictionary(
            setting => setting.Key, setting => setting.Value.Replace("/certificates", _folder.Path, StringComparison.Ordinal));
    }

    private async Task StartAsync(string pod, string address)
    {
        var process = Process.Start(NewStart("OrleansPim.Silo.dll", EnvironmentOf(pod, address)))!;
        _pods.Add(process);
        var log = new List<string?>();
        process.OutputDataReceived += (_, line) => log.Add(line.Data);
        process.ErrorDataReceived += (_, line) => log.Add(line.Data);
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        using var http = new HttpClient { BaseAddress = new Uri($"http://{address}:8081") };
        await Eventually.HoldsAsync($"{pod} is ready", () =>
        {
            Assert.False(process.HasExited, $"{pod} ended:\n{string.Join('\n', log)}");
            return IsReadyAsync(http, Stop);
        });
    }

    private static async Task<bool> IsReadyAsync(HttpClient http, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await http.GetAsync(new Uri("health/ready", UriKind.Relative), cancellationToken);
            return answer.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }

    private Task<(int Code, string Output)> PimAsync(string pod, string address, params string[] arguments) =>
        RunAsync("pim.dll", new(EnvironmentOf(pod, address)) { ["PIM_ADMIN_URL"] = $"http://{address}:8081" }, arguments);

    private Task<(int Code, string Output)> RunAsync(string program, Dictionary<string, string> environment, params string[] arguments) =>
        ShortProgram.RunAsync(NewStart(program, environment, arguments), Stop);

    private ProcessStartInfo NewStart(string program, Dictionary<string, string> environment, params string[] arguments)
    {
        var start = new ProcessStartInfo("dotnet", [Path.Combine(AppContext.BaseDirectory, program), .. arguments])
        {
            WorkingDirectory = _folder.Path,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in environment)
            start.Environment[name] = value;
        return start;
    }
}
