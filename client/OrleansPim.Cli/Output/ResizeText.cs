using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Describes a change of the number of regions.</summary>
internal static class ResizeText
{
    public static string Describe(ResizeReport resize) =>
        $"The regions are changing to {string.Join(", ", resize.Target)}; the voters are now {string.Join(", ", resize.Voters)}. " + (resize.Running
            ? $"Progress: {Progress(resize)}."
            : $"This process is not performing the change. If no other is, run: pim region resize {string.Join(' ', resize.Target)}");

    public static string Progress(ResizeReport resize) => resize.Activity
        + (resize.Moved > 0 ? string.Create(CultureInfo.InvariantCulture, $", {resize.Moved:N0} registers moved") : "")
        + (resize.Failure is { } failure ? $", retrying after: {failure.TrimEnd('.')}" : "");
}
