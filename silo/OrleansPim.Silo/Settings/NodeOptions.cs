using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Silo.Settings;

/// <summary>The node-wide settings, section <c>Pim</c>.</summary>
internal sealed class NodeOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim";

    /// <summary>The role of this process; default <see cref="NodeRole.All"/>.</summary>
    public NodeRole Role { get; set; } = NodeRole.All;

    /// <summary>The version that the settings are written for. An older process ignores that version's new settings with a warning; default none.</summary>
    [RegularExpression(@"[0-9]{1,4}(\.[0-9]{1,4}){2}", ErrorMessage = "Pim:SettingsVersion must be a version of three numbers, such as 1.2.0.")]
    public string? SettingsVersion { get; set; }

    /// <summary>Whether the admin API and the desk refuse plain HTTP from the network; default false.</summary>
    /// <remarks>It is not in <c>Pim:Admin</c>, where a process that was rolled back would refuse it.</remarks>
    public bool TokensNeedTls { get; set; }

    /// <summary>The folder for all persistent files; relative to the current directory, default <c>data</c>.</summary>
    [Required(ErrorMessage = "Pim:DataPath must name a folder.")]
    public string DataPath { get; set; } = "data";

    /// <summary>A <c>.nzd</c> file with time zone data, which is used if it is newer than the built-in data; default none.</summary>
    public string? TimeZonesPath { get; set; }

    /// <summary>The regions: three or five, by default <c>alpha</c>, <c>beta</c>, <c>gamma</c>.</summary>
    public IList<RegionOptions> Regions { get; } = [];

    /// <summary>The standby region, which is unused until <c>pim region replace</c>; <see langword="null"/> if there is none.</summary>
    public RegionOptions? Standby { get; set; }

    /// <summary>Permanently lost regions to create again (<c>--recreate</c>); only for one-shot roles such as <see cref="NodeRole.Init"/>.</summary>
    public IList<string> Recreate { get; } = [];

    /// <summary>The folder of a region.</summary>
    public string PathOf(RegionOptions region) =>
        Path.GetFullPath(string.IsNullOrEmpty(region.Path) ? Path.Combine(DataPath, "regions", region.Name) : region.Path);
}

/// <summary>Checks the annotations of <see cref="NodeOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class NodeOptionsValidator : IValidateOptions<NodeOptions>;
