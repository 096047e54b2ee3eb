using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Adds the time left to the label of a progress bar.</summary>
/// <remarks>Spectre's own column counts the first report as work done in an instant. Thread-safe.</remarks>
internal sealed class ProgressLabel(TimeProvider time)
{
    /// <summary>A pace that was measured for less time than this is too uncertain.</summary>
    private static readonly TimeSpan WarmUp = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private readonly ObservedPace _pace = new(time);
    private readonly long _startedAt = time.GetTimestamp();

    /// <summary>Records a report, and returns its text, with the time left if that is known.</summary>
    public string Describe(long done, long total, string text)
    {
        double perSecond;
        lock (_gate)
            perSecond = _pace.Observe(done);
        var isKnown = perSecond > 0 && total > done && time.GetElapsedTime(_startedAt) >= WarmUp;
        return isKnown ? $"{text}; {TimeLeft.DescribeRest(total - done, perSecond)}" : text;
    }
}
