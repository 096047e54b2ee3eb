using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.WebUtilities;
using OrleansPim.Pages;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Desk.Frame;

/// <summary>The desk's authentication middleware: turns a cookie or form field into a bearer token, and calls the admin API's gate.</summary>
/// <remarks>Any form may carry a token, so signing in resubmits an action that failed because the session had expired.</remarks>
internal sealed class DeskDoor(OperatorGate gate, DeskCookie cookie)
{
    public const string TokenField = "token";

    /// <summary>The query parameter of the first page after sign-in. If that request has no cookie, the browser rejects cookies.</summary>
    public const string Entered = "entered";

    private const int MaximumFormBytes = 32 * 1024;

    public async Task InvokeAsync(HttpContext http, RequestDelegate next)
    {
        var visit = new DeskVisit(http);
        if (await ReadFormAsync(http.Request) is { } trouble)
        {
            await visit.Show(trouble).ExecuteAsync(http);
            return;
        }

        if (http.GetEndpoint()?.Metadata.GetMetadata<IAllowAnonymous>() is not null)
        {
            await next(http);
            return;
        }

        var typed = visit.Field(TokenField) is { Length: > 0 } text ? text : null;
        if ((typed ?? BearerToken.Read(http.Request) ?? cookie.Read(http.Request)) is { } token)
            http.Request.Headers.Authorization = $"Bearer {token}";
        await gate.InvokeAsync(http, _ =>
        {
            if (typed is not null)
                cookie.Write(http, typed);
            return next(http);
        });
    }

    /// <summary>Redirects an authenticated operator to the requested page.</summary>
    public static SeeOther SignIn(DeskVisit visit)
    {
        var next = SeeOther.Local(visit.Field("next"), DeskEndpoints.Home);
        return new SeeOther(next.Contains($"{Entered}=", StringComparison.Ordinal) ? next : QueryHelpers.AddQueryString(next, Entered, "1"));
    }

    public static SeeOther SignOut(HttpContext http)
    {
        DeskCookie.Delete(http);
        return new SeeOther(DeskEndpoints.Home);
    }

    // A cross-site form is not read, so that the error page cannot offer to resubmit it.
    private static async Task<Trouble?> ReadFormAsync(HttpRequest request)
    {
        if (FormOrigin.IsForeign(request))
            return Trouble.OtherSite;
        if (!HttpMethods.IsPost(request.Method))
            return null;
        if (!request.HasFormContentType)
            return Trouble.Unreadable;
        request.HttpContext.Features.GetRequiredFeature<IHttpMaxRequestBodySizeFeature>().MaxRequestBodySize = MaximumFormBytes;
        try
        {
            await request.ReadFormAsync(request.HttpContext.RequestAborted);
            return null;
        }
        catch (Exception exception) when (exception is InvalidDataException or IOException)
        {
            return Trouble.Unreadable;
        }
    }
}
