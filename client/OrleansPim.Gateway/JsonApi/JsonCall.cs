using OrleansPim.Client.Queries;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.JsonApi;

/// <summary>One authenticated request to the subscriber's own data.</summary>
/// <param name="Http">The request and its answer.</param>
/// <param name="Subscriber">Calls on the subscriber.</param>
/// <param name="Device">The device that asks.</param>
internal sealed record JsonCall(HttpContext Http, SubscriberClient Subscriber, DeviceId Device)
{
    public CancellationToken Cancellation { get; } = Http.RequestAborted;

    /// <summary>The library's queries within the request's memory budget.</summary>
    public SubscriberQueries Queries => Subscriber.Queries.Within(RequestBudget.Of(Http));

    /// <summary>The call that <see cref="JsonApiFilter"/> let through.</summary>
    public static JsonCall Of(HttpContext http) => (JsonCall)http.Items[typeof(JsonCall)]!;

    /// <summary>The same call for one collection, wherever its items come from.</summary>
    public async ValueTask<JsonCall> OpenAsync(CollectionDirectory directory, CollectionId collection)
    {
        var subscriber = await directory.OpenAsync(Subscriber, collection, Cancellation);
        if (subscriber.Source is null)
            return this;
        await FreshRead.EnsureAsync(Http.Request, subscriber, Cancellation);
        return this with { Subscriber = subscriber };
    }

    public void Attach() => Http.Items[typeof(JsonCall)] = this;
}
