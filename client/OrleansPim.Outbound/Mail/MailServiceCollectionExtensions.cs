using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Mail;
using OrleansPim.Outbound.Branding;

namespace OrleansPim.Outbound.Mail;

/// <summary>Provides extension methods that register the mail sender.</summary>
public static class MailServiceCollectionExtensions
{
    /// <summary>Adds a <see cref="MailSender"/> and a <see cref="MailQueue"/>. The <see cref="MailOptions"/> are validated at startup.</summary>
    public static IServiceCollection AddPimMail(this IServiceCollection services)
    {
        services.AddOptions<MailOptions>().ValidateOnStart();
        services.TryAddSingleton<IValidateOptions<MailOptions>, MailOptionsValidator>();
        services.TryAddSingleton(TimeProvider.System);
        services.AddOptions<BrandOptions>().ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<BrandOptions>, BrandOptionsValidator>());
        services.TryAddSingleton(provider => new MailSender(provider.GetRequiredService<IOptions<MailOptions>>(), provider.GetRequiredService<TimeProvider>())
        {
            Brand = provider.GetRequiredService<IOptions<BrandOptions>>().Value,
            Relay = new SharedRelay(
                () => provider.GetService<IGrainFactory>()?.GetGrain<IMailRelayGrain>(0),
                provider.GetRequiredService<TimeProvider>(),
                provider.GetRequiredService<ILogger<SharedRelay>>()),
        });
        services.AddMetrics().AddLogging().TryAddSingleton<MailQueue>();
        services.TryAddSingleton<AccountMail>();
        return services.AddHostedService(provider => provider.GetRequiredService<MailQueue>());
    }
}
