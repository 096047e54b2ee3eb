using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>Records the attempts of a simulated attacker with one credential, and their outcomes.</summary>
/// <param name="who">A description of the attacker, for the report.</param>
internal sealed class Insider(string who)
{
    private readonly List<Attempt> _attempts = [];

    /// <summary>Describes how the service recovered from the successful attempts; empty if there were none.</summary>
    public string Survived { get; set; } = string.Empty;

    /// <summary>The number of admin actions that the audit log must contain. Denied attempts are not counted.</summary>
    public int Orders => _attempts.Count(attempt => attempt.Outcome != AttemptOutcome.Denied);

    /// <summary>Attempts an action, and records its outcome.</summary>
    /// <param name="what">A description of the action.</param>
    /// <param name="expected">The expected outcome.</param>
    /// <param name="attempt">Performs the action.</param>
    /// <exception cref="AdministrationException">The call failed for another reason, so the outcome is unknown.</exception>
    public async Task TryAsync(string what, AttemptOutcome expected, Func<Task> attempt)
    {
        var outcome = AttemptOutcome.Done;
        try
        {
            await attempt().ConfigureAwait(false);
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Denied)
        {
            outcome = AttemptOutcome.Denied;
        }
        catch (AdministrationException exception) when (exception.Error == AdministrationError.Refused)
        {
            outcome = AttemptOutcome.Waits;
        }

        _attempts.Add(new Attempt(what, expected, outcome));
    }

    /// <summary>Records a successful action that needs no authorization by the admin API.</summary>
    public void Note(string what) => _attempts.Add(new Attempt(what, AttemptOutcome.Done, AttemptOutcome.Done));

    /// <summary>Returns the check that every attempt had its expected outcome.</summary>
    public DrillCheck ToCheck()
    {
        var wrong = _attempts.Where(attempt => attempt.Outcome != attempt.Expected).ToList();
        var parts = new[]
        {
            List("could", AttemptOutcome.Done), List("was not allowed to", AttemptOutcome.Denied),
            List("needed a second owner's approval to", AttemptOutcome.Waits), Survived,
            wrong.Count == 0 ? "" : $"UNEXPECTED: {string.Join(", ", wrong.Select(attempt => $"{attempt.What} should be {attempt.Expected}"))}",
        };
        return new DrillCheck(
            $"{who} causes no lasting damage", _attempts.Count > 0 && wrong.Count == 0, string.Join("; ", parts.Where(part => part.Length > 0)));
    }

    private string List(string verb, AttemptOutcome outcome)
    {
        var found = _attempts.Where(attempt => attempt.Outcome == outcome).Select(attempt => attempt.What).ToList();
        return found.Count == 0 ? string.Empty : $"{verb} {string.Join(", ", found)}";
    }
}
