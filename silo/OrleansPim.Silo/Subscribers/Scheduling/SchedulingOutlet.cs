using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Outbound.Notices;
using OrleansPim.Outbound.Scheduling;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Connects the grains of a silo to the settings, the directory of addresses and the mail server.</summary>
internal sealed class SchedulingOutlet(
    Func<bool> isEnabled, IOptions<SchedulingOptions> options, IOptions<GatewayOptions> gateway, IGrainFactory grains, InvitationSender sender,
    NoticeSender notices)
    : ISchedulingOutlet
{
    private readonly SchedulingOptions _options = options.Value;

    public bool IsEnabled => isEnabled();

    public bool IsMailEnabled => _options.SendMail;

    public int DailyMails => _options.DailyMails;

    public TimeSpan Wait => _options.Wait;

    public long? SubscriberQuota => gateway.Value.SubscriberQuota;

    public bool SendsNotices => true;

    public bool HasMailServer => notices.HasMailServer;

    private IEmailDirectoryGrain Directory => grains.GetGrain<IEmailDirectoryGrain>(0);

    public Task<IReadOnlyList<SubscriberId>> FindCandidatesAsync(string address, CancellationToken cancellationToken) =>
        Directory.FindRecipientAsync(address, age: null, cancellationToken);

    public Task<IReadOnlyList<SubscriberId>> FindCandidatesAsync(string address, TimeSpan age, CancellationToken cancellationToken) =>
        Directory.FindRecipientAsync(address, age, cancellationToken);

    public string? GetForwardingAddress(ForwardingToken token) => _options.GetAddress(token.Value);

    public string? GetReplyAddress(GuestToken token) => _options.GetReplyAddress(token);

    public Task<MailOutcome> SendAsync(InvitationMail mail, CancellationToken cancellationToken) => sender.SendAsync(mail, cancellationToken);

    public Task<MailOutcome> SendNoticesAsync(NoticeMail mail, CancellationToken cancellationToken) => notices.SendAsync(mail, cancellationToken);
}
