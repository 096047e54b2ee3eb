using System.Security.Cryptography;
using System.Text.RegularExpressions;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit.Network;
using OrleansPim.Tests.Tidy;
using OrleansPim.Vault.Recovery;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: the essential settings are few, come first, and suffice. Method: give each role of a cluster only the examples of that table.</summary>
public sealed partial class EssentialSettingsTests
{
    private const int Limit = 15;

    private static readonly string FirstSection = Repository.Read("docs/reference/settings.md").Split("\n## ")[1];

    [Fact]
    public void Page_begins_with_at_most_15_essential_settings()
    {
        Assert.StartsWith("Essential settings", FirstSection, StringComparison.Ordinal);
        Assert.InRange(Row().Count(FirstSection), 1, Limit);
        Assert.Equal(FirstSection.Split("\n| `").Length - 1, Row().Count(FirstSection));
    }

    [Theory, InlineData("init"), InlineData("silo"), InlineData("gateway"), InlineData("vault")]
    public void Each_role_of_a_production_cluster_accepts_only_the_essential_settings(string role)
    {
        using var authority = new TestAuthority();
        var certificate = authority.Issue("tls");
        File.AppendAllText(certificate, File.ReadAllText(Path.ChangeExtension(certificate, "key")));
        var arguments = Row().Matches(FirstSection).Where(row => row.Groups["roles"].Value.Split(", ").Contains(role))
            .SelectMany(row => ArgumentsOf(row.Groups["name"].Value, row.Groups["example"].Value, role))
            .Select(argument => argument.Replace("/certificates", authority.Folder, StringComparison.Ordinal));

        var settings = NodeSettings.Read(NodeBuilder.Create([.. arguments]).Configuration);

        Assert.Equal(role, $"{settings.Node.Role}", ignoreCase: true);
        Assert.Equal(3, settings.Node.Regions.Count(region => region.Azure is not null));
        Assert.Equal(role is "silo" or "gateway", settings.Cluster.Certificate.IsSet);
        Assert.Equal(role is "vault", settings.KeepsVault && !settings.Vault.IsFolder);
    }

    private static IEnumerable<string> ArgumentsOf(string name, string example, string role) => (name, example) switch
    {
        ("Pim:Role", _) => [$"--{name}={role}"],
        ("Pim:Vault:RecoveryKeys:0", _) => [$"--{name}={RecoveryKey.New().Text}"],
        (_, "secret") => [$"--{name}={Convert.ToBase64String(RandomNumberGenerator.GetBytes(32))}"],
        _ when name.Contains(":N:", StringComparison.Ordinal) =>
            "012".Select(number => $"--{name.Replace(":N:", $":{number}:", StringComparison.Ordinal)}={example.Replace('N', number)}"),
        _ => [$"--{name}={example}"],
    };

    [GeneratedRegex(@"^\| `(?<name>Pim:[\w:]+)` \| (?<roles>[a-z, ]+) \| `?(?<example>[^`|]+?)`? \|", RegexOptions.Multiline)]
    private static partial Regex Row();
}
