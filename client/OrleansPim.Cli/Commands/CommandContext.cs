using System.CommandLine;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Connecting;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary>The options, the connection and the output that all commands share.</summary>
internal sealed class CommandContext(CliEnvironment environment)
{
    private readonly Option<bool> _json = new("--json") { Description = "Print JSON for scripts.", Recursive = true };
    private readonly ConnectionOptions _connection = new(environment);

    /// <summary>The console streams, the environment variables and the working folder.</summary>
    public CliEnvironment Environment => environment;

    /// <summary>Adds the shared options.</summary>
    public void AddTo(Command command)
    {
        _connection.AddTo(command);
        command.Options.Add(_json);
    }

    /// <summary>The options for the node's address and the admin token.</summary>
    public ConnectionOptions Connection => _connection;

    /// <summary>Whether <c>--json</c> was given.</summary>
    public bool IsJson(ParseResult parsed) => parsed.GetValue(_json);

    /// <summary>Where results go.</summary>
    public Printer NewPrinter() => new(environment.Output, environment.Error);

    /// <summary>Where the progress of work over all subscribers goes.</summary>
    public SubscriberProgress NewProgress(AdministrationClient client) => new(client, environment);

    /// <summary>Makes a command do one thing with the node and print what came back.</summary>
    /// <param name="command">The command.</param>
    /// <param name="call">Calls the node.</param>
    /// <param name="print">Prints the result as text.</param>
    /// <param name="judge">Chooses the exit code; without it, success is <see cref="ExitCode.Ok"/>.</param>
    public void SetAction<T>(
        Command command,
        Func<AdministrationClient, ParseResult, CancellationToken, Task<T>> call,
        Action<Printer, T> print,
        Func<T, ExitCode>? judge = null) =>
        SetAction(command, ConnectionOptions.Timeout, (client, parsed, _, cancellationToken) => call(client, parsed, cancellationToken), print, judge);

    /// <summary>Sets the action of a long-running command, which has its own timeout and can show progress.</summary>
    /// <param name="command">The command.</param>
    /// <param name="timeout">How long one call may take.</param>
    /// <param name="call">Calls the node. Its printer for progress is <see langword="null"/> with <c>--json</c> or without a terminal.</param>
    /// <param name="print">Prints the result as text.</param>
    /// <param name="judge">Chooses the exit code; without it, success is <see cref="ExitCode.Ok"/>.</param>
    public void SetAction<T>(
        Command command,
        TimeSpan timeout,
        Func<AdministrationClient, ParseResult, Printer?, CancellationToken, Task<T>> call,
        Action<Printer, T> print,
        Func<T, ExitCode>? judge = null) => command.SetAction(async (parsed, cancellationToken) =>
        {
            var (http, client) = _connection.Connect(parsed, timeout);
            using (http)
            {
                var printer = new Printer(environment.Output, environment.Error);
                var isJson = parsed.GetValue(_json);
                var result = await call(client, parsed, isJson || !printer.IsTerminal ? null : printer, cancellationToken).ConfigureAwait(false);
                if (isJson)
                    printer.Json(result);
                else
                    print(printer, result);
                return (int)(judge?.Invoke(result) ?? ExitCode.Ok);
            }
        });
}
