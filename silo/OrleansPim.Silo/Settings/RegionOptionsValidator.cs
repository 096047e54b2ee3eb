using Microsoft.Extensions.Options;
using OrleansPim.Replication.Regions;
using OrleansPim.Stores.Azure;
using OrleansPim.Stores.S3;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Silo.Settings;

/// <summary>Checks the regions as a whole: how many, and that no two share a name, a folder or an account.</summary>
internal sealed class RegionOptionsValidator : IValidateOptions<NodeOptions>
{
    /// <summary>Returns the type of a folder's network file system; <see langword="null"/> for a local folder.</summary>
    public Func<string, string?> NetworkOf { get; init; } = NetworkFolder.SystemOf;

    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, NodeOptions options)
    {
        var failures = new List<string>();

        // A gateway with configured silo addresses has no regions. Any other has at least the default ones.
        if (options.Regions.Count is not (3 or 5) && (options.Role != NodeRole.Gateway || options.Regions.Count > 0))
            failures.Add($"Pim:Regions must name three or five regions, but names {options.Regions.Count}.");
        var regions = options.Regions.Select((region, index) => (Setting: $"Pim:Regions:{index}", Region: region)).ToList();
        if (options.Standby is { } standby)
            regions.Add(("Pim:Standby", standby));
        for (var index = 0; index < regions.Count; index++)
            Check(options, regions, index, failures);
        return failures.Count == 0 ? ValidateOptionsResult.Success : ValidateOptionsResult.Fail(failures);
    }

    private void Check(NodeOptions options, List<(string Setting, RegionOptions Region)> regions, int index, List<string> failures)
    {
        var (setting, region) = regions[index];
        if (!RegionName.IsValid(region.Name))
        {
            failures.Add($"{setting}:Name must have 1 to {RegionName.MaximumLength} characters from a-z 0-9 - but is '{region.Name}'.");
            return;
        }

        if (region.Capacity < 1024 * 1024)
            failures.Add($"{setting}:Capacity is in bytes and must be at least 1048576, but is {region.Capacity}.");
        if (!region.IsFolder)
        {
            failures.AddRange(CloudFailuresOf(region).Select(failure => $"{setting}:{failure}"));
            if (!string.IsNullOrEmpty(region.Path))
                failures.Add($"{setting}:Path is only for an embedded store, but the region has {setting}:{(region.Azure is null ? "S3" : "Azure")}.");
        }
        else if (options.Role is not (NodeRole.All or NodeRole.Keys or NodeRole.Doctor or NodeRole.StartAgain)
            && options.DataPath is { Length: > 0 } && NetworkOf(options.PathOf(region)) is { } network)
        {
            failures.Add(
                $"{setting}:Path is on a network file system ({network}), where only one process at a time can use a region, but a cluster has several. "
                + "Nothing was changed. If all processes run on one machine, stop them, copy the folder to a local disk and set that path here. "
                + "Otherwise keep regions in Azure or S3.");
        }

        foreach (var (otherSetting, other) in regions.Take(index))
        {
            if (other.Name == region.Name)
                failures.Add($"{setting}:Name is '{region.Name}', the same as {otherSetting}:Name; names must differ.");
            else if (IsSameFolder(options, other, region))
                failures.Add($"{setting}:Path is the folder of {otherSetting}; one lost disk would lose two regions.");
            else if (IsSameAccount(other, region))
                failures.Add(DescribeSameAccount(setting, region, otherSetting));
        }
    }

    private static IEnumerable<string> CloudFailuresOf(RegionOptions region) => region switch
    {
        { Azure: not null, S3: not null } => ["Azure and S3 cannot both be set: a region has one store."],
        { Azure: { } azure } => AzureRegionStoreOptionsValidator.FailuresOf(azure).Select(failure => $"Azure:{failure}"),
        { S3: { } s3 } => S3RegionStoreOptionsValidator.FailuresOf(s3).Select(failure => $"S3:{failure}"),
        _ => [],
    };

    private static bool IsSameFolder(NodeOptions options, RegionOptions left, RegionOptions right) => left.IsFolder && right.IsFolder
        && options.DataPath is { Length: > 0 } && string.Equals(options.PathOf(left), options.PathOf(right), StringComparison.Ordinal);

    private static bool IsSameAccount(RegionOptions left, RegionOptions right) =>
        !CloudFailuresOf(left).Concat(CloudFailuresOf(right)).Any() && (left, right) switch
        {
            ({ Azure: { } one }, { Azure: { } other }) =>
                string.Equals(AzureContainer.AccountOf(one), AzureContainer.AccountOf(other), StringComparison.OrdinalIgnoreCase),
            ({ S3: { } one }, { S3: { } other }) => S3Location.MayShareAccount(one, other),
            _ => false,
        };

    private static string DescribeSameAccount(string setting, RegionOptions region, string otherSetting) => region.S3 is null
        ? $"{setting}:Azure is in the account of {otherSetting}; one lost account would lose two regions."
        : $"{setting}:S3 has the Owner or the Endpoint of {otherSetting}; one lost account would lose two regions. "
            + "Two regions at Amazon must each name a different Owner.";
}
