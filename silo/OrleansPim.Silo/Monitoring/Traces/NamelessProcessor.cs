using System.Collections.Frozen;
using System.Diagnostics;
using OpenTelemetry;

namespace OrleansPim.Silo.Monitoring.Traces;

/// <summary>Keeps subscriber ids out of traces by removing grain ids and exception messages from Orleans' spans.</summary>
internal sealed class NamelessProcessor : BaseProcessor<Activity>
{
    /// <summary>The allowed tags. They identify code, and never depend on the subscriber.</summary>
    private static readonly FrozenSet<string> Kept = FrozenSet.Create(
        StringComparer.Ordinal, "rpc.system.name", "rpc.method", "orleans.rpc.service", "exception.type", "exception.escaped");

    /// <inheritdoc/>
    public override void OnEnd(Activity data)
    {
        // Our own spans have only tags from small fixed sets.
        if (data.Source.Name.StartsWith("OrleansPim.", StringComparison.Ordinal))
            return;
        foreach (var (name, _) in data.TagObjects.ToList())
        {
            if (!Kept.Contains(name))
                data.SetTag(name, null);
        }

        if (data.Status == ActivityStatusCode.Error)
            data.SetStatus(ActivityStatusCode.Error);
    }
}
