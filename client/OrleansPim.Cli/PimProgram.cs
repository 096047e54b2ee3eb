using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using OrleansPim.Cli.Commands;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli;

/// <summary>Runs one command line, and turns failures into a message and an exit code.</summary>
internal static class PimProgram
{
    /// <summary>How long a canceled command may take to stop: a cluster stops its processes one by one, and a drill first removes its fault.</summary>
    public static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(3);

    /// <summary>Parses and runs a command line.</summary>
    /// <param name="arguments">The command line, without the program's name.</param>
    /// <param name="environment">Consoles, variables, folder.</param>
    /// <returns>An <see cref="ExitCode"/>.</returns>
    public static async Task<int> RunAsync(string[] arguments, CliEnvironment environment)
    {
        var parsed = PimCommand.Create(environment).Parse(arguments);
        if (FindUnknownOption(parsed, arguments) is { } unknown)
            return await FailAsync(environment, ExitCode.Usage, $"This command has no option {unknown}. Nothing was changed.").ConfigureAwait(false);
        var shortened = Shorten(parsed);
        var console = new InvocationConfiguration
        {
            Output = environment.Output,
            Error = environment.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = StopLimit,
        };
        using var stop = new CancellationTokenSource();

        // System.CommandLine handles only Ctrl+C and SIGTERM. Closing the terminal would leave a cluster running, or a drill's fault in place.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            stop.Cancel();
        });
        try
        {
            // System.CommandLine returns 1 for a usage error, but in pim 1 means a failure.
            var code = await parsed.InvokeAsync(console, stop.Token).ConfigureAwait(false);
            if (shortened is not null)
                await environment.Error.WriteLineAsync($"Run '{shortened} --help' for usage.").ConfigureAwait(false);
            return parsed.Errors.Count > 0 ? (int)ExitCode.Usage : code;
        }
        catch (CliException exception)
        {
            return await FailAsync(environment, exception.ExitCode, exception.Message).ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            return await FailAsync(environment, CodeOf(exception.Error), exception.Message).ConfigureAwait(false);
        }
        catch (IOException exception)
        {
            return await FailAsync(environment, ExitCode.Failed, exception.Message).ConfigureAwait(false);
        }
        catch (OperationCanceledException)
        {
            return await FailAsync(environment, ExitCode.Failed, "Canceled.").ConfigureAwait(false);
        }
    }

    // The parser takes an unknown option for an argument, such as one more subscriber. The command would then run for the others, even with --dry-run.
    private static string? FindUnknownOption(ParseResult parsed, string[] arguments) => parsed.CommandResult.Children.OfType<ArgumentResult>()
        .SelectMany(result => result.Tokens.Select(token => token.Value).Where(value => value != "-" && value.StartsWith(
            result.Argument.Arity.MaximumNumberOfValues > 1 && result.Argument.Name == "id" ? "-" : "--", StringComparison.Ordinal)))
        .Intersect(arguments.TakeWhile(argument => argument != "--")).FirstOrDefault();

    /// <summary>
    /// Suppresses the help after a usage error, because it would push the error message off the screen. A command line that only names a command group still
    /// prints the list of its commands.
    /// </summary>
    /// <returns>The command whose help was left out; <see langword="null"/> for none.</returns>
    private static string? Shorten(ParseResult parsed)
    {
        if (parsed.Action is not ParseErrorAction action || (parsed.UnmatchedTokens.Count == 0 && parsed.CommandResult.Command.Subcommands.Count > 0))
            return null;
        action.ShowHelp = false;
        var names = new Stack<string>();
        for (SymbolResult? result = parsed.CommandResult; result is CommandResult { Command: var command }; result = result.Parent)
            names.Push(command.Name);
        return string.Join(' ', names);
    }

    private static ExitCode CodeOf(AdministrationError error) => error switch
    {
        AdministrationError.Unreachable or AdministrationError.Unavailable => ExitCode.Unavailable,
        AdministrationError.Denied => ExitCode.Denied,
        AdministrationError.NotFound => ExitCode.NotFound,
        AdministrationError.Exists => ExitCode.Exists,
        AdministrationError.Invalid => ExitCode.Usage,
        _ => ExitCode.Failed,
    };

    private static async Task<int> FailAsync(CliEnvironment environment, ExitCode exitCode, string message)
    {
        await environment.Error.WriteLineAsync($"pim: {message}").ConfigureAwait(false);
        return (int)exitCode;
    }
}
