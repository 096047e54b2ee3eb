using System.IO.Compression;
using System.Text;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Debugging;

/// <summary>Writes a debug bundle: a zip file with a summary, and a folder for each process that responded.</summary>
internal static class BundleArchive
{
    /// <summary>Writes the bundle to a stream.</summary>
    public static void Write(Stream file, IReadOnlyList<ProcessDiagnostics> processes, DateTimeOffset now)
    {
        using var zip = new ZipArchive(file, ZipArchiveMode.Create, leaveOpen: true);
        Add(zip, "summary.txt", Summarize(processes, now));
        foreach (var process in processes)
        {
            foreach (var (name, text) in process.Files ?? new Dictionary<string, string>())
                Add(zip, $"{SafeName(process.Name)}/{SafeName(name)}", text);
        }
    }

    /// <summary>One process's state in a few words.</summary>
    public static string Describe(ProcessDiagnostics process) => process.Problem is { } problem
        ? $"NOT REACHED. {problem}"
        : $"{(process.IsReady ? "ready" : "NOT READY")}; "
            + (process.LogLevel is { } level ? $"log level {level.Level} for {level.Category} until {level.Until.UtcDateTime:u}" : "configured log levels");

    private static string Summarize(IReadOnlyList<ProcessDiagnostics> processes, DateTimeOffset now) => $"""
        OrleansPim debug bundle, collected at {now.UtcDateTime:u}. {processes.Count(process => process.Problem is null)} processes responded.

        {string.Join('\n', processes.Select(process =>
            $"{process.Name} (admin API {process.Administration ?? "unknown"}, version {process.Version ?? "unknown"}): {Describe(process)}"))}

        Each folder has process.txt (versions, memory), status.json (as pim status --json), settings.txt, metrics.txt and log.txt.
        During a rollout, each silo also has rollout.txt.
        Secrets and subscriber data are removed: … and (hidden) mark the places, and ‹…› is a pseudonym. Each process's own log has the full text.

        """;

    // A name from a response must not lead out of the folder that the bundle is unpacked into.
    private static string SafeName(string name) => string.Concat(name.Take(200)
        .Select((letter, index) => char.IsAsciiLetterOrDigit(letter) || letter == '-' || (letter == '.' && index > 0) ? letter : '_'));

    private static void Add(ZipArchive zip, string name, string text)
    {
        using var entry = zip.CreateEntry(name).Open();
        entry.Write(Encoding.UTF8.GetBytes(text));
    }
}
