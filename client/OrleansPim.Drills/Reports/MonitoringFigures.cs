using System.Globalization;

namespace OrleansPim.Drills.Reports;

/// <summary>What phones experienced during a drill, and which alerts fired.</summary>
/// <param name="OutageSeconds">How long the average phone was not served.</param>
/// <param name="ReachedPhones">Whether the outage was long enough to require a page.</param>
/// <param name="Fired">The alerts that began to fire, earliest first.</param>
/// <param name="Earlier">The alerts that were already firing when the drill began. They do not count.</param>
internal sealed record MonitoringFigures(double OutageSeconds, bool ReachedPhones, IReadOnlyList<FiredAlert> Fired, IReadOnlyList<string> Earlier)
{
    /// <summary>The first alert after the injection; <see langword="null"/> if none fired.</summary>
    public FiredAlert? FirstAlert => Fired.FirstOrDefault(alert => alert.Seconds >= 0);

    /// <summary>The first page after the injection; <see langword="null"/> if none fired.</summary>
    public FiredAlert? FirstPage => Fired.FirstOrDefault(alert => alert is { Seconds: >= 0, Severity: FiredAlert.Page });
}

/// <summary>An alert that fired during a drill.</summary>
/// <param name="Name">The rule's name.</param>
/// <param name="Severity"><c>page</c> or <c>ticket</c>.</param>
/// <param name="Seconds">The delay after the injection; negative if the alert fired during the steady state.</param>
internal sealed record FiredAlert(string Name, string Severity, double Seconds)
{
    /// <summary>The severity that wakes an operator.</summary>
    public const string Page = "page";

    /// <summary>The delay, human-readable.</summary>
    public string Delay() => Seconds < 0 ? "before the fault" : string.Create(CultureInfo.InvariantCulture, $"{Seconds:0} s");

    /// <inheritdoc/>
    public override string ToString() => $"{Name} ({Severity}, {Delay()})";
}
