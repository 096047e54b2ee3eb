using OrleansPim.Client;
using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>Compares what the old and the new gateway would do with one request, by a trial in each. Thread-safe.</summary>
internal sealed class RequestComparison(PeerClient peers, TimeProvider time)
{
    private readonly RequestIdSource _ids = new();

    public async Task<Comparison> RunAsync(HttpContext http, byte[] body, GatewayPeer old, GatewayPeer next)
    {
        var terms = new TrialTerms(time.GetUtcNow(), _ids.Next().Value);
        var first = await peers.TryAsync(http, body, old, terms);

        // An asset of the new version's pages, or a route that the old version lacks.
        if (first is { IsComparable: true, HasCalled: false })
            return new Comparison(Verdict.WithoutData);
        TrialResult? lastNew = null;
        var comparison = await TrialComparison.RunAsync(TryOldAsync, TryNewAsync);
        var isExcused = comparison.Verdict == Verdict.Unanswered && !HasFailed(lastNew);
        return isExcused ? new Comparison(Verdict.Unknown) : comparison;

        async Task<Dictionary<string, string>?> TryOldAsync(int round)
        {
            if (round == 0)
                return ValuesOf(first, isOld: true);
            var again = await peers.TryAsync(http, body, old, terms);
            return ValuesOf(again, isOld: true);
        }

        async Task<Dictionary<string, string>?> TryNewAsync(int round)
        {
            lastNew = await peers.TryAsync(http, body, next, terms);
            return ValuesOf(lastNew, isOld: false);
        }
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
