using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Prints a region's problem and the next step.</summary>
internal static class DiagnosisText
{
    /// <summary>
    /// Whether a script may continue. A filling disk, an expiring credential and stray blobs are only warnings, and older versions report no diagnosis.
    /// </summary>
    public static bool IsWell(DiagnosisReport? diagnosis) => diagnosis is null or { IsHealthy: true } or { Kind: DiagnosisReport.FillingUp or DiagnosisReport.Expiring or DiagnosisReport.Strays };

    public static string Describe(string region, DiagnosisReport diagnosis) =>
        $"Region {region} has been {diagnosis.Kind} since {diagnosis.Since.UtcDateTime:u}: {diagnosis.Reason}";

    public static void Print(Printer printer, string region, DiagnosisReport diagnosis)
    {
        printer.Line(Describe(region, diagnosis));
        printer.Line($"  Next step: {diagnosis.Step}");
    }
}
