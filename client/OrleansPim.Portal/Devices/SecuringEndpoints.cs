using NodaTime.Text;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;

namespace OrleansPim.Portal.Devices;

/// <summary>Secures the account after a theft, and then offers to undo what has changed since.</summary>
/// <remarks>
/// The action ends the session that asks for it. So an owner with a password gets a link, whose redemption secures the account and issues the next password.
/// That can be repeated without a session if its response is lost.
/// </remarks>
internal sealed class SecuringEndpoints(RequestIdSource requestIds) : IPortalArea
{
    /// <summary>The page that explains the action, and the page of the steps after it.</summary>
    public const string Secure = "/devices/secure", Secured = "/devices/secured";

    public void Map(PortalRoutes routes)
    {
        routes.Get(Secure, ExplainAsync);
        routes.Post(Secure, Need.Owner, SecureAsync);
        routes.Get(Secured, ShowStepsAsync);
    }

    /// <summary>Whether the owner continues with a new password. The provider's token may name the account by the address, whose confirmation ends.</summary>
    public static bool IssuesPassword(Visit visit) =>
        visit.Device != DeviceId.Provider || (visit.Info.SignIn is { IsEmailConfirmed: true } && ProviderOffer.AllowsPasswords(visit));

    private static async Task<IResult> ExplainAsync(Visit visit) => visit.Show<SecurePage>(await visit.Subscriber.Access.GetAsync(visit.Cancellation));

    private async Task<IResult> SecureAsync(Visit visit)
    {
        if (IssuesPassword(visit))
        {
            var request = new LinkRequest(LinkPurpose.Account, visit.Device) { SecuresAccount = true, KeepsEmail = visit.Query("email") == "keep" };
            var result = await DeviceEndpoints.MakeLinkAsync(visit, request);
            return result.Link is { } link ? new SeeOther(link.Path) : DeviceEndpoints.Refuse(visit, result.Refusal);
        }

        try
        {
            var refusal = await visit.Subscriber.Access.SecureAsync(requestIds.Next(), visit.Device, visit.Cancellation);
            return refusal is null ? new SeeOther($"/sign-in?next={Secured}") : DeviceEndpoints.Refuse(visit, refusal);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UpgradeNotFinalized)
        {
            return DeviceEndpoints.Refuse(visit, RefusalReason.UpgradePending);
        }
    }

    private static async Task<IResult> ShowStepsAsync(Visit visit)
    {
        var typed = visit.Query("day");
        if (typed.Length == 0)
            return visit.Show<SecuredPage>(new TheftDay(typed, Error: null));
        var day = LocalDatePattern.Iso.Parse(typed);
        if (!day.Success || day.Value.Year < DateTimeOffset.UnixEpoch.Year || day.Value > visit.Words.Today)
            return Refuse(visit.Words["secured.no-day"]);
        var start = visit.Words.Zone.AtStartOfDay(day.Value).ToDateTimeOffset();
        if (start < visit.Info.HistorySince)
            return Refuse(visit.Words["secured.too-old", visit.Words.Moment(visit.Info.HistorySince.Value)]);

        // The first entry created the account, and cannot be undone.
        var lastKept = Math.Max(await visit.Subscriber.FindSequenceAsync(start.AddTicks(-1), visit.Cancellation), 1);
        return lastKept < visit.Info.Sequence ? new SeeOther($"/history/before/{lastKept + 1}") : Refuse(visit.Words["secured.no-changes"]);

        IResult Refuse(string error) => visit.Show<SecuredPage>(new TheftDay(typed, error), StatusCodes.Status422UnprocessableEntity);
    }
}

/// <summary>The form that asks since when changes are to be undone.</summary>
internal sealed record TheftDay(string Day, string? Error);
