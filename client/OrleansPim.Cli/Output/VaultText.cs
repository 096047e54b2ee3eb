using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Describes the state of the backup (the vault) in sentences.</summary>
internal static class VaultText
{
    /// <summary>Summarizes the backup's lag, the last restore test and the estimated restore time in one line.</summary>
    public static string Summarize(VaultReport report) => report is { Gone: true, Error: { } gone }
        ? gone
        : string.Join(' ', FindSummary(report).OfType<string>());

    /// <summary>Describes whose photos lag, and the lag of everybody else; <see langword="null"/> if no photos lag.</summary>
    public static string? Photos(VaultReport report) => report is { WaitingForPhotos: 0, Unchecked: 0 }
        ? null
        : string.Create(
            CultureInfo.InvariantCulture,
            $"Subscribers whose changes wait for their own photos: {report.WaitingForPhotos:N0}; whose earlier photos are being checked: "
            + $"{report.Unchecked:N0}.{DescribeOthers(report)}");

    /// <summary>Explains that subscribers are still to be compared with the vault; <see langword="null"/> if none are, or after a failure.</summary>
    public static string? CatchUp(VaultReport report) => report is { Error: null, Postponed.Count: 0, Unexamined: > 0 }
        ? "New changes are being backed up, but the lag falls only when all subscribers have been compared with the vault."
        : null;

    /// <summary>Describes the last restore test (rehearsal), and the period within which all subscribers were tested.</summary>
    public static string Rehearsals(VaultReport report) => report switch
    {
        { Rehearsed: null } => "No restore test has run yet.",
        { EverybodyRehearsed: false } =>
            $"Last restore test: {report.Rehearsed}, {Duration(report.SecondsSinceRehearsal)} ago; not all subscribers have been tested yet.",
        _ => $"Last restore test: {report.Rehearsed}, {Duration(report.SecondsSinceRehearsal)} ago; "
            + $"all subscribers tested within {Duration(report.SecondsOfRound)}.",
    };

    /// <summary>Describes how recently all packs were verified.</summary>
    public static string Verification(VaultReport report) => report.SecondsSinceVerification is { } age
        ? $"Every pack was verified or written within the last {Duration(age)}; the target is {Duration(report.SecondsOfVerificationInterval)}."
        : "The verification of packs has not been reported yet.";

    /// <summary>Describes how long a full restore would take.</summary>
    public static string RestoreTime(VaultReport report) => report.SecondsToRestore is { } seconds
        ? $"A full restore {Capacity(report)} would serve all phones after about "
            + $"{RestoreProgress.Describe(TimeSpan.FromSeconds(seconds))}; the objective is {Duration(report.SecondsOfRestoreObjective)}."
        : "The time of a full restore has not been estimated yet.";

    /// <summary>Describes how many subscribers a full restore would copy from a base.</summary>
    public static string Bases(VaultReport report) => report.BaseShare switch
    {
        null => "The share of subscribers with a base has not been reported yet.",
        >= 1 => "All subscribers have a base.",
        { } share => $"{Say(share * 100, "%")} of the subscribers have a base. A full restore replays the whole history of the others, which is slower.",
    };

    /// <summary>A duration in its largest unit.</summary>
    public static string Duration(double seconds) => seconds switch
    {
        < 90 => Say(seconds, "s"),
        < 90 * 60 => Say(seconds / 60, "min"),
        < 48 * 3600 => Say(seconds / 3600, "h"),
        _ => Say(seconds / 86400, "d"),
    };

    private static string?[] FindSummary(VaultReport report) =>
    [
        Describe(report),
        CatchUp(report),
        report.Unexamined > 0 ? report.Progress : null,
        Rehearsals(report),
        report.SecondsToRestore is null ? null : RestoreTime(report),
    ];

    private static string Describe(VaultReport report)
    {
        var photos = Photos(report);
        if (report.CompleteAt is null && (photos is not null || report.Unexamined > 0))
            return $"No backup has completed since the node started. {photos}".TrimEnd();
        if (photos is not null)
            return $"The vault's photos are up to {Duration(report.SecondsBehind)} behind. {photos}";
        return report.CompleteAt is null ? "The vault has not been updated since the node started." : $"The vault is {Duration(report.SecondsBehind)} behind.";
    }

    // Until a run has examined all subscribers, the reported lag is only the uptime.
    private static string DescribeOthers(VaultReport report) => report is { CompleteAt: null, SecondsOfPhotoDelay: 0 }
        ? string.Empty
        : $" All others are {Duration(Math.Max(0, report.SecondsBehind - report.SecondsOfPhotoDelay))} behind.";

    private static string Capacity(VaultReport report) => report.RestoreShards switch
    {
        0 => $"on {Say(report.RestoreCores, "cores")}",
        1 => $"in one process on {Say(report.RestoreCores, "cores")}",
        _ => $"in {Say(report.RestoreShards, "shards")} on {Say(report.RestoreCores, "cores")}",
    };

    private static string Say(double number, string unit) => string.Create(CultureInfo.InvariantCulture, $"{Math.Floor(number):0} {unit}");
}
