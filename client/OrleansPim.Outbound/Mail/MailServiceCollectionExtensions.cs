using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;

namespace OrleansPim.Gateway.Mail;

/// <summary>Registers what sends mail.</summary>
public static class MailServiceCollectionExtensions
{
    /// <summary>Adds a <see cref="MailSender"/>; its <see cref="MailOptions"/> are checked at start.</summary>
    public static IServiceCollection AddPimMail(this IServiceCollection services)
    {
        services.AddOptions<MailOptions>().ValidateOnStart();
        services.TryAddSingleton<IValidateOptions<MailOptions>, MailOptionsValidator>();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<MailSender>();
        return services;
    }
}
