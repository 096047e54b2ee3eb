using OrleansPim.Client.Administration;

namespace OrleansPim.Silo.StatusPage;

/// <summary>Writes the health findings on the status page.</summary>
internal static class AdviceSection
{
    public static Markup Of(StatusView view, IReadOnlyList<HealthFinding> findings)
    {
        if (findings.Count > 0)
            return Markup.Of($"""{findings.Select(Write)}""");
        return view.Silos is not null
            ? new Markup("<p>No action needed: this gateway is connected to silos.</p>")
            : new Markup("<p>No action needed: all regions are available and voting, and no data is known to be missing.</p>");
    }

    /// <summary>The CSS class of a finding.</summary>
    public static string StyleOf(HealthFinding finding) =>
        finding.Urgency is HealthFinding.Soon or HealthFinding.Wait or HealthFinding.Warning ? "warn" : "bad";

    private static Markup Write(HealthFinding finding)
    {
        var command = finding.Command is { } next ? Markup.Of($"""<p class="command"><code>{next}</code></p>""") : Markup.None;

        // A vault process of a later version may name a runbook that this one lacks.
        var never = Runbook.All.GetValueOrDefault(finding.Runbook)?.Never(finding.Kind) is { Count: > 0 } lines
            ? Markup.Of($"<h4>Never</h4>{RunbookMarkup.Lines(lines)}")
            : Markup.None;
        return Markup.Of($"""
            <article class="advice {StyleOf(finding)}" data-kind="{finding.Kind}">
            <h3><span class="badge {StyleOf(finding)}">{finding.Label}</span> {finding.Sentence}</h3>
            <p><strong>Next step:</strong> {RunbookMarkup.Inline(finding.Step)}</p>
            {command}{never}
            <p><a href="/runbooks/{finding.Runbook}">Full runbook: {finding.Runbook}</a></p>
            </article>
            """);
    }
}
