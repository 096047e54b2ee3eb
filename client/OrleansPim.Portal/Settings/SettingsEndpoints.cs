using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Items;
using OrleansPim.Portal.SignIn;

namespace OrleansPim.Portal.Settings;

/// <summary>The account's settings: the profile, the account password and recovery codes, the export of all data, and deletion.</summary>
internal sealed class SettingsEndpoints(
    BasicAuthenticator authenticator, Sessions sessions, ExportEndpoint export, EmailEndpoints email, AccountMail mail, IOptions<GatewayOptions> options)
    : IPortalArea
{
    private const string Address = "/settings";

    public void Map(PortalRoutes routes)
    {
        routes.Get(Address, visit => ShowAsync(visit, ProfileForm.Of(visit.Info.Profile), []));
        routes.Post(Address, SaveAsync);
        routes.Get("/settings/export", ExportAsync);
        routes.Post("/settings/password", Need.Owner, WithPasswords(MakePasswordAsync));
        routes.Post("/settings/codes", Need.Owner, WithPasswords(MakeCodesAsync));
        routes.Post("/settings/delete", Need.Owner, DeleteAsync);
        routes.GetOpen("/account", OpenBookmarkAsync);
    }

    private static Func<Visit, Task<IResult>> WithPasswords(Func<Visit, Task<IResult>> answer) =>
        visit => ProviderOffer.AllowsPasswords(visit) ? answer(visit) : throw new ProviderRequiredException();

    private async Task<IResult> ShowAsync(Visit visit, ProfileForm form, Dictionary<string, string> errors)
    {
        var access = visit.Info.Profile is null ? null : await visit.Subscriber.Access.GetAsync(visit.Cancellation);
        var inbox = visit.Scheduling is null ? null : await visit.SchedulingOf().GetInboxAsync(visit.Cancellation);
        var view = new SettingsView(form, errors, access, visit.Info.Plan?.Quota ?? options.Value.SubscriberQuota, inbox);
        return visit.Show<SettingsPage>(view, errors.Count == 0 ? StatusCodes.Status200OK : StatusCodes.Status422UnprocessableEntity);
    }

    private async Task<IResult> SaveAsync(Visit visit)
    {
        var before = visit.Info.Profile ?? throw new UnavailableException("The subscriber's silo runs an older version that does not support profiles.");
        var form = ProfileForm.Read(visit, before);
        var profile = form.Apply(before);
        if (form.FindErrors(before, visit.Words) is { Count: > 0 } errors)
            return await ShowAsync(visit, form, errors);

        // Changing the address needs the owner's password, because links that yield a new account password are mailed to it.
        if (profile.Email != before.Email && SignInGate.Demand(visit, Need.OwnerPassword) is { } prompt)
            return prompt;
        await visit.EditProfileAsync(ItemWriter.RequestIdOf(visit), before, profile);

        // A new address ends a browser that was remembered by a sign-in link. The password that was just entered is still valid.
        var after = profile.Email == before.Email ? visit : sessions.WithoutBrowser(visit);

        // The profile is unchanged if this form was saved and undone before: its request id is known, so it has no second effect.
        if (profile != before && await after.Subscriber.GetProfileAsync(CancellationToken.None) == before)
            return visit.Trouble(StatusCodes.Status409Conflict, "trouble.sent-before");
        var isForgotten = profile.Email != before.Email && sessions.DetachMailBrowser(visit);
        if (profile.Email != before.Email)
        {
            var (id, former) = (visit.Subscriber.Id, AccountMail.FindAddress(visit.Info));
            await mail.NotifyAsync(id, former, visit.Words["page.address-changed"], visit.Words["page.address-changed.text", id]);
        }

        var undo = new Undo(Address, ProfileForm.Of(before).ToFields().Concat(ProfileForm.Of(profile).ToFormerFields()).ToDictionary());
        var words = visit.Session.WordsOf(visit, profile);
        var mailed = profile.Email == before.Email ? null : await email.SendAsync(after, profile.Email, words);
        var (back, text) = (SeeOther.Local(visit.Field("back"), Address), mailed?.Text);
        text = isForgotten ? $"{text} {words["settings.browser-forgotten"]}".TrimStart() : text;

        // The welcome saves the browser's time zone by itself, and its first step then names the zone.
        return visit.Field("automatic").Length > 0 ? new SeeOther(back) : visit.Done(back, words["settings.saved"], profile == before ? null : undo, text);
    }

    private Task<IResult> ExportAsync(Visit visit)
    {
        PageResult.Protect(visit.Http.Response);
        return export.SendAsync(visit.Http, visit.Subscriber);
    }

    // Uses a one-time link, which gives a second click the same password. A direct request would fail then: the first ends the session's ownership.
    private static async Task<IResult> MakePasswordAsync(Visit visit) =>
        (await visit.Subscriber.Access.MakeLinkAsync(new LinkRequest(LinkPurpose.Account, visit.Device), visit.Cancellation)).Link is { } link
            ? OneTimeLinks.Open(visit, link, remembers: visit.Session.FindBrowser(visit.Info)?.Device == visit.Device)
            : visit.Trouble(StatusCodes.Status403Forbidden, "trouble.refused");

    private static async Task<IResult> MakeCodesAsync(Visit visit) =>
        await visit.Subscriber.Access.MakeRecoveryCodesAsync(visit.Device, visit.Request, visit.Cancellation) is { Count: > 0 } codes
            ? visit.Show<RecoveryCodesPage>(new RecoverySheet(codes))
            : visit.Trouble(StatusCodes.Status403Forbidden, "trouble.refused");

    private async Task<IResult> DeleteAsync(Visit visit)
    {
        if (!visit.Field("user-name").Trim().Equals(visit.Subscriber.Id.Value, StringComparison.OrdinalIgnoreCase))
            return await ShowAsync(
                visit, ProfileForm.Of(visit.Info.Profile), new() { ["user-name"] = visit.Words["settings.delete.wrong", visit.Subscriber.Id] });
        try
        {
            var newest = await visit.Subscriber.GetInfoAsync(ReadConsistency.Linearizable, visit.Cancellation);

            // Not cancellable: a second click aborts this request, and must not leave it half done.
            if (newest.Devices.Any(device => visit.Session.IsOf(device) && device.OwnsAccount))
                await visit.Subscriber.DeleteAccountAsync(CancellationToken.None);
        }
        catch (InvalidException refusal) when (refusal.Reason == InvalidReason.CredentialRevoked)
        {
            // The first click may have deleted the account. The next page shows that, or asks for a password.
        }

        return new SeeOther(Address);
    }

    // /account was the only page of earlier releases, and used Basic authentication. A browser that sends none gets the sign-in form, not a prompt.
    private async Task<IResult> OpenBookmarkAsync(Guest guest)
    {
        var header = guest.Http.Request.Headers.Authorization.ToString();
        if (header.Length == 0 && Guest.IsBrowser(guest.Http.Request))
            return new SeeOther("/");
        try
        {
            return await authenticator.AuthenticateAsync(guest.Http) is { } who && BasicCredentials.TryParse(header, out var credentials)
                && await sessions.BeginAsync(guest, who.Subscriber, credentials.Password, isTyped: false) is { } visit
                    ? await ShowAsync(visit, ProfileForm.Of(visit.Info.Profile), [])
                    : guest.Trouble(StatusCodes.Status401Unauthorized, "settings.basic");
        }
        catch (HttpRefusal exception) when (exception is { Status: StatusCodes.Status429TooManyRequests, Limit: null })
        {
            return guest.Trouble(exception.Status, "settings.basic");
        }
    }
}

/// <summary>What the settings show.</summary>
/// <param name="Form">The profile, or what was typed for it.</param>
/// <param name="Errors">By the names of the fields.</param>
/// <param name="Access">The account's credentials; <see langword="null"/> on a silo of an older release.</param>
/// <param name="Quota">How much may be stored, in bytes.</param>
/// <param name="Inbox">The blocked senders and the forwarding address; <see langword="null"/> while scheduling is off.</param>
internal sealed record SettingsView(
    ProfileForm Form, IReadOnlyDictionary<string, string> Errors, AccessInfo? Access, long Quota, SchedulingInbox? Inbox);

/// <summary>Recovery codes, shown once.</summary>
internal sealed record RecoverySheet(IReadOnlyList<string> Codes);
