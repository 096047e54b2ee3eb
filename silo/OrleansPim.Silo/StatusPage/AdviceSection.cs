namespace OrleansPim.Silo.StatusPage;

/// <summary>Writes what a person should do, in the words of the runbooks.</summary>
internal static class AdviceSection
{
    public static Markup Of(StatusView view, IReadOnlyList<Advice> advice)
    {
        if (advice.Count > 0)
            return Markup.Of($"""{advice.Select(Write)}""");
        if (view is { IsStarted: true, Silos: not null })
            return new Markup("<p>No action needed: this gateway is connected to silos.</p>");
        return view.IsStarted
            ? new Markup("<p>No action needed: all regions are available and voting, and no data is known to be missing.</p>")
            : new Markup("<p>Wait: the node answers requests as soon as it has started. If it does not, check its log.</p>");
    }

    private static Markup Write(Advice advice)
    {
        var runbook = Runbook.All[advice.Runbook];
        var (style, word) = advice.IsMending ? ("warn", "wait") : advice.Urgency == Urgency.Now ? ("bad", "act now") : ("warn", "check soon");

        // The runbook lists what to do in every case; where the case is known, the others would only contradict it.
        var step = advice.Step.Length > 0
            ? Markup.Of($"<p><strong>Next step:</strong> {RunbookMarkup.Inline(advice.Step)}</p>")
            : Markup.Of($"""<h4>Do</h4>{RunbookMarkup.Lines(runbook.Section("Do"))}""");
        return Markup.Of($"""
            <article class="advice {style}">
            <h3><span class="badge {style}">{word}</span> {advice.Finding}</h3>
            {step}
            <h4>Never</h4>{RunbookMarkup.Lines(runbook.Section("Never"))}
            <p><a href="/runbooks/{advice.Runbook}">Full runbook: {advice.Runbook}</a></p>
            </article>
            """);
    }
}
