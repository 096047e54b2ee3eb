using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>Names for an operator the items that a restore of one subscriber left out, and counts the photos that it numbered.</summary>
internal static class LeftOutText
{
    /// <summary>Returns no line if there are none.</summary>
    public static IEnumerable<string> Of(RestoreReport report)
    {
        if (report.Numbered > 0)
            yield return FormattableString.Invariant($"Photos that got a number in their name, because another photo has that name: {report.Numbered:N0}.");
        if (report.Kept > 0)
            yield return $"Items left out, because they have changed again or exist under another name: {List(report.Kept, report.KeptNames ?? [])}.";
        if (report.Expired is not { } expired)
            yield break;
        yield return $"Items left out, because the regions no longer have their content: {List(expired.Count, expired.Names)}.";
        yield return FormattableString.Invariant($"The backup may have them: pim vault restore {report.Id} --to {report.To} --only-missing");
    }

    private static string List(int count, IReadOnlyList<string> names) =>
        string.Create(CultureInfo.InvariantCulture, $"{count:N0} ({string.Join(", ", count > names.Count ? names.Append("...") : names)})");
}
