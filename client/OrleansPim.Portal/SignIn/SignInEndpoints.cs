using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;

namespace OrleansPim.Portal.SignIn;

/// <summary>Signing in, by a password or a recovery code, and out.</summary>
internal sealed class SignInEndpoints(Redemptions redemptions, SignInGate gate, Sessions sessions, DenialThrottle throttle) : IPortalArea
{
    public void Map(PortalRoutes routes)
    {
        routes.GetOpen("/sign-in", guest => Task.FromResult(guest.Show<SignInPage>(new SignInForm(SignInReason.First, string.Empty))));
        routes.PostOpen("/sign-in", guest => gate.SignInAsync(
            guest, new SignInForm(SignInReason.First, guest.Field("user")), visit => Task.FromResult(GoOn(visit))));
        routes.GetOpen("/signed-in", guest => Task.FromResult(Arrive(guest)));
        routes.PostOpen("/sign-out", async guest =>
        {
            await sessions.EndAsync(guest);
            return new SeeOther("/sign-in");
        });
        routes.GetOpen("/recover", guest => Task.FromResult(guest.Show<RecoveryPage>(new RecoveryForm(string.Empty, null))));
        routes.PostOpen("/recover", RecoverAsync);
    }

    /// <summary>The redirect after a sign-in. It reports a browser that could not be remembered.</summary>
    public static IResult GoOn(Visit visit) => visit.Field(Sessions.RememberField).Length > 0 && visit.Info.SignIn is { IsRememberingOff: true }
        ? visit.Tell("/", new Notice(visit.Words["sign-in.not-remembered"], visit.Words["sign-in.not-remembered.text"], null) { Kind = "wrong" })
        : new SeeOther($"/signed-in{visit.Http.Request.QueryString}");

    // One step on the way, which finds out whether the browser kept the cookie: otherwise the form would come again without a word.
    private IResult Arrive(Guest guest) => sessions.Read(guest) is null
        ? guest.Trouble(StatusCodes.Status403Forbidden, "sign-in.no-cookies")
        : new SeeOther(SeeOther.Local(guest.Query("next"), "/"));

    private async Task<IResult> RecoverAsync(Guest guest)
    {
        var (user, address) = (guest.Field("user").Trim().ToLowerInvariant(), guest.Http.Connection.RemoteIpAddress);
        if (!SubscriberId.TryParse(user, out var id))
            return Refuse("recover.wrong", StatusCodes.Status403Forbidden);
        if (!throttle.TryEnter(address, user))
            return Refuse("sign-in.paused", StatusCodes.Status429TooManyRequests);
        if ((await redemptions.RedeemAsync(guest, id, guest.Field("code"))).Credential is { } credential
            && await redemptions.ShowAsync(guest, id, credential) is { } page)
        {
            return page;
        }

        throttle.Add(address, user);
        return Refuse("recover.wrong", StatusCodes.Status403Forbidden);

        IResult Refuse(string key, int status) => guest.Show<RecoveryPage>(new RecoveryForm(guest.Field("user"), guest.Words[key]), status);
    }
}

/// <summary>What the form for a recovery code shows.</summary>
internal sealed record RecoveryForm(string User, string? Error);
