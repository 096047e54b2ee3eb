using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Http.Features;
using NodaTime;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;

namespace OrleansPim.Portal.Frame;

/// <summary>What all requests for pages share.</summary>
internal sealed record PageSupplies(Vocabulary Vocabulary, Envelope Envelope, TimeProvider Time);

/// <summary>One request for a page, from a visitor who need not be signed in. Components get it as a cascading parameter.</summary>
internal class Guest
{
    /// <summary>The longest form without files, in bytes.</summary>
    public const int MaximumFormLength = 1024 * 1024;

    /// <summary>The longest form of a page that needs no session, in bytes.</summary>
    public const int MaximumOpenFormLength = 8 * 1024;

    private static readonly FormOptions FormLimits = new() { ValueCountLimit = 4_096, ValueLengthLimit = MaximumFormLength };

    public Guest(HttpContext http, PageSupplies supplies)
    {
        (Http, Supplies) = (http, supplies);
        var language = Language.Find(http.Request.Query["lang"]) ?? Language.Of(http.Request);
        Words = supplies.Vocabulary.For(language, RegionalFormat.Of(http.Request, language), DateTimeZone.Utc, supplies.Time.GetUtcNow());
    }

    protected Guest(Guest guest, Words words) => (Http, Supplies, Form, Words) = (guest.Http, guest.Supplies, guest.Form, words);

    public HttpContext Http { get; }

    public PageSupplies Supplies { get; }

    public Words Words { get; }

    /// <summary>What was typed; empty for a GET, and for a form with files, which its page reads as it comes.</summary>
    public IFormCollection Form { get; private set; } = FormCollection.Empty;

    /// <summary>The key of the page that says that the service is unavailable.</summary>
    public string OutageKey { get; set; } = "trouble.safe";

    /// <summary>The product's name and look.</summary>
    public PageBrand Brand => Http.RequestServices.GetRequiredService<PortalBrand>().Page;

    public CancellationToken Cancellation => Http.RequestAborted;

    /// <summary>The request's path and query, without the parameter that carries the previous form's notice.</summary>
    public string Here => Http.Request.Path.ToUriComponent() + QueryString.Create(Http.Request.Query.Where(parameter => parameter.Key != Notice.Parameter));

    /// <summary>The form's request id, by which a form that is sent twice takes effect once.</summary>
    /// <exception cref="BadHttpRequestException">It carries none.</exception>
    public RequestId Request => Guid.TryParseExact(Field("request"), "N", out var id) && id != Guid.Empty
        ? new RequestId(id)
        : throw new BadHttpRequestException("The form has no id.");

    /// <summary>The account to which the forms in the response are bound.</summary>
    protected virtual FormAccount Account => new(Id: null);

    /// <summary>Whether a request is a browser's navigation to a page.</summary>
    public static bool IsBrowser(HttpRequest request) =>
        HttpMethods.IsGet(request.Method) && request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase);

    /// <summary>A field of the form; empty if there is none.</summary>
    public string Field(string name) => Form[name] is [{ } first, ..] ? first : string.Empty;

    /// <summary>A parameter of the address; empty if there is none.</summary>
    public string Query(string name) => Http.Request.Query[name] is [{ } first, ..] ? first : string.Empty;

    /// <summary>A part of the path, by its name in the pattern.</summary>
    public string Route(string name) => Http.Request.RouteValues[name] as string ?? string.Empty;

    /// <summary>The gateway's URL as a phone reaches it.</summary>
    public Uri SiteUrl(MailOptions options) => options.PagesUrl
        ?? (Uri.TryCreate($"{Http.Request.Scheme}://{Http.Request.Host}/", UriKind.Absolute, out var site)
            ? site
            : throw new BadHttpRequestException("The request has no valid host."));

    /// <summary>A page as the answer.</summary>
    /// <param name="model">What it shows: a cascading parameter of this very type.</param>
    /// <param name="status">The HTTP status.</param>
    public IResult Show<TPage>(object model, int status = StatusCodes.Status200OK)
        where TPage : IComponent => new PageResult(typeof(TPage), Words, Brand, this, Account, model) { Status = status };

    /// <summary>An error page.</summary>
    /// <param name="status">The HTTP status; with 503 it offers to try again, with all that was typed.</param>
    /// <param name="key">The text key of its heading; the sentence below is <c>key.text</c>.</param>
    public IResult Trouble(int status, string key) => Show<TroublePage>(new Trouble(key, status == StatusCodes.Status503ServiceUnavailable), status);

    public virtual IResult NotFound() => Trouble(StatusCodes.Status404NotFound, "trouble.not-found");

    /// <summary>Replaces the request's form, for example with one that was kept during a sign-in.</summary>
    public void Resume(IFormCollection form) => Form = form;

    /// <summary>Reads the form, if the route takes one. Its memory is charged to the sender's address or, if that share is used up, to the session.</summary>
    /// <param name="findSubscriber">Verifies the session, which costs a grain call.</param>
    /// <exception cref="BadHttpRequestException">It is too long.</exception>
    /// <exception cref="InvalidDataException">It is no form.</exception>
    /// <exception cref="HttpRefusal">429 or 503: there is no memory for it.</exception>
    public async Task ReadFormAsync(Func<Task<SubscriberId?>> findSubscriber)
    {
        var budget = RequestBudget.Of(Http);
        var longest = budget.Route.BodyBytes;
        if (longest == 0 || Http.Request.ContentType?.StartsWith("application/x-www-form-urlencoded", StringComparison.OrdinalIgnoreCase) != true)
            return;
        if (Http.Features.Get<IHttpMaxRequestBodySizeFeature>() is { IsReadOnly: false } limit)
            limit.MaxRequestBodySize = longest;
        if (Http.Request.ContentLength > longest)
            throw new BadHttpRequestException("The form is too long.", StatusCodes.Status413PayloadTooLarge);
        var bytes = RequestBudget.BodyCopies * (Http.Request.ContentLength ?? longest);
        if (!budget.TryReserve(bytes))
        {
            if (await findSubscriber() is { } subscriber)
                budget.SignIn(subscriber);
            if (!budget.TryOverflow(bytes))
                budget.Reserve(bytes);
        }

        try
        {
            Form = Http.Request.HasFormContentType
                ? await Http.Request.ReadFormAsync(FormLimits, Cancellation)
                : throw new InvalidDataException("The content type is not a form content type.");
        }
        catch (NotSupportedException exception)
        {
            throw new InvalidDataException("The character set of the form is not supported.", exception);
        }
    }
}

/// <summary>Why a page cannot be shown, as a text key. <c>IsPassing</c> means that the failure is transient, so the page offers a retry.</summary>
internal sealed record Trouble(string Key, bool IsPassing)
{
    /// <summary>A sentence that names the limit which was exceeded, if one was.</summary>
    public string? Limit { get; init; }
}
