using k8s;
using k8s.Models;
using Microsoft.Extensions.Configuration;
using OrleansPim.Silo.Settings;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Kubernetes;

/// <summary>Goal: each process accepts what the chart gives it, and gets only its own credentials. Method: read the rendered settings as a node does.</summary>
[Trait("Category", "Slow")]
public sealed class ChartSettingsTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory, InlineData("azure"), InlineData("s3"), InlineData("mixed")]
    public async Task Example_is_short_and_each_process_accepts_its_settings(string example)
    {
        var maps = await RenderSettingsAsync(example);

        var silo = Read("silo", maps["silo"]);
        var collector = Read("silo", maps["silo"], maps["collector"]);
        var vault = Read("vault", maps["vault"]);
        var pruner = Read("prune", maps["vault-pruner"]);
        var restore = Read("restore", maps["silo"], maps["vault-location"]);

        Assert.InRange(Repository.Read($"k8s/examples/{example}.yaml").Count(character => character == '\n'), 1, 40);
        Assert.All([silo, collector, vault, restore], process => Assert.Equal([false, false, false], process.Node.Regions.Select(region => region.IsFolder)));
        Assert.All([vault, pruner, restore], process => Assert.False(process.Vault.IsFolder));
        Assert.True(silo.Vault.IsFolder, "Silos have no settings of the vault's storage.");
        Assert.True(silo.Silo.MeshProvidesMtls && collector.Silo.MeshProvidesMtls);
        Assert.False(Read("gateway", maps["gateway"]).KnowsRegions);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Tokens_need_tls_unless_a_mesh_provides_it(bool mutualTls)
    {
        var objects = Manifests.Read(await Helm.RenderAsync("mixed", mutualTls ? "monitoring.enabled=false" : "monitoring.enabled=false,mutualTls=false"));

        var listeners = objects.OfType<V1ConfigMap>().Where(map => map.Data.ContainsKey("Pim__Admin__Url")).ToDictionary(map => map.Name(), map => map.Data);
        Assert.All(listeners.Values, settings => Assert.Equal(mutualTls, settings.ContainsKey("Pim__TokensNeedTls")));
        Assert.Equal(mutualTls, listeners["orleanspim-silo"].Contains(new("Pim__Silo__AdminTlsPort", "8443")));
        var silo = objects.OfType<V1Deployment>().Single(deployment => deployment.Name() == "orleanspim-silo").Spec.Template.Spec.Containers[0];
        Assert.Equal(mutualTls, silo.Env.Any(variable => variable.Name == "PIM_KUBERNETES_NAMESPACE"));
        var service = objects.OfType<V1Service>().Single(service => service.Name() == "orleanspim-admin");
        Assert.Equal(mutualTls, service.Spec.Ports.Any(port => port.Port == 8443));
        var policy = objects.OfType<V1NetworkPolicy>().Single(policy => policy.Name() == "orleanspim-silo");
        Assert.Equal(mutualTls, policy.Spec.Ingress.SelectMany(rule => rule.Ports).Any(port => port.Port.Value == "8443"));
        Assert.Equal(mutualTls, objects.OfType<V1Pod>().Single().Spec.Containers[0].Args.Contains("https://orleanspim-admin:8443"));
    }

    [Theory, InlineData("azure"), InlineData("s3")]
    public async Task No_identity_is_in_the_settings_of_two_roles(string example)
    {
        var maps = await RenderSettingsAsync(example);

        var identities = maps.Values.SelectMany(map => map).Where(setting => setting.Key.Split("__")[^1] is "ClientId" or "RoleArn").ToList();

        Assert.Equal(11, identities.Count);
        Assert.Distinct(identities.Select(setting => setting.Value));
    }

    [Fact]
    public async Task Other_port_of_a_store_is_open_and_a_large_number_stays_an_integer()
    {
        var text = await Helm.RenderAsync("mixed", "regions[2].s3.endpoint=https://s3.example:9443", "settings.all.Pim__Gateway__SubscriberQuota=21474836480");
        var objects = Manifests.Read(text);

        var policies = objects.OfType<V1NetworkPolicy>().Where(policy => policy.Name() is "orleanspim-regions" or "orleanspim-vault");
        Assert.Equal(2, policies.Count(policy => policy.Spec.Egress[0].Ports.Any(port => port.Port.Value == "9443")));
        Assert.Equal("21474836480", objects.OfType<V1ConfigMap>().Single(map => map.Name() == "orleanspim-gateway").Data["Pim__Gateway__SubscriberQuota"]);
    }

    [Fact]
    public async Task Changed_setting_replaces_only_the_pods_that_use_it()
    {
        var before = await RenderPodsAsync("settings.gateway.Pim__Brand__Name=One");
        var after = await RenderPodsAsync("settings.gateway.Pim__Brand__Name=Two");

        Assert.Equal(["orleanspim-gateway"], before.Keys.Where(name => before[name] != after[name]));
    }

    private static async Task<Dictionary<string, string>> RenderPodsAsync(string values) => Manifests.Read(await Helm.RenderAsync("mixed", values))
        .OfType<V1Deployment>().ToDictionary(deployment => deployment.Name(), deployment => KubernetesJson.Serialize(deployment.Spec.Template));

    private static async Task<Dictionary<string, IDictionary<string, string>>> RenderSettingsAsync(string example) =>
        Manifests.Read(await Helm.RenderAsync(example, "monitoring.enabled=false", "mutualTls=false"))
            .OfType<V1ConfigMap>().ToDictionary(map => map.Name()["orleanspim-".Length..], map => map.Data);

    private NodeSettings Read(string role, params IDictionary<string, string>[] maps)
    {
        var settings = new Dictionary<string, string?> { ["Pim:Role"] = role };

        // A gateway gets its key from a Secret, which the chart does not render.
        if (role == "gateway")
            settings["Pim:Gateway:SyncTokenKey"] = Convert.ToBase64String(new byte[32]);
        foreach (var (name, value) in maps.SelectMany(map => map))
            settings[name.Replace("__", ":", StringComparison.Ordinal)] = name.EndsWith("File", StringComparison.Ordinal) ? WriteCredential(name) : value;
        var hasRegions = role == "gateway" || settings.ContainsKey("Pim:Regions:0:Name");
        foreach (var (index, name) in hasRegions ? [] : NodeSettings.DefaultRegions.Index())
            settings[$"Pim:Regions:{index}:Name"] = name;
        return NodeSettings.Read(new ConfigurationBuilder().AddInMemoryCollection(settings).Build());
    }

    private string WriteCredential(string setting)
    {
        var path = Path.Combine(_folder.Path, setting);
        var isAzure = setting.Contains("__Azure__", StringComparison.Ordinal);
        File.WriteAllText(path, isAzure ? "sv=2024-11-04&sig=abc" : "[default]\naws_access_key_id = reader\naws_secret_access_key = secret\n");
        return path;
    }
}
