using OrleansPim.Client;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Compares what the old and the new gateway would do with one request, by a trial in each. Thread-safe.</summary>
/// <remarks>
/// A value that differs between two trials of the old version is random, or has met a concurrent change, and does not count. A difference is confirmed
/// only if the same value differs in every round.
/// </remarks>
internal sealed class RequestComparison(PeerClient peers, TimeProvider time)
{
    private const int Rounds = 3;

    private readonly RequestIdSource _ids = new();

    public async Task<Comparison> RunAsync(HttpContext http, byte[] body, GatewayPeer old, GatewayPeer next)
    {
        var terms = new TrialTerms(time.GetUtcNow(), _ids.Next().Value);
        var first = await peers.TryAsync(http, body, old, terms);

        // An asset of the new version's pages, or a route that the old version lacks.
        if (first is { IsComparable: true, HasCalled: false })
            return new Comparison(Verdict.WithoutData);
        var expected = ValuesOf(first, isOld: true);
        HashSet<string>? differing = null;
        for (var round = 0; round < Rounds; round++)
        {
            if (expected is null)
                return new Comparison(Verdict.Unknown);
            var result = await peers.TryAsync(http, body, next, terms);
            if (ValuesOf(result, isOld: false) is not { } actual)
                return new Comparison(HasFailed(result) ? Verdict.Unanswered : Verdict.Unknown);
            var paths = expected.Keys.Where(path => actual.GetValueOrDefault(path) != expected[path]).ToList();
            if (paths.Count == 0)
                return new Comparison(Verdict.Same);
            if (ValuesOf(await peers.TryAsync(http, body, old, terms), isOld: true) is not { } again)
                return new Comparison(Verdict.Unknown);
            paths.RemoveAll(path => again.GetValueOrDefault(path) != expected[path] || differing?.Contains(path) == false);
            if (paths.Count == 0)
                return new Comparison(Verdict.Same);
            if (round == Rounds - 1)
                return new Comparison(Verdict.Different) { Part = ResponseValues.PartOf(paths[0]) };
            differing = [.. paths];
            expected = again;
        }

        return new Comparison(Verdict.Unknown);
    }

    private static bool HasFailed(TrialResult? result) =>
        result is null or { IsComparable: true, Status: StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable };

    // Limits and locks belong to one process, and an outage is nobody's fault. A new version's 503 after a failed check is reported by that check.
    private static Dictionary<string, string>? ValuesOf(TrialResult? result, bool isOld)
    {
        if (result is not { IsComparable: true })
            return null;
        var isOfProcess = result.Status is StatusCodes.Status423Locked or StatusCodes.Status429TooManyRequests or StatusCodes.Status503ServiceUnavailable;
        var isOwnFailure = isOld && result.Status >= StatusCodes.Status500InternalServerError && result.Status != StatusCodes.Status507InsufficientStorage;
        return result.Change is null && (isOfProcess || isOwnFailure) ? null : ResponseValues.Of(result);
    }
}

/// <summary>The result of a <see cref="RequestComparison"/>.</summary>
internal sealed record Comparison(Verdict Verdict)
{
    /// <summary>What differs, without the subscriber's content.</summary>
    public string Part { get; init; } = string.Empty;
}

internal enum Verdict
{
    /// <summary>The request cannot be compared, or the old version's trial failed.</summary>
    Unknown,

    /// <summary>Only the new version's trial failed, or took too long.</summary>
    Unanswered,

    /// <summary>The old version answers it without calling a subscriber.</summary>
    WithoutData,

    Same,

    Different,
}
