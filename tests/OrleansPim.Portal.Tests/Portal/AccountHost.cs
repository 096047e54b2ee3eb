using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using MimeKit;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Outbound.Branding;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Portal.Messages;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Portal;

/// <summary>A whole gateway behind a proxy, with a mail server, whose pages have a clock that a test can put forward.</summary>
public sealed class AccountHost : IAsyncLifetime
{
    private readonly LateClock _clock = new();
    private readonly Proxy _proxy = new();

    public GatewayHost Gateway { get; private set; } = null!;

    /// <summary>Whether invitations are delivered, also by mail.</summary>
    internal bool Schedules { get; init; }

    /// <inheritdoc cref="HostScheduling.Wait"/>
    internal TimeSpan SchedulingWait { get; init; }

    /// <summary>Whether the settings name a reply mailbox. Nothing connects to it.</summary>
    internal bool HasMailbox { get; init; }

    /// <summary>Sets the operator's brand.</summary>
    internal Action<BrandOptions> Brand { get; init; } = _ => { };

    internal MailServer Mail { get; private set; } = null!;

    internal IServiceProvider Services => _proxy.Services;

    /// <summary>Runs before each grain call. It can delay the call, or fail it with a <see cref="PimException"/>.</summary>
    internal Func<IIncomingGrainCallContext, Task>? BeforeCall { get; set; }

    /// <summary>Replaces the result of each grain call.</summary>
    internal Func<object?, object?>? ChangeResult { get; set; }

    public async ValueTask InitializeAsync()
    {
        Mail = await MailServer.StartAsync();
        Gateway = new GatewayHost
        {
            Scheduling = Schedules ? new() { Mail = Mail, Wait = SchedulingWait, Configure = HasMailbox ? NameMailbox : null } : new() { IsEnabled = false },
            Configure = services => services
                .AddSingleton(new PageSupplies(new Vocabulary(typeof(PageSupplies).Assembly), new Envelope(new byte[32]), _clock))
                .AddSingleton(node => GatewayHost.NewDirectory(ActivatorUtilities.CreateInstance<SubscriberIndex>(node, (TimeProvider)_clock), _clock))
                .AddSingleton<IStartupFilter>(_proxy)
                .AddSingleton<IIncomingGrainCallFilter>(new CallFilter(this))
                .Configure<MailOptions>(Mail.Configure)
                .Configure(Brand)
                .Configure<GatewayOptions>(gateway => (gateway.MassDeletionPause, gateway.DenialWindow) = (TimeSpan.Zero, TimeSpan.FromHours(1))),
        };
        await Gateway.InitializeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Gateway.DisposeAsync();
        await Mail.DisposeAsync();
    }

    /// <summary>Lets time pass for the pages.</summary>
    public void Pass(TimeSpan time) => _clock.Ahead += time;

    public SubscriberClient Of(Phone phone) => Gateway.Client.Operator.Subscriber(phone.Subscriber);

    /// <summary>Waits for the next mail about a mass deletion or a rollback: other tests leave links and security notices unread.</summary>
    internal Task<MimeMessage> ReadNoticeAsync() => ReadMailAsync(mail => mail.TextBody!.Contains("http", StringComparison.Ordinal)
        && !mail.TextBody.Contains(LinkMail.ConfirmationPath, StringComparison.Ordinal)
        && !mail.TextBody.Contains(LinkMail.SignInPath, StringComparison.Ordinal));

    /// <summary>Waits for the next mail to an address.</summary>
    internal Task<MimeMessage> ReadMailToAsync(string to) => ReadMailAsync(one => one.To.Mailboxes.Single().Address == to);

    /// <summary>Waits for the next mail to an address, and returns the path of its link, which must start with the configured URL.</summary>
    internal async Task<string> ReadLinkAsync(string to)
    {
        var mail = await ReadMailToAsync(to);
        var link = new Uri(mail.TextBody!.Split('\n', StringSplitOptions.TrimEntries).Single(line => line.StartsWith("http", StringComparison.Ordinal)));
        Assert.Equal("https://pim.example.org", link.GetLeftPart(UriPartial.Authority));
        return link.PathAndQuery;
    }

    /// <summary>A further device that came by a link of the first.</summary>
    public async Task<Phone> AddAsync(Phone first, string name, LinkPurpose purpose = LinkPurpose.Phone)
    {
        var made = await Of(first).Access.MakeLinkAsync(new LinkRequest(purpose, new DeviceId("phone")) { Name = name }, CancellationToken.None);
        return first.With((await Of(first).Access.RedeemAsync(made.Link!.Secret, new RequestIdSource().Next(), CancellationToken.None)).Credential!.Password);
    }

    private static void NameMailbox(SchedulingOptions options) =>
        (options.ReplyAddress, options.ReplyServer, options.ReplyUser, options.ReplyPassword) =
            ("replies@example.org", "imap://127.0.0.1", "replies", "unused");

    private async Task<MimeMessage> ReadMailAsync(Func<MimeMessage, bool> isWanted)
    {
        var mail = await Mail.ReadAsync();
        return isWanted(mail) ? mail : await ReadMailAsync(isWanted);
    }

    private sealed class CallFilter(AccountHost host) : IIncomingGrainCallFilter
    {
        public async Task Invoke(IIncomingGrainCallContext context)
        {
            await (host.BeforeCall?.Invoke(context) ?? Task.CompletedTask);
            await context.Invoke();
            if (host.ChangeResult is { } change && change(context.Result) is var result && !Equals(result, context.Result))
                context.Result = result;
        }
    }

    internal sealed class LateClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Ahead.TotalSeconds * TimestampFrequency);
    }

    private sealed class Proxy : IStartupFilter
    {
        public IServiceProvider Services { get; private set; } = null!;

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => application =>
        {
            Services = application.ApplicationServices;
            var headers = ForwardedHeaders.XForwardedProto | ForwardedHeaders.XForwardedFor;
            next(application.UseForwardedHeaders(new ForwardedHeadersOptions { ForwardedHeaders = headers }));
        };
    }
}
