using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.Agenda;

/// <summary>Expands and searches calendars on at most half of the processors. Thread-safe.</summary>
internal sealed class PageTurns(GatewayLimits limits)
{
    private readonly CpuWorkers _workers = new(Math.Max(1, Environment.ProcessorCount / 2));

    /// <exception cref="Gateway.Requests.HttpRefusal">429 or 503: too many pages wait already.</exception>
    public async Task<IResult> RunAsync(Visit visit, Func<IResult> work)
    {
        using var place = limits.Pages.Reserve(LimitHolder.Of(visit.Subscriber.Id), 1);
        return await _workers.RunAsync(() => CpuWorkers.ComputeAsync(work), visit.Cancellation);
    }
}
