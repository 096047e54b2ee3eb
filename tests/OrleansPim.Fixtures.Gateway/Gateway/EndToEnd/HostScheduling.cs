using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Silo.Subscribers.Scheduling;
using OrleansPim.Tests.Gateway.Mail;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>Turns scheduling on in a <see cref="GatewayHost"/>, with the silo's outlet. Background tasks run only when a test asks.</summary>
internal sealed class HostScheduling
{
    /// <summary>The server that takes the mail to guests who are not subscribers; <see langword="null"/> if they get none.</summary>
    public MailServer? Mail { get; init; }

    /// <summary>How long deletions and imports are held. By default they are not, because the clock is real.</summary>
    public TimeSpan Wait { get; init; }

    /// <summary>Changes the settings, for example to name a reply mailbox.</summary>
    public Action<SchedulingOptions>? Configure { get; init; }

    /// <summary>A test may change it while the host runs.</summary>
    public bool IsEnabled { get; set; } = true;

    public void AddTo(IServiceCollection services)
    {
        services.AddSchedulingOutlet(_ => IsEnabled);
        if (Mail is not null)
            services.Configure<MailOptions>(Mail.Configure).Configure<MailOptions>(mail => mail.MailsPerMinute = 1_000_000);
        services.Configure<SchedulingOptions>(options =>
        {
            options.SendMail = Mail is not null;
            options.Wait = Wait;
            Configure?.Invoke(options);
        });
    }
}
