using System.Security.Cryptography;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Outbound.Mail;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;
using OrleansPim.Portal.Messages;

namespace OrleansPim.Portal.Invitations;

/// <summary>Adds, confirms and removes a subscriber's other e-mail addresses, current or former. Confirming needs the mailed link and a session.</summary>
internal sealed partial class AddressEndpoints(LinkMail mail, ILogger<AddressEndpoints> logger) : IPortalArea
{
    public const string Address = "/settings/addresses", Removal = $"{Address}/remove", ConfirmationPath = $"{Address}/confirm/";

    private const string Back = "/settings";
    private const int CodeLength = 32;

    public void Map(PortalRoutes routes)
    {
        routes.Post(Address, AddAsync);
        routes.Post(Removal, RemoveAsync);
        routes.Get(ConfirmationPath + "{code}", visit => Task.FromResult(visit.Show<ConfirmAddressPage>(visit)));
        routes.Post(ConfirmationPath + "{code}", ConfirmAsync);
    }

    private static Task<RefusalReason?> ChangeAsync(Visit visit, SchedulingChange change) =>
        visit.SchedulingOf().ChangeAsync(ItemWriter.RequestIdOf(visit), visit.Author, change, visit.Cancellation);

    private static IResult Refuse(Visit visit, string title, string text) => visit.Tell(Back, new Notice(visit.Words[title], text, null) { Kind = "wrong" });

    private static async Task<IResult> RemoveAsync(Visit visit) =>
        CalendarAddress.OfMailbox(visit.Field("address")) is { } address && await ChangeAsync(visit, new RemoveAddress(address)) is null
            ? visit.Done(Back, visit.Words["addresses.removed", address], undo: null)
            : visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");

    private static async Task<IResult> ConfirmAsync(Visit visit) => await ChangeAsync(visit, new ConfirmAddress(visit.Route("code"))) is null
        ? visit.Done(Back, visit.Words["addresses.done"], undo: null)
        : Refuse(visit, "addresses.not-confirmed", visit.Words["addresses.not-confirmed.text"]);

    private async Task<IResult> AddAsync(Visit visit)
    {
        var (words, typed) = (visit.Words, visit.Field("address").Trim());
        if (CalendarAddress.OfMailbox(typed) is not { } address || address == visit.Scheduling?.Address)
            return Refuse(visit, "addresses.not-added", words["addresses.invalid"]);
        var code = visit.Field("current").Length > 0 && mail.IsConfigured ? RandomNumberGenerator.GetHexString(CodeLength, lowercase: true) : null;

        // A form that is sent again has a new code, and so needs a new request id.
        RefusalReason? refusal;
        try
        {
            refusal = await visit.SchedulingOf().ChangeAsync(visit.Author, new AddAddress(address, code), visit.Cancellation);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.Argument)
        {
            return Refuse(visit, "addresses.not-added", words["addresses.partner"]);
        }

        if (refusal is not null)
        {
            return refusal == RefusalReason.LimitReached
                ? Refuse(visit, "addresses.not-added", words["addresses.full", SchedulingLimits.OtherAddresses])
                : visit.Trouble(StatusCodes.Status409Conflict, "trouble.refused");
        }

        try
        {
            if (code is not null)
                await mail.SendAddressLinkAsync(visit.Subscriber.Id, typed, ConfirmationPath + code, words, visit.Cancellation);
            return visit.Done(Back, words["addresses.added", address], undo: null, code is null ? null : words["addresses.sent"]);
        }
        catch (MailException exception)
        {
            LogNotSent(exception.Message);
            return Refuse(visit, "confirm.not-sent", words["confirm.not-sent.text", address]);
        }
    }

    [LoggerMessage(10700, LogLevel.Warning, "The mail that confirms a further e-mail address was not sent: {Reason}")]
    private partial void LogNotSent(string reason);
}
