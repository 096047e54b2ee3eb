using Spectre.Console;

namespace OrleansPim.Cli.Output;

/// <summary>Shows a drill's progress on standard error: with a spinner on a terminal, as plain lines elsewhere.</summary>
internal static class DrillConsole
{
    /// <summary>Runs an operation and shows its progress messages.</summary>
    public static Task ShowAsync(TextWriter error, Func<Action<string>, Task> run)
    {
        var console = AnsiConsole.Create(new AnsiConsoleSettings { Out = new AnsiConsoleOutput(error) });
        if (!console.Profile.Out.IsTerminal)
            return run(error.WriteLine);
        return console.Status().Spinner(Spinner.Known.Dots).StartAsync("starting", context => run(text =>
        {
            console.MarkupLineInterpolated($"[grey]{text}[/]");
            context.Status(Markup.Escape(text));
        }));
    }
}
