using System.Diagnostics.Metrics;

namespace OrleansPim.Outbound.Network;

/// <summary>A counter with one series for each outcome. All series exist from the start, so that an alert sees the first failure as an increase.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class OutcomeCounter<TOutcome>
    where TOutcome : struct, Enum
{
    private readonly TOutcome[] _outcomes = Enum.GetValues<TOutcome>();
    private readonly long[] _counts = new long[Enum.GetValues<TOutcome>().Length];

    public void Add(TOutcome outcome, int count = 1) => Interlocked.Add(ref _counts[Array.IndexOf(_outcomes, outcome)], count);

    /// <summary>Returns the current counts, with the lowercase name of each outcome under this label.</summary>
    public IEnumerable<Measurement<long>> Read(string label) => _outcomes.Select((outcome, index) =>
        new Measurement<long>(Interlocked.Read(ref _counts[index]), new KeyValuePair<string, object?>(label, outcome.ToString().ToLowerInvariant())));
}
