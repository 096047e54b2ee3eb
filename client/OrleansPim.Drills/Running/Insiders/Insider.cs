using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Running.Insiders;

/// <summary>Somebody with one credential who wants to do harm, and what came of it.</summary>
/// <param name="who">Who, for people.</param>
internal sealed class Insider(string who)
{
    private readonly List<Attempt> _attempts = [];

    /// <summary>What could be done, and what became of it afterwards; empty if nothing could.</summary>
    public string Survived { get; set; } = string.Empty;

    /// <summary>How many orders have to be in the list of all orders: what the credential does not open is none.</summary>
    public int Orders => _attempts.Count(attempt => attempt.Outcome != AttemptOutcome.Denied);

    /// <summary>Tries something.</summary>
    /// <param name="what">In words.</param>
    /// <param name="expected">What should become of it.</param>
    /// <param name="attempt">Does it.</param>
    /// <exception cref="AdministrationException">Nobody can tell what became of it.</exception>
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

    /// <summary>Notes down what nobody has to be asked for.</summary>
    public void Note(string what) => _attempts.Add(new Attempt(what, AttemptOutcome.Done, AttemptOutcome.Done));

    /// <summary>The criterion: everything came out as it should.</summary>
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
