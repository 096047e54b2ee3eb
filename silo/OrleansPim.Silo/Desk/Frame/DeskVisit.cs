using Microsoft.AspNetCore.Http.Features;
using NodaTime;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Pages;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>One request to the desk: what was typed, whom it is about, and how it is answered.</summary>
internal sealed class DeskVisit(HttpContext http)
{
    public HttpContext Http => http;

    /// <summary>Cancels the work; by default when the request is aborted.</summary>
    public CancellationToken Stop { get; init; } = http.RequestAborted;

    /// <summary>Its path and query.</summary>
    public string Here => $"{http.Request.Path}{http.Request.QueryString}";

    /// <summary>What was sent; empty if nothing was, or it was not read.</summary>
    public IFormCollection Form => http.Features.Get<IFormFeature>()?.Form ?? FormCollection.Empty;

    public bool IsOrder => http.GetEndpoint()?.Metadata.GetMetadata<DeskOrder>() is not null;

    /// <summary>Whom the address names; <see langword="null"/> if nobody.</summary>
    public SubscriberId? Id => SubscriberId.TryParse(http.Request.RouteValues["id"] as string, out var id) ? id : null;

    /// <exception cref="InvalidException">The address names nobody.</exception>
    public SubscriberClient Subscriber => Get<PimClient>().Operator.Subscriber(Id ?? throw new InvalidException(InvalidReason.UnknownSubscriber,
        "The subscriber id is not valid."));

    /// <summary>How a handler gets one.</summary>
    public static ValueTask<DeskVisit?> BindAsync(HttpContext http) => new(new DeskVisit(http));

    public string Field(string name) => Form[name].ToString().Trim();

    public string Route(string name) => $"{http.Request.RouteValues[name]}";

    public string Query(string name) => http.Request.Query[name].ToString().Trim();

    public T Get<T>()
        where T : notnull => http.RequestServices.GetRequiredService<T>();

    /// <summary>The browser's language; times are told as the customer's clock shows them, since that is what a caller says.</summary>
    public Words WordsFor(Customer? customer) => Get<Vocabulary>().For(Language.Of(http.Request), customer?.Zone ?? DateTimeZone.Utc, Get<TimeProvider>().GetUtcNow());

    /// <exception cref="PimException">There is no such customer, or it cannot be told now.</exception>
    public async Task<Customer> ReadCustomerAsync() =>
        new(await Subscriber.GetInfoAsync(ReadConsistency.Linearizable, Stop), await Subscriber.Access.GetAsync(Stop));

    /// <summary>A page about one customer, with what the order before it did.</summary>
    public PageResult Show<TPage>(Customer customer, object model, int status = StatusCodes.Status200OK)
    {
        object[] done = Get<DeskCookie>().Envelope.Open<Done>(Purpose, Query("done")) is { } found ? [found] : [];
        return new PageResult(typeof(TPage), [WordsFor(customer), this, customer, model, .. done]) { Status = status };
    }

    public PageResult Show(Trouble trouble) => new(trouble.AsksForToken ? typeof(SignInPage) : typeof(TroublePage), WordsFor(null), this, trouble) { Status = trouble.Status };

    /// <summary>Leads to the customer's page, which says what was done also after a reload.</summary>
    public SeeOther Tell(Done done) => new($"{Customer.PathOf(Subscriber.Id.Value)}?done={Get<DeskCookie>().Envelope.Close(Purpose, done)}");

    // Nobody else is shown a link that was made here.
    private string Purpose => $"done {Caller.Of(http).Name} {Id}";
}

/// <summary>What an order did, in the words of whoever gave it.</summary>
/// <param name="Title">One sentence.</param>
/// <param name="Text">More of it.</param>
internal sealed record Done(string Title, string? Text = null)
{
    /// <summary>A link to pass on to the customer.</summary>
    public string? Link { get; init; }

    /// <summary>The address of the order that takes it back; <see langword="null"/> if nothing was changed.</summary>
    public string? Undo { get; init; }

    /// <summary>The fields of that order.</summary>
    public IReadOnlyDictionary<string, string> UndoFields { get; init; } = new Dictionary<string, string>();
}
