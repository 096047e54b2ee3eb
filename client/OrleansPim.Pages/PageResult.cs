using System.Text;
using System.Text.Encodings.Web;
using System.Text.Unicode;
using Microsoft.AspNetCore.Components.Web;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace OrleansPim.Pages;

/// <summary>An HTTP result that renders a Razor component completely, and then sends it with security headers.</summary>
/// <param name="page">The type of the page's component.</param>
/// <param name="values">
/// The <see cref="Words"/> and the page's data. The page and its children receive each value by its type, as a <c>[CascadingParameter]</c>, which unlike
/// an ordinary parameter may be private and of an internal type.
/// </param>
public sealed class PageResult(Type page, params object[] values) : IResult
{
    private const string Policy =
        "default-src 'none'; style-src 'self'; script-src 'self'; connect-src 'self'; img-src 'self' data:; media-src 'self'; "
        + "form-action 'self'; base-uri 'none'; frame-ancestors 'none'";

    // The only service is an encoder that leaves non-ASCII letters unescaped. Components cannot inject the application's services.
    private static readonly IServiceProvider Services = new ServiceCollection().AddSingleton(HtmlEncoder.Create(UnicodeRanges.All)).BuildServiceProvider();

    /// <summary>The HTTP status; default 200.</summary>
    public int Status { get; init; } = StatusCodes.Status200OK;

    /// <summary>Sets the headers that forbid caching, framing, MIME sniffing, and sending the URL to other sites as a referrer.</summary>
    public static void Protect(HttpResponse response)
    {
        response.Headers.ContentSecurityPolicy = Policy;
        response.Headers.XContentTypeOptions = "nosniff";
        response.Headers.CacheControl = "no-store";

        // With "no-referrer", browsers would hide the Origin of this site's own forms, which the CSRF check needs.
        response.Headers["Referrer-Policy"] = "same-origin";
    }

    /// <inheritdoc/>
    public async Task ExecuteAsync(HttpContext httpContext)
    {
        var body = Encoding.UTF8.GetBytes(await RenderAsync().ConfigureAwait(false));
        var response = httpContext.Response;
        Protect(response);
        (response.StatusCode, response.ContentType, response.ContentLength) = (Status, "text/html; charset=utf-8", body.Length);
        await response.Body.WriteAsync(body, httpContext.RequestAborted).ConfigureAwait(false);
    }

    private async Task<string> RenderAsync()
    {
        RenderFragment whole = builder =>
        {
            builder.OpenComponent(0, page);
            builder.CloseComponent();
        };
        var parameters = ParameterView.FromDictionary(new Dictionary<string, object?> { [nameof(Root.Content)] = values.Aggregate(whole, Cascade) });
        var renderer = new HtmlRenderer(Services, NullLoggerFactory.Instance);
        await using (renderer.ConfigureAwait(false))
            return await renderer.Dispatcher.InvokeAsync(async () => (await renderer.RenderComponentAsync<Root>(parameters).ConfigureAwait(true)).ToHtmlString()).ConfigureAwait(false);
    }

    private static RenderFragment Cascade(RenderFragment inner, object value) => builder =>
    {
        builder.OpenComponent(0, typeof(CascadingValue<>).MakeGenericType(value.GetType()));
        builder.AddComponentParameter(1, nameof(CascadingValue<>.Value), value);
        builder.AddComponentParameter(2, nameof(CascadingValue<>.IsFixed), true);
        builder.AddComponentParameter(3, nameof(CascadingValue<>.ChildContent), inner);
        builder.CloseComponent();
    };

    private sealed class Root : ComponentBase
    {
        [Parameter]
        public RenderFragment? Content { get; set; }

        protected override void BuildRenderTree(Microsoft.AspNetCore.Components.Rendering.RenderTreeBuilder builder) => builder.AddContent(0, Content);
    }
}
