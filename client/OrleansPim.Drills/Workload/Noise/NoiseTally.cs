using System.Collections.Concurrent;
using OrleansPim.Drills.Reports;

namespace OrleansPim.Drills.Workload.Noise;

/// <summary>Counts the outcomes of each kind of noise, by status code. Thread-safe.</summary>
internal sealed class NoiseTally
{
    /// <summary>The status of a request that the gateway began to read, and that the client left unfinished.</summary>
    public const int Held = 100;

    /// <summary>The status of a request whose connection was closed without a response.</summary>
    public const int Closed = 0;

    private readonly ConcurrentDictionary<(string Kind, int Status), int> _counts = new();
    private readonly ConcurrentBag<string> _expected = [];

    /// <summary>The kinds that were started, but never got a response.</summary>
    public IReadOnlyList<string> Unanswered =>
        [.. _expected.Except(_counts.Keys.Where(key => key.Status != Closed).Select(key => key.Kind)).Order(StringComparer.Ordinal)];

    public void Expect(string kind) => _expected.Add(kind);

    public void Add(string kind, int status) => _counts.AddOrUpdate((kind, status), 1, (_, count) => count + 1);

    public int Count(int status) => _counts.Where(count => count.Key.Status == status).Sum(count => count.Value);

    /// <summary>One line of the report for each kind, without a verdict.</summary>
    public IEnumerable<DrillCheck> Describe() => _counts.GroupBy(count => count.Key.Kind).OrderBy(kind => kind.Key, StringComparer.Ordinal).Select(kind =>
        new DrillCheck($"noise: {kind.Key}", null, string.Join(", ", kind.OrderBy(count => count.Key.Status).Select(count => count.Key.Status switch
        {
            Held => $"{count.Value} held",
            Closed => $"{count.Value} closed",
            var status => $"{count.Value} with {status}",
        }))));
}
