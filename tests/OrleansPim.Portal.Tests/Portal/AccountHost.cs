using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Identity;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Mail;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Portal;

/// <summary>A whole gateway behind a proxy, with a mail server, whose pages have a clock that a test can put forward.</summary>
public sealed class AccountHost : IAsyncLifetime
{
    private readonly LateClock _clock = new();

    public GatewayHost Gateway { get; private set; } = null!;

    internal MailServer Mail { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        Mail = await MailServer.StartAsync();
        Gateway = new GatewayHost
        {
            Configure = services => services
                .AddSingleton(new PageSupplies(new Vocabulary(typeof(PageSupplies).Assembly), new Envelope(new byte[32]), _clock))
                .AddSingleton<IStartupFilter, Proxy>()
                .Configure<MailOptions>(Mail.Configure)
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

    public SubscriberClient Of(Phone phone) => Gateway.Client.Subscriber(phone.Subscriber);

    /// <summary>A further device that came by a link of the first.</summary>
    public async Task<Phone> AddAsync(Phone first, string name, LinkPurpose purpose = LinkPurpose.Phone)
    {
        var made = await Of(first).Access.MakeLinkAsync(new LinkRequest(purpose, new DeviceId("phone")) { Name = name }, CancellationToken.None);
        return first.With((await Of(first).Access.RedeemAsync(made.Link!.Secret, new RequestIdSource().Next(), CancellationToken.None)).Credential!.Password);
    }

    private sealed class LateClock : TimeProvider
    {
        public TimeSpan Ahead { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Ahead;
    }

    private sealed class Proxy : IStartupFilter
    {
        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) =>
            application => next(application.UseForwardedHeaders(new ForwardedHeadersOptions { ForwardedHeaders = ForwardedHeaders.XForwardedProto }));
    }
}
