using System.Diagnostics;

namespace OrleansPim.Cli.Processes;

/// <summary>Runs the node's program in a one-off role, such as restore or prune.</summary>
internal static class NodeTask
{
    /// <summary>Runs the program until it exits, and streams its output to the console.</summary>
    /// <param name="program">The node's program.</param>
    /// <param name="settings">Additional environment variables.</param>
    /// <param name="environment">The console.</param>
    /// <param name="cancellationToken">Kills the process.</param>
    /// <returns>0, <see cref="ExitCode.Incomplete"/>, or <see cref="ExitCode.Failed"/>.</returns>
    public static Task<int> RunAsync(
        string program, IEnumerable<(string Name, string Value)> settings, CliEnvironment environment, CancellationToken cancellationToken) =>
        RunAsync(program, [], settings, environment, cancellationToken);

    /// <summary>Runs the program with arguments until it exits, and streams its output to the console.</summary>
    public static async Task<int> RunAsync(
        string program, string[] arguments, IEnumerable<(string Name, string Value)> settings, CliEnvironment environment, CancellationToken cancellationToken)
    {
        if (environment.RunNode is { } run)
        {
            var options = settings.Select(setting => $"--{setting.Name.Replace("__", ":", StringComparison.Ordinal)}={setting.Value}");
            return ToExitCode(await run(options.Concat(arguments)).ConfigureAwait(false));
        }

        var start = new ProcessStartInfo("dotnet", [program, .. arguments])
        {
            WorkingDirectory = environment.Folder,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var (name, value) in settings)
            start.Environment[name] = value;
        using var process = Process.Start(start)!;
        try
        {
            await Task.WhenAll(
                CopyAsync(process.StandardOutput, environment.Output, cancellationToken),
                CopyAsync(process.StandardError, environment.Error, cancellationToken)).ConfigureAwait(false);
            await process.WaitForExitAsync(cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            if (!process.HasExited)
                process.Kill();
        }

        // A process that a signal ends has the code 128 plus the signal's number, and has printed no reason.
        if (process.ExitCode > 128)
        {
            await environment.Error.WriteLineAsync(
                $"The process was ended by signal {process.ExitCode - 128}, for example for lack of memory. Run the same command again to resume.",
                CancellationToken.None)
                .ConfigureAwait(false);
        }

        return ToExitCode(process.ExitCode);
    }

    private static int ToExitCode(int code) => code is (int)ExitCode.Ok or (int)ExitCode.Incomplete ? code : (int)ExitCode.Failed;

    private static async Task CopyAsync(StreamReader from, TextWriter to, CancellationToken cancellationToken)
    {
        while (await from.ReadLineAsync(cancellationToken).ConfigureAwait(false) is { } line)
            await to.WriteLineAsync(line, CancellationToken.None).ConfigureAwait(false);
    }
}
