using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a vault never goes with the data folder. Method: one setting at a time.</summary>
public sealed class VaultPathTests
{
    [Theory]
    [InlineData("/srv/pim/data", "", "/srv/pim/vault")]
    [InlineData("/srv/pim/data/", "", "/srv/pim/vault")]
    [InlineData("/srv/pim/ann", "", "/srv/pim/ann-vault")]
    [InlineData("/data", "", "/vault")]
    [InlineData("/srv/data", "/disk/vault/", "/disk/vault")]
    [InlineData("/srv/data", "/srv/data-of-old", "/srv/data-of-old")]
    public void Vault_lies_beside_the_data_unless_it_has_a_path(string data, string path, string expected) => Assert.Equal(expected, Find(data, path));

    [Theory, InlineData("/srv/data"), InlineData("/srv/data/vault"), InlineData("/srv/other/../data/vault/")]
    public void Vault_inside_the_data_folder_is_refused_and_named(string path)
    {
        var refused = Assert.Throws<StartRefusedException>(() => Find("/srv/data", path));

        Assert.Equal(NodeExitCode.WrongSetting, refused.ExitCode);
        Assert.Contains("Pim:Vault:Path", refused.Message, StringComparison.Ordinal);
    }

    private static string Find(string data, string path) => VaultPath.Of(new NodeOptions { DataPath = data }, new VaultOptions { Path = path });
}
