using System.Globalization;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Tests.Lifetimes.Checks;

/// <summary>Compares the observed losses with what the operator was told (<see cref="Rule.HonestReport"/>).</summary>
internal sealed partial class LossReports
{
    // Times are printed in whole seconds, and a backup that runs beside a step may miss that step's changes.
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(2);

    private readonly StringBuilder _printed = new();
    private readonly List<(Fact Fact, DateTimeOffset AcknowledgedAt)> _losses = [];
    private bool _isComplete = true;

    /// <summary>Begins an incident. The reports of earlier ones stay only if that incident is still open.</summary>
    public void Begin()
    {
        if (_isComplete)
            _printed.Clear();
        _isComplete = false;
    }

    public void NotePrinted(string text) => _printed.AppendLine(text);

    public void NoteLoss(Fact fact, DateTimeOffset acknowledgedAt)
    {
        _losses.Add((fact, acknowledgedAt));
        if (_isComplete)
            Check();
    }

    /// <summary>Ends the incident, because the status is healthy.</summary>
    public void Complete()
    {
        _isComplete = true;
        Check();
    }

    [GeneratedRegex(@"(?:as of|changes since) (\d{4}-\d\d-\d\d \d\d:\d\d:\d\dZ)")]
    private static partial Regex PeriodPattern();

    private void Check()
    {
        var printed = _printed.ToString();
        var starts = PeriodPattern().Matches(printed).Select(match => DateTimeOffset.Parse(match.Groups[1].Value, CultureInfo.InvariantCulture)).ToList();
        foreach (var (fact, acknowledgedAt) in _losses)
        {
            var isNamed = Regex.IsMatch(printed, $@"\b{Regex.Escape(fact.Account)}\b");
            var isInPeriod = starts.Exists(start => start - Tolerance <= acknowledgedAt);
            if (!isNamed && !isInPeriod)
                throw new Violation(Rule.HonestReport, $"{fact} has lost a change of {acknowledgedAt:u}, and no command reported the account or that time.");
        }

        _losses.Clear();
    }
}
