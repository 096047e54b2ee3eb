using System.CommandLine;
using System.CommandLine.Parsing;
using System.Globalization;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim rollout start|status|advance|abort</c>.</summary>
internal static class RolloutCommands
{
    public static Command Create(CommandContext context)
    {
        var status = new Command("status", "Show the rollout and the evidence about the new version. Exits with 1 after an automatic stop or with a problem.");
        context.SetAction(
            status,
            static (client, _, cancellationToken) => client.GetRolloutAsync(cancellationToken),
            RolloutTable.Print,
            static report => report is { State: not RolloutState.Stopped, Problems.Count: 0 } ? ExitCode.Ok : ExitCode.Failed);
        var force = new Option<bool>("--force") { Description = "Advance although too little of this step was compared with the old version." };
        var advance = new Command("advance", "Go to the next step, or end the rollout after the last one. The step needs enough evidence.") { force };
        context.SetAction(
            advance, (client, parsed, cancellationToken) => client.AdvanceRolloutAsync(parsed.GetValue(force), cancellationToken), RolloutTable.PrintAdvance);
        return new Command("rollout", "Give a new version a growing share of a cluster's subscribers, while the old version checks it.")
        {
            Start(context), status, advance, Abort(context),
        };
    }

    private static Command Start(CommandContext context)
    {
        var version = new Argument<string>("version") { Description = "The new version, such as 0.6.0, or 0.6.0+1a2b3c for one commit." };
        var steps = new Option<double[]?>("--steps")
        {
            Description = "The percentage of subscribers at each step. Default: 1,10,50,100.",
            HelpName = "PERCENTAGES",
            Arity = ArgumentArity.ExactlyOne,
            CustomParser = ReadSteps,
        };
        var subscribers = new Option<string[]>("--subscriber") { Description = "A subscriber that is in every cohort. Repeatable.", HelpName = "ID" };
        var accepted = new Option<string[]>("--accept")
        {
            Description = "A route or a call in which the new version may differ, as a stop has named it. Repeatable.",
            HelpName = "ROUTE",
        };
        var command = new Command("start", "Start a rollout, before the first process of the new version starts.") { version, steps, subscribers, accepted };
        context.SetAction(
            command,
            (client, parsed, cancellationToken) =>
            {
                var request = new RolloutRequest(parsed.GetRequiredValue(version))
                {
                    Subscribers = parsed.GetValue(subscribers) ?? [],
                    AcceptedRoutes = parsed.GetValue(accepted) ?? [],
                };

                // An array option that is absent has an empty value, not null.
                return client.StartRolloutAsync(parsed.GetValue(steps) is [_, ..] given ? request with { Steps = given } : request, cancellationToken);
            },
            RolloutTable.Print);
        return command;
    }

    private static Command Abort(CommandContext context)
    {
        var forget = new Option<bool>("--forget") { Description = "Delete the rollout instead, so that silos of any version may host any subscriber." };
        var command = new Command("abort", "Move the cohort back to the old version, or acknowledge an automatic stop.") { forget };
        context.SetAction(
            command, (client, parsed, cancellationToken) => client.AbortRolloutAsync(parsed.GetValue(forget), cancellationToken), RolloutTable.Print);
        return command;
    }

    private static double[]? ReadSteps(ArgumentResult result)
    {
        var steps = new List<double>();
        foreach (var part in result.Tokens[0].Value.Split(','))
        {
            if (!double.TryParse(part.Trim().TrimEnd('%', ' '), NumberStyles.AllowDecimalPoint, CultureInfo.InvariantCulture, out var step)
                || !double.IsFinite(step))
            {
                result.AddError($"--steps: '{part}' is not a percentage. Separate the steps with commas, such as 0.5,10,100.");
                return null;
            }

            steps.Add(step);
        }

        return [.. steps];
    }
}
