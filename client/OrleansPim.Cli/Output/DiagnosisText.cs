using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Prints what ails a region, and the next step.</summary>
internal static class DiagnosisText
{
    /// <summary>Whether a script may go on: a disk that fills up, a credential that ends soon and strays are warnings, and nodes of older releases do not judge.</summary>
    public static bool IsWell(DiagnosisReport? diagnosis) => diagnosis is null or { IsHealthy: true } or { Kind: DiagnosisReport.FillingUp or DiagnosisReport.Expiring or DiagnosisReport.Strays };

    public static string Describe(string region, DiagnosisReport diagnosis) =>
        $"Region {region} has been {diagnosis.Kind} since {diagnosis.Since.UtcDateTime:u}: {diagnosis.Reason}";

    public static void Print(Printer printer, string region, DiagnosisReport diagnosis)
    {
        printer.Line(Describe(region, diagnosis));
        printer.Line($"  Next step: {diagnosis.Step}");
    }
}
