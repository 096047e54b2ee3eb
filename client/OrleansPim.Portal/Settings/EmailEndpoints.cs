using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;
using OrleansPim.Portal.SignIn;

namespace OrleansPim.Portal.Settings;

/// <summary>Confirms the e-mail address. That needs the mailed link and an owner's password, because sign-in links to it give an owner's rights.</summary>
internal sealed partial class EmailEndpoints(PimClient client, LinkMail mail, ILogger<EmailEndpoints> logger) : IPortalArea
{
    /// <summary>The form that mails a confirmation link.</summary>
    public const string Address = "/settings/confirm";

    public void Map(PortalRoutes routes)
    {
        routes.Post(Address, Need.Owner, SendAgainAsync);
        routes.GetOpen(LinkMail.ConfirmationPath + "{token}", ShowAsync);
        routes.Post(LinkMail.ConfirmationPath + "{token}", Need.Owner, ConfirmAsync);
    }

    /// <summary>Mails a confirmation link, if the service can.</summary>
    /// <returns>Whether the mail is on its way, and a sentence that says so or why not; <see langword="null"/> if addresses cannot be confirmed.</returns>
    public async Task<(bool IsSent, string Text)?> SendAsync(Visit visit, string? to, Words words)
    {
        if (to is null || !mail.IsConfigured || visit.Info.SignIn is null)
            return null;
        try
        {
            return await mail.SendAsync(visit.Subscriber, LinkPurpose.ConfirmEmail, visit.Device, to, words, visit.Cancellation) switch
            {
                null => (true, words["confirm.sent.text", to, LinkMail.LifetimeMinutes]),
                RefusalReason.LimitReached => (false, words["confirm.too-often", LinkMail.LifetimeMinutes]),
                _ => (false, words["confirm.not-sent.text", to]),
            };
        }
        catch (MailException exception)
        {
            LogNotSent(exception.Message);
            return (false, words["confirm.not-sent.text", to]);
        }
    }

    private static async Task<IResult> ConfirmAsync(Visit visit)
    {
        if (!OneTimeLink.TryParse(visit.Route("token"), out var subscriber, out var secret))
            return Over(visit);
        visit.CheckAccount(subscriber.Value);
        if (!await visit.Subscriber.Access.ConfirmEmailAsync(secret, visit.Device, visit.Cancellation))
            return Over(visit);
        var invited = await visit.Subscriber.Shares.TryCollectAsync(info: null, visit.Cancellation);
        return visit.Done(invited is null ? "/settings" : "/shares", visit.Words["confirm.done"], undo: null, visit.Words["confirm.done.text"]);
    }

    private static IResult Over(Guest guest) => guest.Trouble(StatusCodes.Status410Gone, "confirm.over");

    private async Task<IResult> ShowAsync(Guest guest) =>
        await client.FindLinkAsync(guest) is { Link.Purpose: LinkPurpose.ConfirmEmail } open ? guest.Show<ConfirmEmailPage>(open) : Over(guest);

    private async Task<IResult> SendAgainAsync(Visit visit)
    {
        if (await SendAsync(visit, visit.Info.Profile?.Email, visit.Words) is not var (isSent, text))
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        var notice = new Notice(isSent ? visit.Words["mail-link.sent"] : visit.Words["confirm.not-sent"], text, null) { Kind = isSent ? "done" : "wrong" };
        return visit.Tell(SeeOther.Local(visit.Field("back"), "/settings"), notice);
    }

    [LoggerMessage(4044, LogLevel.Warning, "The mail that confirms an e-mail address was not sent: {Reason}")]
    private partial void LogNotSent(string reason);
}
