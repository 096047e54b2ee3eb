using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.WebUtilities;
using Microsoft.IdentityModel.Protocols.OpenIdConnect;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Outbound.Limits;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>Signing in and out through the identity provider.</summary>
/// <remarks>Pages reach these routes by links, because the content security policy does not let a form redirect to another site.</remarks>
internal sealed class ProviderEndpoints(SubscriberProvider provider, CodeFlow flow, Sessions sessions, FailureAnswer failures, TimeProvider time) : IPortalArea
{
    /// <summary>The routes that redirect to the provider.</summary>
    public const string SignIn = "/sign-in/provider", SignOut = "/sign-out/provider";

    /// <summary>The parameters of <see cref="SignIn"/>: authenticate again, and then continue with the form that was kept.</summary>
    public const string Fresh = "fresh", Resume = "resume";

    /// <summary>The most requests of one IP address in a minute. Each may cause a request to the provider.</summary>
    private const int MaximumRequests = 600, MaximumClients = 16_384;

    /// <summary>The state contains the next page, and providers limit its length.</summary>
    private const int MaximumNextLength = 400;

    private const string Next = "next", Lang = "lang";

    private readonly KeyedCounter<ClientAddress> _requests = new(TimeSpan.FromMinutes(1), MaximumClients, time);

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen(SignIn, guest => AnswerAsync(guest, BeginAsync));
        routes.GetOpen(CodeFlow.CallbackPath, guest => AnswerAsync(guest, CompleteAsync));
        routes.GetOpen(SignOut, guest => AnswerAsync(guest, SignOutAsync));
    }

    private static IResult Refuse(Guest guest, int status, string key, string? next = null) => guest.Show<SignInPage>(
        new SignInForm(SignInReason.First, string.Empty) { ProviderError = guest.Words[key, ProviderOffer.Of(guest)!.Name], Next = next }, status);

    private async Task<IResult> AnswerAsync(Guest guest, Func<Guest, Task<IResult>> answer)
    {
        if (ProviderOffer.Of(guest) is null)
            return guest.NotFound();
        if (!_requests.TryTake(new ClientAddress(guest.Http.Connection.RemoteIpAddress), MaximumRequests))
            return Refuse(guest, StatusCodes.Status429TooManyRequests, "provider.too-often");
        try
        {
            return await answer(guest);
        }
        catch (SignInUnavailableException exception)
        {
            provider.ReportOutage(exception);
            failures.Postpone(guest.Http.Response, exception);
            return Refuse(guest, StatusCodes.Status503ServiceUnavailable, "provider.unavailable");
        }
    }

    private Task<IResult> BeginAsync(Guest guest) => RedirectAsync(guest, new Dictionary<string, string?>
    {
        [Next] = SeeOther.Local(guest.Query(Next), "/") is { Length: <= MaximumNextLength } next ? next : "/",
        [Lang] = Language.Find(guest.Query(Lang))?.Code,
        [Fresh] = guest.Query(Fresh).Length > 0 ? "1" : null,
        [Resume] = guest.Query(Resume).Length > 0 ? "1" : null,
    }.Where(item => item.Value is not null).ToDictionary());

    private async Task<IResult> RedirectAsync(Guest guest, Dictionary<string, string?> state)
    {
        PageResult.Protect(guest.Http.Response);
        await flow.BeginAsync(guest.Http, state, state.ContainsKey(Fresh));
        return Results.Empty;
    }

    private async Task<IResult> CompleteAsync(Guest guest)
    {
        var result = await flow.CompleteAsync(guest.Http);
        var state = result.Properties?.Items.Where(item => item.Key is Next or Lang or Fresh or Resume).ToDictionary() ?? [];
        var next = state.GetValueOrDefault(Next) ?? "/";
        if (result.Principal is not { } person)
        {
            provider.ReportRefusal(result.Failure?.Message ?? "The response is incomplete.");
            return guest.Query("error") == "access_denied"
                ? Refuse(guest, StatusCodes.Status403Forbidden, "provider.cancelled", next)
                : Refuse(guest, StatusCodes.Status400BadRequest, "provider.failed", next);
        }

        IdTokenCookie.Write(guest, result.Properties?.GetTokenValue(OpenIdConnectParameterNames.IdToken));
        try
        {
            return await SignInAsync(guest, person, state, next);
        }
        catch (HttpRefusal refusal) when (refusal.Limit is null)
        {
            provider.ReportRefusal(refusal.Message);
            return Refuse(guest, refusal.Status, refusal.Status == StatusCodes.Status429TooManyRequests ? "provider.too-often" : "provider.no-name");
        }
    }

    private async Task<IResult> SignInAsync(Guest guest, ClaimsPrincipal person, Dictionary<string, string?> state, string next)
    {
        // Without the time of the authentication, a stolen session at the provider would look like a new authentication.
        var authenticatedAt = ProviderClaims.FindTime(person, ProviderClaims.AuthenticationTime)
            ?? throw HttpRefusal.Forbidden($"The ID token has no claim {ProviderClaims.AuthenticationTime}.");
        var (id, result) = await provider.SignInAsync(guest.Http, person);
        if (result.Refusal == ProviderRefusal.Outdated && state.TryAdd(Fresh, "1"))
            return await RedirectAsync(guest, state);
        if (result.Device is not { } device || await sessions.BeginAsync(guest, id, device, authenticatedAt, state.GetValueOrDefault(Lang)) is not { } visit)
        {
            return result.Refusal switch
            {
                ProviderRefusal.NoAccount => Refuse(guest, StatusCodes.Status403Forbidden, "provider.no-account"),
                ProviderRefusal.OtherIdentity => Refuse(guest, StatusCodes.Status403Forbidden, "provider.other-identity"),
                ProviderRefusal.UpgradePending => Refuse(guest, StatusCodes.Status503ServiceUnavailable, "provider.unavailable", next),
                _ => Refuse(guest, StatusCodes.Status403Forbidden, "provider.failed", next),
            };
        }

        // A redirect would still count as coming from the provider's site, and so lack the session cookie. A navigation from this page has it.
        var kept = state.ContainsKey(Resume) ? KeptForm.Take(guest, next) : null;
        var address = kept is null ? $"/signed-in?next={Uri.EscapeDataString(next)}" : next;
        if (kept is null)
            guest.Http.Response.Headers["Refresh"] = $"0; url={address}";
        return visit.Show<ProviderReturnPage>(new ProviderReturn(address, kept));
    }

    // OpenID Connect RP-Initiated Logout 1.0. Without an ID token, the provider asks the person to confirm.
    private async Task<IResult> SignOutAsync(Guest guest)
    {
        var metadata = await provider.Tokens!.GetMetadataAsync(guest.Cancellation);
        if (metadata.EndSessionEndpoint is not { Length: > 0 } address)
            return guest.Trouble(StatusCodes.Status404NotFound, "provider.no-sign-out");
        var parameters = new Dictionary<string, string?>
        {
            [OpenIdConnectParameterNames.ClientId] = provider.Options.ClientId,
            [OpenIdConnectParameterNames.IdTokenHint] = IdTokenCookie.Take(guest),
        };
        return new SeeOther(QueryHelpers.AddQueryString(address, parameters));
    }
}

/// <summary>Where a browser continues after the provider.</summary>
/// <param name="Address">The next page, or the action of the form.</param>
/// <param name="Kept">The <see cref="KeptForm"/> to submit; <see langword="null"/> if there is none.</param>
internal sealed record ProviderReturn(string Address, string? Kept);
