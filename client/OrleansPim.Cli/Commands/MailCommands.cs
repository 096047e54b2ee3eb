using System.CommandLine;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim mail</c>.</summary>
internal static class MailCommands
{
    /// <summary>Longer than the node waits for the mail server, so that the node reports the cause.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(1);

    public static Command Create(CommandContext context)
    {
        var address = new Argument<string>("address") { Description = "The recipient, such as you@example.org." };
        var test = new Command("test", "Send a test mail with the node's settings, and report the cause if it fails.") { address };
        context.SetAction(
            test,
            Timeout,
            (client, parsed, _, cancellationToken) => client.SendTestMailAsync(parsed.GetRequiredValue(address), cancellationToken),
            (printer, report) => printer.Line(
                report.Sent ? $"{report.Server} accepted the test mail." : $"The test mail through {report.Server} failed. {report.Failure}"),
            report => report.Sent ? ExitCode.Ok : ExitCode.Failed);
        return new Command("mail", "Check outgoing mail.") { test };
    }
}
