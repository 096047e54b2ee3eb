using System.Text.RegularExpressions;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: a rolled-back process starts with a newer version's settings, but never with a mistake. Method: read such settings.</summary>
public sealed partial class NewerSettingsTests
{
    private const string Newer = "Pim:SettingsVersion=99.0.0";

    private const string ReleasedNames = "tests/OrleansPim.Node.Tests/Silo/Hosting/LatestReleaseSettings.approved.txt";

    private static readonly SettingNames Current =
        SettingNames.Of(new ServiceCollection().AddNodeOptions(new ConfigurationBuilder().Build()).BuildServiceProvider().GetServices<SettingSection>());

    [Theory]
    [InlineData("Pim:Replication:HedgeDelay"), InlineData("Pim:Gateway:MaximumItemCount"), InlineData("Pim:Vault:Compression")]
    [InlineData("Pim:Search:Enabled"), InlineData("Pim:Search:Languages:0"), InlineData("PIM:SILO:WARMUPTIME")]
    public void Setting_of_a_newer_version_is_ignored_only_if_that_version_is_stated(string name)
    {
        Assert.Equal(name, Assert.Single(Read(Newer, $"{name}=1").Ignored), ignoreCase: true);

        Assert.Contains("set Pim:SettingsVersion", Refusal($"{name}=1"), StringComparison.Ordinal);
        Assert.Contains(name, Refusal("Pim:SettingsVersion=0.4.0", $"{name}=1"), StringComparison.OrdinalIgnoreCase);
        var own = typeof(NodeSettings).Assembly.GetName().Version!.ToString(3);
        Assert.Contains(name, Refusal($"Pim:SettingsVersion={own}", $"{name}=1"), StringComparison.OrdinalIgnoreCase);
    }

    [Theory]
    [InlineData("Pim:Vault:DryRum"), InlineData("Pim:Vault:Retetnion"), InlineData("Pim:Replication:RecordKey:0"), InlineData("Pim:Rol")]
    [InlineData("Pim:Valut:Path"), InlineData("Pim:Valut:Compression"), InlineData("Pim:Administration:Url"), InlineData("Pim:Repl:ScrubInterval")]
    [InlineData("Pim:Gateway:Cert:Path"), InlineData("Pim:VaultPath"), InlineData("Pim:Silo_Port"), InlineData("Pim__Search__Enabled")]
    [InlineData("Pim:Replication:RecordKeys"), InlineData("Pim:Vault:Path:0"), InlineData("Pim:Gateway")]
    public void Misspelt_setting_or_section_is_refused_whatever_version_is_stated(string name) =>
        Assert.Matches($@"^{name} is not a setting\. Did you mean \S+\?$", Refusal(Newer, $"{name}=1"));

    [Theory]
    [InlineData("all", "Pim:Admin:RequireHardwareKey"), InlineData("silo", "Pim:Cluster:Certificate:RevocationList")]
    [InlineData("all", "Pim:Gateway:Certificate:MinimumTls"), InlineData("all", "Pim:Outbound:DeniedNetworks"), InlineData("all", "Pim:Regions:0:Prefix")]
    [InlineData("all", "Pim:Standby:Prefix"), InlineData("restore", "Pim:Restore:Simulate"), InlineData("prune", "Pim:Vault:LegalHold")]
    public void Unknown_setting_that_may_protect_data_is_refused_whatever_version_is_stated(string role, string name) =>
        Assert.Matches($"^{name} is not a setting.* never ignored", Refusal(Newer, $"Pim:Role={role}", $"{name}=1"));

    [Fact]
    public void Node_that_prunes_by_itself_ignores_no_setting_of_the_vault() =>
        Assert.Contains("never ignored", Refusal(Newer, "Pim:Vault:AutomaticPruning=true", "Pim:Vault:LegalHold=1"), StringComparison.Ordinal);

    [Fact]
    public void Node_prunes_by_default_only_if_it_knows_all_settings_of_the_vault() =>
        Assert.Equal((true, false), (Read(Newer, "Pim:Search:Enabled=1").PrunesVault, Read(Newer, "Pim:Vault:LegalHold=1").PrunesVault));

    [Theory, InlineData("next"), InlineData("99"), InlineData("99.0.0-rc1")]
    public void Malformed_version_is_refused(string version) =>
        Assert.StartsWith("Pim:SettingsVersion must be", Refusal($"Pim:SettingsVersion={version}"), StringComparison.Ordinal);

    /// <summary>If this fails, add the new setting to the page. After a release, run it with PIM_REGENERATE=1, and empty the page's list.</summary>
    [Fact]
    public void Rollback_page_lists_exactly_the_settings_that_the_latest_release_lacks()
    {
        if (Environment.GetEnvironmentVariable("PIM_REGENERATE") == "1")
            File.WriteAllLines(Path.Combine(Repository.Root, ReleasedNames), Current.All.Order(StringComparer.Ordinal));
        var page = Repository.Read("docs/reference/compatibility.md");

        Assert.Equal(
            Current.All.Except(Released().All).Order(StringComparer.Ordinal),
            ListedName().Matches(page).Select(match => match.Groups[1].Value).Order(StringComparer.Ordinal));
    }

    /// <summary>If this fails, rename the new setting: a process that was rolled back would refuse it.</summary>
    [Fact]
    public void No_new_setting_looks_misspelt_or_protected_to_the_latest_release()
    {
        var added = Current.All.Except(Released().All).Select(name => $"--{name}=1");
        var configuration = new ConfigurationBuilder().AddCommandLine([$"--{Newer}", .. added]).Build();

        Assert.Empty(UnknownSettings.Find(Released(), configuration).Refusals);
    }

    private static SettingNames Released() => new(Repository.Read(ReleasedNames).Split('\n', StringSplitOptions.RemoveEmptyEntries));

    private static string Refusal(params string[] settings)
    {
        var refused = Assert.Throws<StartRefusedException>(() => Read(settings));
        Assert.Equal(NodeExitCode.WrongSetting, refused.ExitCode);
        return refused.Message;
    }

    private static NodeSettings Read(params string[] settings) =>
        NodeSettings.Read(NodeBuilder.Create([.. settings.Select(setting => "--" + setting)]).Configuration);

    [GeneratedRegex(@"^- `(Pim:[\w:]+)`", RegexOptions.Multiline)]
    private static partial Regex ListedName();
}
