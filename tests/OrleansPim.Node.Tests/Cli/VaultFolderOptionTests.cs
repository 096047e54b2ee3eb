using OrleansPim.Cli;
using OrleansPim.Cli.Commands;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: a restore finds the vault where the node keeps it. Method: the settings of a node, as its environment has them.</summary>
public sealed class VaultFolderOptionTests
{
    [Theory]
    [InlineData("Pim__Vault__Path", null, null)]
    [InlineData("Pim__Vault__S3__Bucket", null, null)]
    [InlineData("Pim__Vault__Path", "there", "/where/there")]
    [InlineData(null, null, "/where/vault")]
    public void What_the_environment_says_counts_unless_the_command_line_says_otherwise(string? setting, string? option, string? expected) =>
        Assert.Equal(expected, VaultFolderOption.SettingOf(option, NewEnvironment(setting)).Select(one => one.Value).SingleOrDefault());

    private static CliEnvironment NewEnvironment(string? setting) => new(TextWriter.Null, TextWriter.Null, name => name == setting ? "/srv/somewhere" : null, "/where");
}
