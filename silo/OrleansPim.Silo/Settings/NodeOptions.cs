using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Silo.Settings;

/// <summary>What the whole node needs to know, section <c>Pim</c>.</summary>
internal sealed class NodeOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim";

    /// <summary>What this process is; default <see cref="NodeRole.All"/>.</summary>
    public NodeRole Role { get; set; } = NodeRole.All;

    /// <summary>The version that the settings are written for. An older process ignores that version's new settings with a warning; default none.</summary>
    [RegularExpression(@"[0-9]{1,4}(\.[0-9]{1,4}){2}", ErrorMessage = "Pim:SettingsVersion must be a version of three numbers, such as 1.2.0.")]
    public string? SettingsVersion { get; set; }

    /// <summary>Where everything lies that must survive a restart; relative to the current directory, default <c>data</c>.</summary>
    [Required(ErrorMessage = "Pim:DataPath must name a folder.")]
    public string DataPath { get; set; } = "data";

    /// <summary>A <c>.nzd</c> file with time zone data, which is used if it is newer than the built-in data; default none.</summary>
    public string? TimeZonesPath { get; set; }

    /// <summary>The regions: three or five, by default <c>alpha</c>, <c>beta</c>, <c>gamma</c>.</summary>
    public IList<RegionOptions> Regions { get; } = [];

    /// <summary>The region that stands by to take another's place, see <c>pim region replace</c>; <see langword="null"/> if none does. It is asked for nothing before.</summary>
    public RegionOptions? Standby { get; set; }

    /// <summary>Regions that are gone for good, which <c>--recreate</c> makes anew; only for <see cref="NodeRole.Init"/> and <see cref="NodeRole.Restore"/>.</summary>
    public IList<string> Recreate { get; } = [];

    /// <summary>The folder of a region.</summary>
    public string PathOf(RegionOptions region) =>
        Path.GetFullPath(string.IsNullOrEmpty(region.Path) ? Path.Combine(DataPath, "regions", region.Name) : region.Path);
}

/// <summary>Checks the annotations of <see cref="NodeOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class NodeOptionsValidator : IValidateOptions<NodeOptions>;
