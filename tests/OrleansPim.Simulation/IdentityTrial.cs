using System.Diagnostics;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Registers;

namespace OrleansPim.Simulation;

/// <summary>Goal: a seed means the same everywhere. Method: run it in processes of different surroundings and compare every byte of their traces.</summary>
internal static class IdentityTrial
{
    /// <summary>Seeds of every kind of run: bare registers, directed scenarios, subscribers.</summary>
    public const int DefaultSeeds = 12;

    private static readonly (string Name, string Value)[][] Surroundings =
    [
        [],
        [
            ("LC_ALL", "tr_TR.UTF-8"), ("LANG", "tr_TR.UTF-8"), ("TZ", "Asia/Kathmandu"),
            ("DOTNET_PROCESSOR_COUNT", "1"), ("DOTNET_gcServer", "0"), ("DOTNET_gcConcurrent", "0"),
            ("DOTNET_ThreadPool_ForceMinWorkerThreads", "1"), ("DOTNET_ThreadPool_ForceMaxWorkerThreads", "2"),
        ],
        [
            ("LC_ALL", "ar_SA.UTF-8"), ("LANG", "ar_SA.UTF-8"), ("TZ", "Pacific/Chatham"),
            ("DOTNET_PROCESSOR_COUNT", "8"), ("DOTNET_gcServer", "1"), ("DOTNET_GCgen0size", "400000"),
            ("DOTNET_ThreadPool_ForceMinWorkerThreads", "40"), ("DOTNET_TieredPGO", "0"), ("DOTNET_TieredCompilation", "0"),
        ],
    ];

    /// <summary>Runs it.</summary>
    /// <returns>How many seeds had equal traces, and how many had not.</returns>
    public static (int Equal, int Different) Run(RunSettings settings, TextWriter output)
    {
        var (equal, different) = (0, 0);

        // The vault's keys and file names, the regions' secrets and all ciphertext are random in every run, which must not matter either.
        ulong[] added = settings.FirstSeed < Background.BackgroundScenario.FirstSeed
            ? [Encryption.EncryptionScenario.FirstSeed + settings.FirstSeed, BackupScenario.FirstSeed + settings.FirstSeed,
                Invitations.InvitationScenario.FirstSeed + settings.FirstSeed]
            : [];
        List<ulong> seeds = [.. Enumerable.Range(0, settings.Seeds).Select(index => settings.FirstSeed + (ulong)index), .. added];

        // One process runs the seeds backwards, so that a trace also must not depend on what its process ran before.
        var processes = Surroundings.Select((surroundings, index) => Trace(index == 0 ? Enumerable.Reverse(seeds) : seeds, surroundings)).ToList();
        foreach (var seed in seeds)
        {
            var traces = processes.ConvertAll(process => process[seed]);
            var isEqual = traces.TrueForAll(trace => trace.Hash == traces[0].Hash && trace.Length > 0);
            (equal, different) = isEqual ? (equal + 1, different) : (equal, different + 1);
            output.WriteLine($"seed {seed}: {string.Join(", ", traces.Select(trace => $"{trace.Hash[..16]} of {trace.Length} characters"))}{(isEqual ? string.Empty : " DIFFERENT")}");
        }

        return (equal, different);
    }

    /// <summary>Prints each seed with the hash and the length of its trace. The length is 0 if the seed fails.</summary>
    public static void PrintHashes(IEnumerable<ulong> seeds, TextWriter output)
    {
        foreach (var seed in seeds)
        {
            var result = SeedResult.Run(seed, isTraced: true, RunLimits.None);
            var trace = $"{string.Join('\n', result.World.Trace)}\n{result.Digest} {result.Steps}";
            var hash = Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(trace)));
            output.WriteLine($"{seed} {hash} {(result.Violation is null ? trace.Length : 0)}");
        }
    }

    private static Dictionary<ulong, (string Hash, int Length)> Trace(IEnumerable<ulong> seeds, (string Name, string Value)[] surroundings)
    {
        var start = new ProcessStartInfo(Environment.ProcessPath!) { RedirectStandardOutput = true, UseShellExecute = false };

        // Started by "dotnet NAME.dll" or by a launcher of its own.
        if (Path.GetFileNameWithoutExtension(start.FileName) == "dotnet")
            start.ArgumentList.Add(Environment.GetCommandLineArgs()[0]);
        foreach (var seed in seeds)
        {
            start.ArgumentList.Add("--hash");
            start.ArgumentList.Add(seed.ToString(CultureInfo.InvariantCulture));
        }

        foreach (var (name, value) in surroundings)
            start.Environment[name] = value;
        using var process = Process.Start(start)!;
        var lines = process.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.RemoveEmptyEntries);
        process.WaitForExit();
        if (process.ExitCode != 0)
            throw new InvalidOperationException($"The process that traces the seeds ended with exit code {process.ExitCode}.");
        return lines.Select(line => line.Split(' ')).ToDictionary(
            words => ulong.Parse(words[0], CultureInfo.InvariantCulture),
            words => (words[1], int.Parse(words[2], CultureInfo.InvariantCulture)));
    }
}
