using Microsoft.Extensions.Options;

namespace OrleansPim.Silo.Settings;

/// <summary>The fault injection settings, section <c>Pim:Faults</c>.</summary>
internal sealed class FaultOptions
{
    /// <summary>The section of the configuration.</summary>
    public const string Section = "Pim:Faults";

    /// <summary>The environment in which permission has to be given twice.</summary>
    public const string Production = "production";

    /// <summary>Whether the admin API may inject faults. Default false, which keeps the injection code out of the request path.</summary>
    public bool Allowed { get; set; }

    /// <summary>What kind of environment this is, free text; default empty. <c>production</c> asks for <see cref="AllowedInProduction"/> too.</summary>
    public string Environment { get; set; } = string.Empty;

    /// <summary>The second permission that production needs; default false.</summary>
    public bool AllowedInProduction { get; set; }

    /// <summary>The percentage of a restore's or repair's requests that regions and vault refuse as busy, 0 to 50. It needs <see cref="Allowed"/>.</summary>
    public int ThrottledPercent { get; set; }

    /// <summary>The version that the process simulates, for drills of a rollout. It needs <see cref="Allowed"/>.</summary>
    public ReleaseDefect Release { get; set; }

    /// <summary>Whether faults are allowed in production without the required confirmation.</summary>
    public bool LacksSecondPermission =>
        Allowed && !AllowedInProduction && string.Equals(Environment, Production, StringComparison.OrdinalIgnoreCase);
}

/// <summary>Checks <see cref="FaultOptions"/> at start.</summary>
internal sealed class FaultOptionsValidator : IValidateOptions<FaultOptions>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, FaultOptions options) => options.LacksSecondPermission
        ? ValidateOptionsResult.Fail(
            "Pim:Faults:Allowed is set although Pim:Faults:Environment is production. To inject faults into production regions on "
            + "purpose, confirm with Pim:Faults:AllowedInProduction.")
        : options.ThrottledPercent is < 0 or > 50 || (options.ThrottledPercent > 0 && !options.Allowed)
        ? ValidateOptionsResult.Fail("Pim:Faults:ThrottledPercent must be 0 to 50, and needs Pim:Faults:Allowed.")
        : !Enum.IsDefined(options.Release) || (options.Release != ReleaseDefect.None && !options.Allowed)
        ? ValidateOptionsResult.Fail("Pim:Faults:Release must be good, overwrite, delete, fail, rare or slow, and needs Pim:Faults:Allowed.")
        : ValidateOptionsResult.Success;
}

/// <summary>The defect of a simulated version. It affects only subscribers whose ids begin with <c>drill-rollout-</c>.</summary>
internal enum ReleaseDefect
{
    /// <summary>The process simulates no version.</summary>
    None,

    /// <summary>Another version without a defect.</summary>
    Good,

    /// <summary>Each change also overwrites another item.</summary>
    Overwrite,

    /// <summary>Each change also deletes another item.</summary>
    Delete,

    /// <summary>One call in ten fails.</summary>
    Fail,

    /// <summary>One change in a hundred also overwrites another item.</summary>
    Rare,

    /// <summary>Each call takes 1.5 s longer.</summary>
    Slow,
}
