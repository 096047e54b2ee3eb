using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>The routes for signing in, with a password or a recovery code, and for signing out.</summary>
internal sealed class SignInEndpoints(Redemptions redemptions, SignInGate gate, Sessions sessions, DenialThrottle throttle, SignInNames names) : IPortalArea
{
    /// <summary>The page after a session of the identity provider has ended.</summary>
    public const string SignedOut = $"/sign-in?{SignInGate.SignedOutParameter}=1";

    public void Map(PortalRoutes routes)
    {
        routes.GetOpen("/sign-in", guest => Task.FromResult(guest.Show<SignInPage>(new SignInForm(SignInReason.First, string.Empty))));
        routes.PostOpen("/sign-in", guest => gate.SignInAsync(
            guest, new SignInForm(SignInReason.First, guest.Field("user")), visit => Task.FromResult(GoOn(visit))));
        routes.GetOpen("/signed-in", guest => Task.FromResult(Arrive(guest)));
        routes.PostOpen("/sign-out", async guest =>
        {
            await sessions.EndAsync(guest);
            return new SeeOther(sessions.Read(guest) is { AuthenticatedAt: not null } ? SignedOut : "/sign-in");
        });
        routes.GetOpen("/recover", guest =>
        {
            ProviderOffer.RequirePasswords(guest);
            return Task.FromResult(guest.Show<RecoveryPage>(new RecoveryForm(string.Empty, null)));
        });
        routes.PostOpen("/recover", RecoverAsync);
    }

    /// <summary>The redirect after a sign-in. It reports a browser that could not be remembered.</summary>
    public static IResult GoOn(Visit visit) => visit.Field(Sessions.RememberField).Length > 0 && visit.Info.SignIn is { IsRememberingOff: true }
        ? visit.Tell("/", new Notice(visit.Words["sign-in.not-remembered"], visit.Words["sign-in.not-remembered.text"], null) { Kind = "wrong" })
        : new SeeOther($"/signed-in{visit.Http.Request.QueryString}");

    // This intermediate redirect checks that the browser kept the cookie. Otherwise the sign-in form would reappear without an explanation.
    private IResult Arrive(Guest guest) => sessions.Read(guest) is null
        ? guest.Trouble(StatusCodes.Status403Forbidden, "sign-in.no-cookies")
        : new SeeOther(SeeOther.Local(guest.Query("next"), "/"));

    private async Task<IResult> RecoverAsync(Guest guest)
    {
        ProviderOffer.RequirePasswords(guest);
        var user = guest.Field("user").Trim().ToLowerInvariant();
        if (!SignInNames.IsName(user))
            return Refuse("recover.wrong", StatusCodes.Status403Forbidden);
        if (!throttle.TryEnter(guest.Http.Connection.RemoteIpAddress, user))
            return Refuse("sign-in.paused", StatusCodes.Status429TooManyRequests);
        try
        {
            return await names.TryAsync<IResult>(guest.Http, user, RedeemAsync, WasJustRecovered) ?? Refuse("recover.wrong", StatusCodes.Status403Forbidden);
        }
        catch (HttpRefusal refusal) when (refusal is { Status: StatusCodes.Status429TooManyRequests, Limit: null })
        {
            return Refuse("sign-in.paused", refusal.Status);
        }

        async Task<IResult?> RedeemAsync(SubscriberId id) => (await redemptions.RedeemAsync(guest, id, guest.Field("code"))).Credential is { } credential
            ? await redemptions.ShowAsync(guest, id, credential)
            : null;

        bool WasJustRecovered(SubscriberInfo info) => ConfirmedAddresses.WasJustRecovered(info, guest.Words.Now);

        IResult Refuse(string key, int status) => guest.Show<RecoveryPage>(new RecoveryForm(guest.Field("user"), guest.Words[key]), status);
    }
}

/// <summary>What the form for a recovery code shows.</summary>
internal sealed record RecoveryForm(string User, string? Error);
