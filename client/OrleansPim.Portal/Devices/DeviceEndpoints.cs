using System.Globalization;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.SignIn;

namespace OrleansPim.Portal.Devices;

/// <summary>Lists the devices of an account, and adds, signs out and reinstates them.</summary>
/// <remarks>Signing out and reinstating use a new request id, not the form's: a form that is sent again after its Undo must take effect again.</remarks>
internal sealed class DeviceEndpoints(IOptions<MailOptions> mail, RequestIdSource requestIds) : IPortalArea
{
    private const string List = "/devices", SignOut = "/devices/sign-out", LetIn = "/devices/let-in";

    public void Map(PortalRoutes routes)
    {
        routes.Get(List, async visit => visit.Show<DevicesPage>(new DevicesView(
            await visit.Subscriber.Access.GetAsync(visit.Cancellation), visit.SiteUrl(mail.Value), await PhotoBackupView.ReadWithUploadsAsync(visit))));
        routes.Get("/devices/add", visit => Task.FromResult(
            visit.Show<NameDevicePage>(new DeviceNameForm(visit.Words["add.usual-name"], null) { Scope = ScopeOf(visit.Query("scope")) })));
        routes.Post("/devices/add", Need.Password, AddAsync);
        routes.Get("/devices/add/{token}", ShowCodeAsync);
        routes.PostRevocation(SignOut, SignOutAsync);
        routes.Post(LetIn, Need.Password, LetInAsync);
        routes.PostRevocation("/devices/forget", ForgetBrowserAsync);
        routes.Post("/devices/checked", Need.Owner, DismissRollbackAsync);
        routes.Post("/devices/resume", Need.Owner, ResumeListingsAsync);
    }

    /// <summary>Creates a link. A scope that an older version would ignore is refused with <see cref="RefusalReason.UpgradePending"/>.</summary>
    public static async Task<LinkResult> MakeLinkAsync(Visit visit, LinkRequest request)
    {
        try
        {
            return await visit.Subscriber.Access.MakeLinkAsync(request, visit.Cancellation);
        }
        catch (InvalidException refusal) when (refusal.Reason == InvalidReason.UpgradeNotFinalized)
        {
            return new LinkResult(null, RefusalReason.UpgradePending);
        }
    }

    private static DeviceScope ScopeOf(string text) => text switch
    {
        "" or nameof(DeviceScope.Everything) => DeviceScope.Everything,
        nameof(DeviceScope.AddPhotos) => DeviceScope.AddPhotos,
        nameof(DeviceScope.EditPhotos) => DeviceScope.EditPhotos,
        _ => throw new BadHttpRequestException("The form specifies an unknown scope."),
    };

    private static async Task<IResult> DismissRollbackAsync(Visit visit)
    {
        if (!Guid.TryParse(visit.Field("epoch"), out var epoch))
            throw new BadHttpRequestException("The form does not specify a rollback.");
        return await visit.Subscriber.Access.DismissRollbackAsync(epoch, visit.Device, visit.Cancellation)
            ? visit.Done(List, visit.Info.AwaitsData ? visit.Words["loss.confirmed"] : visit.Words["rollback.dismissed"], undo: null)
            : Refuse(visit, RefusalReason.NotAllowed);
    }

    private static async Task<IResult> ResumeListingsAsync(Visit visit)
    {
        var isTime = long.TryParse(visit.Field("since"), NumberStyles.None, CultureInfo.InvariantCulture, out var since);
        if (!isTime || since > DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
            throw new BadHttpRequestException("The form does not specify a pause.");
        return await visit.Subscriber.Access.ResumeListingsAsync(DateTimeOffset.FromUnixTimeMilliseconds(since), visit.Device, visit.Cancellation)
            ? visit.Done(List, visit.Words["loss.confirmed"], undo: null)
            : visit.Tell(List, new Notice(visit.Words["pause.title"], visit.Words["pause.again"], Undo: null) { Kind = "wrong" });
    }

    // There is no Undo: the browser can sign in again.
    private static async Task<IResult> ForgetBrowserAsync(Visit visit)
    {
        if (!Guid.TryParse(visit.Field("browser"), out var browser))
            throw new BadHttpRequestException("The form does not specify a browser.");
        await visit.Subscriber.Access.ForgetBrowserAsync(new RequestId(browser), visit.Device, visit.Cancellation);
        return visit.Done(List, visit.Words["devices.browser.forgotten"], undo: null, visit.Words["devices.browser.forgotten.text"]);
    }

    private static async Task<IResult> AddAsync(Visit visit)
    {
        var name = visit.Field("name").Trim();
        var replaces = visit.Form.ContainsKey("device") ? DeviceOf(visit) : (DeviceId?)null;
        var scope = ScopeOf(visit.Field("scope"));
        if (replaces is null && DeviceNameForm.Refuse(visit, name) is { } form)
            return visit.Show<NameDevicePage>(form with { Scope = scope }, StatusCodes.Status422UnprocessableEntity);
        var result = await MakeLinkAsync(visit, new LinkRequest(LinkPurpose.Phone, visit.Device) { Name = name, Replaces = replaces, Scope = scope });
        return result.Link is { } link ? new SeeOther($"/devices/add/{link.Token}") : Refuse(visit, result.Refusal);
    }

    private async Task<IResult> ShowCodeAsync(Visit visit)
    {
        var token = visit.Route("token");
        if (!OneTimeLink.TryParse(token, out var subscriber, out var secret) || subscriber != visit.Subscriber.Id)
            return visit.NotFound();
        if (await visit.Subscriber.Access.FindLinkAsync(secret, visit.Cancellation) is { } link)
        {
            var address = new Uri(visit.SiteUrl(mail.Value), new OneTimeLink(subscriber, secret, link.Until).Path);
            return visit.Show<CodePage>(new PhoneCode(link, address));
        }

        var devices = (await visit.Subscriber.Access.GetAsync(visit.Cancellation)).Devices;
        var added = devices.Where(device => device.AddedBy == visit.Device).MaxBy(device => device.CreatedAt);
        return added is not null && visit.Words.Now - added.CreatedAt < LinkRequest.DefaultLifetime
            ? visit.Done(List, visit.Words["add.used"], undo: null, visit.Words["add.used.text", added.NameIn(visit.Words)])
            : visit.Done(List, visit.Words["add.over"], undo: null, visit.Words["add.over.text"]);
    }

    private async Task<IResult> SignOutAsync(Visit visit)
    {
        var device = DeviceOf(visit);
        if (device == DeviceId.Provider)
            return await SignOutBrowsersAsync(visit);

        // The session's own device cannot be signed out: that would end this session, and the offer to undo it.
        var refusal = device == visit.Device
            ? RefusalReason.NotAllowed
            : await visit.Subscriber.Access.SignOutAsync(requestIds.Next(), device, visit.Device, visit.Cancellation);

        // ItemMissing is no failure: another tab may have signed the device out already.
        if (refusal is not (null or RefusalReason.ItemMissing))
            return Refuse(visit, refusal);
        var access = await visit.Subscriber.Access.GetAsync(visit.Cancellation);
        if (access.Find(device) is not { } found)
            return Refuse(visit, refusal);
        var revoked = access.SignedOut.FirstOrDefault(former => former.Device.Id == device)?.RevokedIn(visit.Words);
        var text = $"{revoked} {visit.Words["devices.signed-out.text"]}".TrimStart();
        return visit.Done(List, visit.Words["devices.signed-out", found.NameIn(visit.Words)], UndoBy(LetIn, device), text);
    }

    // There is no Undo: each browser can sign in again.
    private async Task<IResult> SignOutBrowsersAsync(Visit visit)
    {
        var refusal = await visit.Subscriber.Access.SignOutAsync(requestIds.Next(), DeviceId.Provider, visit.Device, visit.Cancellation);
        return refusal is not (null or RefusalReason.ItemMissing) ? Refuse(visit, refusal)
            : visit.Device == DeviceId.Provider ? new SeeOther(SignInEndpoints.SignedOut)
            : visit.Done(List, visit.Words["provider.everywhere.done"], undo: null);
    }

    private async Task<IResult> LetInAsync(Visit visit)
    {
        var device = DeviceOf(visit);
        var refusal = await visit.Subscriber.Access.LetInAsync(requestIds.Next(), device, visit.Device, visit.Cancellation);
        if (refusal == RefusalReason.NotAllowed && SignInGate.Demand(visit, Need.Owner) is { } prompt)
            return prompt;
        return refusal is null or RefusalReason.PreconditionFailed && await FindNameAsync(visit, device) is { } name
            ? visit.Done(List, visit.Words["devices.let-in.done", name], UndoBy(SignOut, device))
            : Refuse(visit, refusal);
    }

    private static async Task<string?> FindNameAsync(Visit visit, DeviceId device) =>
        (await visit.Subscriber.Access.GetAsync(visit.Cancellation)).Find(device)?.NameIn(visit.Words);

    private static Undo UndoBy(string action, DeviceId device) => new(action, new Dictionary<string, string> { ["device"] = device.Value });

    private static DeviceId DeviceOf(Visit visit) =>
        DeviceId.IsValid(visit.Field("device")) ? new DeviceId(visit.Field("device")) : throw new BadHttpRequestException(
            "The form does not specify a device.");

    /// <summary>Says on the page of devices why nothing was done.</summary>
    public static IResult Refuse(Visit visit, RefusalReason? reason)
    {
        var text = reason switch
        {
            RefusalReason.LimitReached => visit.Words["devices.full"],
            RefusalReason.NotAllowed => visit.Words["devices.not-allowed"],
            RefusalReason.UpgradePending => visit.Words["devices.upgrade-pending"],
            _ => visit.Words["devices.gone"],
        };
        return visit.Tell(List, new Notice(visit.Words["trouble.refused"], text, null) { Kind = "wrong" });
    }
}

/// <summary>What the form for a new device shows.</summary>
internal sealed record DeviceNameForm(string Name, string? Error)
{
    /// <summary>The data that the device is to reach.</summary>
    public DeviceScope Scope { get; init; }

    /// <summary>The form with its error; <see langword="null"/> if the name is valid.</summary>
    public static DeviceNameForm? Refuse(Visit visit, string name) =>
        name.Length > 0 && LinkRequest.IsName(name) ? null : new DeviceNameForm(name, visit.Words["add.bad-name", LinkRequest.MaximumNameLength]);
}

/// <summary>A one-time link and its URL, shown as a QR code.</summary>
internal sealed record PhoneCode(LinkInfo Link, Uri Address);

/// <summary>What the page of devices shows.</summary>
/// <param name="Access">The devices and the failed sign-ins.</param>
/// <param name="Site">The gateway's URL as a phone reaches it.</param>
/// <param name="Backups">The storage and the photo backups.</param>
internal sealed record DevicesView(AccessInfo Access, Uri Site, PhotoBackupView Backups);
