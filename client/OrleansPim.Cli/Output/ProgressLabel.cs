using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Output;

/// <summary>Adds the time left to the label of a progress bar.</summary>
/// <remarks>Spectre's own column counts the first report as work done in an instant. Thread-safe.</remarks>
internal sealed class ProgressLabel(TimeProvider time)
{
    /// <summary>The time between two estimates, which keeps the label readable.</summary>
    private static readonly TimeSpan Gap = TimeSpan.FromSeconds(2);

    private readonly Lock _gate = new();
    private ObservedPace _pace = new(time);
    private long _estimatedAt = time.GetTimestamp();
    private string? _estimate;

    /// <summary>Records a report, and returns its text, with the time left if that is known.</summary>
    public string Describe(long done, long total, string text)
    {
        lock (_gate)
        {
            // A wait before the work begins says nothing about its pace.
            if (done == 0)
                _pace = new ObservedPace(time);
            var perSecond = done == 0 ? 0 : _pace.Observe(done);
            if (perSecond == 0 || done >= total)
            {
                _estimate = null;
                _estimatedAt = time.GetTimestamp();
            }
            else if (time.GetElapsedTime(_estimatedAt) >= Gap)
            {
                _estimate = TimeLeft.DescribeRest(total - done, perSecond);
                _estimatedAt = time.GetTimestamp();
            }

            return _estimate is null ? text : $"{text}; {_estimate}";
        }
    }
}
