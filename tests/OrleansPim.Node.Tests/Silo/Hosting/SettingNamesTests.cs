using System.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: a setting that nobody reads is refused, and nothing else is. Method: settings as people and machines write them.</summary>
public sealed partial class SettingNamesTests
{
    private const string Refused = "is not a setting";

    [Theory]
    [InlineData("Pim:Administration:Url=http://127.0.0.1:9000", "Pim:Admin:Url")]
    [InlineData("pim:gateway:ur=http://127.0.0.1:9000", "Pim:Gateway:Url")]
    [InlineData("Pim:Regions:0:Nmae=north", "Pim:Regions:N:Name")]
    [InlineData("Pim:Regions:0:Azure:ContainerUrl=https://a.blob.core.windows.net/pim", "Pim:Regions:N:Azure:ContainerUri")]
    [InlineData("Pim:Recreate=alpha", "Pim:Recreate:N")]
    [InlineData("Pim:Admin:Token:0=0123456789abcdef", "Pim:Admin:Token")]
    [InlineData("Pim:Demo:Subscribr=", "Pim:Demo:Subscriber")]
    [InlineData("Pim:Silo_Port=11112", "Pim:Silo:Port")]
    [InlineData("Pim__Admin__Url=http://127.0.0.1:9000", "Pim:Admin:Url")]
    public void Unknown_name_is_refused_with_the_nearest_one(string setting, string nearest)
    {
        var refused = Assert.Throws<StartRefusedException>(() => Read(setting));

        Assert.Equal(NodeExitCode.WrongSetting, refused.ExitCode);
        Assert.Contains($"{setting.Split('=')[0]} {Refused}".ToUpperInvariant(), refused.Message.ToUpperInvariant(), StringComparison.Ordinal);
        Assert.Contains($"{nearest}?", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Unknown_names_and_wrong_values_are_told_together()
    {
        var refused = Assert.Throws<StartRefusedException>(() => Read("Pim:Administration:Url=x", "Pim:Silo:Prot=1", "Pim:Silo:Port=-1"));

        Assert.Equal(3, refused.Message.Split(Environment.NewLine).Length);
    }

    /// <summary>Kubernetes tells each container of each service: of one named <c>pim</c>, and of one named <c>pim--admin</c> in names that look like ours.</summary>
    [Theory]
    [InlineData("PIM", "/opt/pim")]
    [InlineData("PIM_SERVICE_HOST", "10.0.0.1"), InlineData("PIM_PORT", "tcp://10.0.0.1:80"), InlineData("PIM_PORT_8080_TCP_ADDR", "10.0.0.1")]
    [InlineData("PIM__ADMIN_SERVICE_HOST", "10.0.0.1"), InlineData("PIM__ADMIN_SERVICE_PORT", "80"), InlineData("PIM__ADMIN_SERVICE_PORT_HTTP", "80")]
    [InlineData("PIM__ADMIN_PORT", "tcp://10.0.0.1:80"), InlineData("PIM__ADMIN_PORT_80_TCP", "tcp://10.0.0.1:80"), InlineData("PIM__ADMIN_PORT_80_TCP_PROTO", "tcp")]
    [InlineData("PIM__REGIONS__A_PORT", "tcp://10.0.0.1:80"), InlineData("PIM___SILO_PORT", "tcp://10.0.0.1:80")]
    [InlineData("PIM_ADMIN_URL", "http://127.0.0.1:8081"), InlineData("ORLEANSPIM_SILO_PORT", "tcp://10.0.0.1:80")]
    [InlineData("Orleans__ClusterId", "x"), InlineData("Kestrel__Limits__MaxConcurrentConnections", "5"), InlineData("AllowedHosts", "*")]
    public void Variable_of_somebody_else_keeps_nobody_from_starting(string name, string value) =>
        Assert.Equal("data", Read($"{name.Replace("__", ":", StringComparison.Ordinal)}={value}").Node.DataPath);

    [Fact]
    public void File_may_leave_sections_empty()
    {
        var settings = ReadFile("""{ "Pim": { "Regions": [], "Recreate": [], "Vault": { "Azure": null, "S3": {} }, "Gateway": { "Proxies": ["10.0.0.0/8"] } } }""");

        Assert.Equal(["10.0.0.0/8"], settings.Gateway.Proxies);
        Assert.Equal(3, settings.Node.Regions.Count);
    }

    [Theory]
    [InlineData("""{ "Pim": { "Administration": { "Url": "http://127.0.0.1:9000" } } }""")]
    [InlineData("""{ "Pim": { "Admin__Url": "http://127.0.0.1:9000" } }""")]
    [InlineData("""{ "Pim__Admin__Url": "http://127.0.0.1:9000" }""")]
    public void Unknown_name_in_a_file_is_refused(string file) =>
        Assert.Contains("Pim:Admin:Url?", Assert.Throws<StartRefusedException>(() => ReadFile(file)).Message, StringComparison.Ordinal);

    /// <summary>A pruning that was only to tell what it would delete must not delete.</summary>
    [Theory]
    [InlineData("--Pim:Role=prune", "--Pim:Vault:DryRun")]
    [InlineData("--Pim:Vault:DryRun", "--Pim:Role=prune")]
    public void Name_without_a_value_on_the_command_line_is_refused(params string[] arguments)
    {
        var refused = Assert.Throws<StartRefusedException>(() => PimNode.Build(arguments, TextWriter.Null));

        Assert.StartsWith("Pim:Vault:DryRun has no value", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Every_setting_of_the_documentation_and_the_manifests_is_accepted()
    {
        var named = Repository.Files().Where(path => path is "README.md" || path.StartsWith("docs/", StringComparison.Ordinal) || path.StartsWith("k8s/", StringComparison.Ordinal))
            .Where(path => !path.EndsWith(".png", StringComparison.Ordinal))
            .SelectMany(path => Name().Matches(Repository.Read(path)).Select(match => match.Value))
            .Concat(AzureRow().Matches(Repository.Read("docs/deploy/azure.md")).SelectMany(row => Quoted().Matches(row.Value)).Select(match => $"Pim:Regions:N:Azure:{match.Groups[1].Value}"))
            .Select(name => name.Replace("__", ":", StringComparison.Ordinal)).Distinct().ToList();

        Assert.Contains("Pim:Vault:S3:Bucket", named);
        Assert.Contains("Pim:Regions:N:Azure:NetworkTimeoutMilliseconds", named);
        Assert.DoesNotContain(named, name => IsRefused(name));
    }

    // Empty, so that sections pass as well: the text also speaks of those.
    private static bool IsRefused(string name) => Record.Exception(() => Read($"{name}="))?.Message.Contains(Refused, StringComparison.Ordinal) ?? false;

    private static NodeSettings Read(params string[] settings) => NodeSettings.Read(NodeBuilder.Create([.. settings.Select(setting => "--" + setting)]).Configuration);

    private static NodeSettings ReadFile(string json)
    {
        var configuration = NodeBuilder.Create([]).Configuration;
        configuration.AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(json)));
        return NodeSettings.Read(configuration);
    }

    [GeneratedRegex("(?<![A-Za-z])Pim(?:(?::|__)[A-Za-z0-9]+)+")]
    private static partial Regex Name();

    [GeneratedRegex(@"^\| `[A-Z][^|]*\|", RegexOptions.Multiline)]
    private static partial Regex AzureRow();

    [GeneratedRegex("`([A-Za-z]+)`")]
    private static partial Regex Quoted();
}
