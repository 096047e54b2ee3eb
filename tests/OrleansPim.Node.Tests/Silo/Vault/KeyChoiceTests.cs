using OrleansPim.Replication.Seals;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Vault;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a former key is restored exactly when the regions may need it. Method: the history of a rotation, and claims of regions.</summary>
public sealed class KeyChoiceTests
{
    private const string Former = "the former integrity key of this deployment";
    private const string Present = "the present integrity key of this deployment";
    private const long Version = 9;

    [Fact]
    public void Current_regions_get_only_the_current_key() =>
        Assert.Equal([Present], Choose((Present, Version), (Present, Version), (Present, Version)));

    [Fact]
    public void Copies_from_the_middle_of_a_rotation_get_both_keys_although_they_name_only_the_new_one() =>
        Assert.Equal([Present, Former], Choose((Present, Version - 1), (Present, Version - 1), (Present, Version - 1)));

    [Fact]
    public void One_forged_region_does_not_bring_back_a_former_key() =>
        Assert.Equal([Present], Choose((Present, Version), (Present, Version), (Former, Version + 1)));

    [Fact]
    public void Two_old_copies_beside_a_current_region_get_both_keys() =>
        Assert.Equal([Present, Former], Choose((Former, 1), (Former, 1), (Present, Version)));

    private static IReadOnlyList<string> Choose(params (string Key, long Version)[] regions)
    {
        var history = KeyHistory.Empty with { ConfigurationVersion = Version };
        foreach (var (day, keys) in ((string[][])[[Former], [Present, Former], [Present]]).Index())
            history = history.WithCurrent(KeyKinds.Integrity, keys, DateTimeOffset.MaxValue, DateTimeOffset.UnixEpoch.AddDays(day));
        var claims = regions.Select((region, index) =>
            new RegionClaim(new RegionOptions { Name = $"r{index}" }, Guid.Empty, [new RecordKey(region.Key).Id], region.Version, []));
        return KeyChoice.Of(new VaultKeys(Guid.Empty, "recovery", Secrets: null, history), [.. claims], local: [], lost: []).Keys;
    }
}
