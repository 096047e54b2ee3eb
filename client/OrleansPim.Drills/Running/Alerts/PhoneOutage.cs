using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Alerts;

/// <summary>Decides whether a fault reached phones, from the requests that the drill's own phones sent.</summary>
/// <remarks>Measures time, because a failing phone sends far fewer requests than a served one: a share of requests would understate an outage.</remarks>
internal static class PhoneOutage
{
    /// <summary>The availability SLO's error budget: 99.95 % of requests succeed.</summary>
    public const double ErrorBudget = 0.0005;

    /// <summary>The total outage that spends 2 % of the budget of 30 days, about 26 s. The fast burn-rate alert pages for that much within an hour.</summary>
    public const double PageSeconds = 0.02 * ErrorBudget * 30 * 24 * 3_600;

    /// <summary>The workload's requests that went through a gateway. The SLOs do not cover the client library.</summary>
    public static IEnumerable<PhoneRequest> OfGateways(IEnumerable<RequestRecord> requests) => requests
        .Where(request => request.Door != GrainDoor.DoorName)
        .Select(request => new PhoneRequest($"{request.Subscriber} {request.Device} {request.Place}", request.At, request.End, request.IsAnswered));

    /// <summary>How long the average phone was not served: from the start of each failed request until that phone's next request.</summary>
    public static double Seconds(IEnumerable<PhoneRequest> requests) => Math.Round(
        requests.GroupBy(request => request.Phone).Select(phone => Milliseconds([.. phone.OrderBy(request => request.At)])).DefaultIfEmpty().Average() / 1000,
        1);

    private static double Milliseconds(List<PhoneRequest> requests) => requests
        .Select((request, index) => request.IsServed ? 0 : (index + 1 < requests.Count ? requests[index + 1].At : request.End) - request.At).Sum();
}

/// <summary>One request of a phone.</summary>
/// <param name="Phone">Identifies the phone, which sends one request at a time.</param>
/// <param name="At">When it was sent, in milliseconds since the workload began.</param>
/// <param name="End">When it ended, likewise.</param>
/// <param name="IsServed">Whether it got a response other than 5xx.</param>
internal sealed record PhoneRequest(string Phone, double At, double End, bool IsServed);
