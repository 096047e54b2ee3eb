using System.Globalization;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.Desk.Frame;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.Desk.Orders;

/// <summary>Desk actions on account access: revoking and reinstating devices, and creating one-time links that yield a password.</summary>
internal static class AccessOrders
{
    /// <summary>The lifetime of a link for a new phone. It is short because the customer is on the call.</summary>
    public static readonly TimeSpan PhoneLifetime = TimeSpan.FromHours(1);

    /// <summary>How long a link for a forgotten password works.</summary>
    public static readonly TimeSpan AccountLifetime = TimeSpan.FromDays(1);

    private static readonly ActionKind Ownership =
        AccountActions.Access("show a link that gives the ownership of the account", AccountOrderKinds.SendLink) with { Approval = ApprovalRule.SecondPerson };

    public static void MapAccessOrders(this IEndpointRouteBuilder desk)
    {
        desk.MapOrder("/{id}/devices/{device}/sign-out", visit => AccountActions.RevokeDevice(visit.Route("device")), PrepareSignOut);
        desk.MapOrder("/{id}/devices/{device}/return", visit => AccountActions.ReturnDevice(visit.Route("device")), PrepareReturn);
        desk.MapOrder("/{id}/links/withdraw", _ => AccountActions.Access("end all open links", AccountOrderKinds.WithdrawLink), PrepareWithdrawal);
        desk.MapOrder("/{id}/links/{until}/withdraw", _ => AccountActions.Access("end one open link", AccountOrderKinds.WithdrawLink), PrepareLinkWithdrawal);
        desk.MapOrder("/{id}/links/ownership", _ => Ownership, PrepareOwnership);
        MapLink(LinkPurpose.Phone, "a further phone");
        MapLink(LinkPurpose.Account, "a forgotten password");

        // A link is equivalent to a password, so the same limits apply.
        void MapLink(LinkPurpose purpose, string what)
        {
            var path = $"/{{id}}/links/{Counts.NameOf(purpose)}";
            desk.MapOrder($"{path}/show", _ => AccountActions.Access($"show a link for {what}", AccountOrderKinds.SendLink), press =>
                PrepareLink(press, purpose, to: null));
            desk.MapOrder($"{path}/mail", _ => AccountActions.Access($"mail a link for {what}", AccountOrderKinds.SendLink), press =>
                FindAddress(press.Visit, press.Customer) is { } to ? PrepareLink(press, purpose, to) : press.Refuse(Trouble.Conflict("no-mail")));
        }
    }

    /// <summary>Where a link can be mailed; <see langword="null"/> if the customer has no address, or the service sends no mail.</summary>
    /// <remarks>An unconfirmed address of an account without an owner may be that of the thief against whom it was secured.</remarks>
    public static string? FindAddress(DeskVisit visit, Customer customer)
    {
        var isSuspect = customer.Info.SignIn is { IsEmailUnverified: true } && !customer.Access.Devices.Any(device => device.OwnsAccount);
        return visit.Get<MailQueue>().IsConfigured && FindPages(visit) is not null && !isSuspect ? customer.Profile.Email : null;
    }

    private static Uri? FindPages(DeskVisit visit) => visit.Get<Microsoft.Extensions.Options.IOptions<MailOptions>>().Value.PagesUrl;

    private static bool IsNamed(Press press, DeviceInfo device) => device.Id.Value == press.Visit.Route("device");

    private static Plan PrepareSignOut(Press press)
    {
        var (visit, customer) = (press.Visit, press.Customer);
        if (customer.Access.Devices.FirstOrDefault(one => IsNamed(press, one)) is not { } device)
            return press.Refuse(Trouble.Conflict("not-in"));
        return new Plan(async () =>
        {
            // Uses a new request id: if the form is resubmitted after the device was reinstated, it must revoke the device again.
            if (await visit.Subscriber.RevokeDeviceAsync(device.Id, visit.Stop) && device.LastUsedAt is { } at)
                await visit.Get<LastUseNote>().AddAsync(visit.Http, customer.Info.Id, device.Id, at);
            var done = new Done(press.Words["desk.device.out", customer.NameOf(device.Id, press.Words)], press.Words["desk.device.out.text"]);
            return press.Tell(done with { Undo = $"{customer.Path}/devices/{device.Id}/return" });
        });
    }

    private static Plan PrepareReturn(Press press)
    {
        var (visit, customer) = (press.Visit, press.Customer);
        if (customer.Access.Devices.Any(one => IsNamed(press, one)) || customer.Access.SignedOut.FirstOrDefault(one => IsNamed(press, one.Device))?.Device is not { } device)
            return press.Refuse(Trouble.Conflict("not-out"));
        return new Plan(async () => await visit.Subscriber.ReturnDeviceAsync(device.Id, visit.Stop) is { } refusal
            ? Refuse(visit, refusal)
            : press.Tell(new Done(press.Words["desk.device.in", customer.NameOf(device.Id, press.Words)])
            {
                Undo = $"{customer.Path}/devices/{device.Id}/sign-out",
            }));
    }

    private static Plan PrepareWithdrawal(Press press) => press.Customer.Access.Links.Count == 0 ? press.Refuse(Trouble.Conflict("no-link")) : new Plan(async () =>
    {
        await press.Visit.Subscriber.Access.WithdrawAsync(withRecoveryCodes: false, press.Visit.Stop);
        return press.Tell(new Done(press.Words["desk.link.ended"], press.Words["desk.link.ended.text"]));
    });

    private static Plan PrepareLinkWithdrawal(Press press)
    {
        var (visit, customer) = (press.Visit, press.Customer);
        var link = customer.Access.Links.FirstOrDefault(one => one.By == DeviceId.Administration && NameOf(one.Until) == visit.Route("until"));
        if (link is null)
            return press.Refuse(Trouble.Conflict("no-link"));
        return new Plan(async () =>
        {
            await visit.Get<StaffLinks>().WithdrawAsync(customer.Info.Id, link.Until, visit.Stop);
            return press.Tell(new Done(press.Words["desk.link.revoked"], press.Words["desk.link.ended.text"]));
        });
    }

    // A link is named by its expiry, because the desk must not see the secret of a mailed one.
    private static string NameOf(DateTimeOffset until) => until.ToUnixTimeMilliseconds().ToString(CultureInfo.InvariantCulture);

    // An account without an owner is like a new one, whose setup link an operator sees too.
    private static Plan PrepareOwnership(Press press) => press.Customer.HasOwner
        ? press.Refuse(Trouble.Conflict("has-owner"))
        : PrepareLink(press, LinkPurpose.Account, to: null, isApproved: true);

    private static Plan PrepareLink(Press press, LinkPurpose purpose, string? to, bool isApproved = false) => new(async () =>
    {
        var (visit, words) = (press.Visit, press.Words);

        // The grain checks the address again.
        var request = new LinkRequest(purpose, DeviceId.Administration)
        {
            Lifetime = purpose == LinkPurpose.Account ? AccountLifetime : PhoneLifetime,
            IsSeenByStaff = !isApproved && (to is null || press.Customer.Info is { IsEmailByStaff: true } or { SignIn.IsEmailUnverified: true }),
            Email = to,
        };
        if (request.IsSeenByStaff || isApproved)
            request = request with { SeenBy = Caller.Of(visit.Http).Name };
        var result = await visit.Subscriber.Access.MakeLinkAsync(request, visit.Stop);
        if (result.Link is not { } link)
            return result.Refusal == RefusalReason.PreconditionFailed ? visit.Show(Trouble.Conflict("no-mail")) : Refuse(visit, result.Refusal);
        var address = FindPages(visit) is { } pages ? new Uri(pages, link.Path).AbsoluteUri : null;
        var text = words[request.IsSeenByStaff ? "desk.link.until.staff" : "desk.link.until", words.Moment(link.Until)];
        var done = new Done(words[address is null ? "desk.link.path" : "desk.link.shown"], text) { Link = address ?? link.Path };
        try
        {
            if (to is not null)
                done = new Done(words[await MailAsync(press, to, purpose, address!, link.Until) ? "desk.link.mailed" : "desk.link.queued", to], text);
        }
        catch (MailException exception)
        {
            await visit.Get<StaffLinks>().WithdrawAsync(link.Subscriber, link.Until, visit.Stop);
            return visit.Show(new Trouble("not-mailed", StatusCodes.Status502BadGateway) { MayPass = true, Detail = exception.Message });
        }

        return press.Tell(done with { Undo = $"{press.Customer.Path}/links/{NameOf(link.Until)}/withdraw" });
    });

    // Returns false if the mail was queued for retries.
    private static Task<bool> MailAsync(Press press, string to, LinkPurpose purpose, string address, DateTimeOffset until)
    {
        var language = Language.Find(press.Customer.Profile.Language) ?? press.Words.Language;
        var words = press.Visit.Get<Vocabulary>().For(language, press.Words.Zone, press.Words.Now);
        var end = $"{words.Date(words.Local(until).Date)}, {words.Time(until)} ({Customer.PlaceOf(words.Zone)})";
        var subject = words[$"desk.mail.{Counts.NameOf(purpose)}"];
        return press.Visit.Get<MailQueue>().SendAsync(to, subject, words["desk.mail.text", address, end], press.Visit.Stop);
    }

    private static PageResult Refuse(DeskVisit visit, RefusalReason? reason) =>
        visit.Show(Trouble.Conflict(reason switch { RefusalReason.LimitReached => "full", RefusalReason.NotAllowed => "deleted", _ => "not-out" }));
}
