using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Membership;
using OrleansPim.Gateway;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Outbound.Branding;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Network;
using OrleansPim.Outbound.Push;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Outbound.Webhooks;

namespace OrleansPim.Silo.Settings;

/// <summary>Registers the node's options with their checks.</summary>
internal static class NodeOptionsServiceCollectionExtensions
{
    /// <summary>The section of <see cref="PimMembershipOptions"/>.</summary>
    public const string MembershipSection = "Pim:Membership";

    public static IServiceCollection AddNodeOptions(this IServiceCollection services, IConfiguration configuration)
    {
        services.AddChecked<NodeOptions, NodeOptionsValidator>(configuration, NodeOptions.Section);
        services.AddSingleton<IValidateOptions<NodeOptions>, RegionOptionsValidator>();
        services.AddChecked<ReplicationOptions, ReplicationOptionsValidator>(configuration, ReplicationOptions.Section);
        services.AddChecked<SiloEndpointOptions, SiloEndpointOptionsValidator>(configuration, SiloEndpointOptions.Section);
        services.AddChecked<ClusterNameOptions, ClusterNameOptionsValidator>(configuration, ClusterNameOptions.Section);
        services.AddChecked<PimMembershipOptions, PimMembershipOptionsValidator>(configuration, MembershipSection);
        services.AddChecked<GatewayEndpointOptions, GatewayEndpointOptionsValidator>(configuration, GatewayEndpointOptions.Section);
        services.AddBound<GatewayOptions>(configuration, GatewayEndpointOptions.Section);
        services.AddBound<SubscriberOpenIdOptions>(configuration, SubscriberOpenIdOptions.Section);
        services.AddPimMail().AddBound<MailOptions>(configuration, MailOptions.Section);
        services.AddBound<OutboundOptions>(configuration, OutboundOptions.Section);
        services.AddBound<PushOptions>(configuration, PushOptions.Section);
        services.AddChecked<WebhookOptions, WebhookOptionsValidator>(configuration, WebhookOptions.Section);
        services.AddBound<BrandOptions>(configuration, BrandOptions.Section);
        services.AddBound<SchedulingOptions>(configuration, SchedulingOptions.Section);
        services.AddChecked<AdministrationOptions, AdministrationOptionsValidator>(configuration, AdministrationOptions.Section);
        services.AddChecked<OpenIdOptions, OpenIdOptionsValidator>(configuration, OpenIdOptions.Section);
        services.AddChecked<TracesOptions, TracesOptionsValidator>(configuration, TracesOptions.Section);
        services.AddChecked<DemoOptions, DemoOptionsValidator>(configuration, DemoOptions.Section);
        services.AddChecked<FaultOptions, FaultOptionsValidator>(configuration, FaultOptions.Section);
        services.AddChecked<VaultOptions, VaultOptionsValidator>(configuration, VaultOptions.Section);
        services.AddSingleton<IValidateOptions<VaultOptions>, VaultPlaceValidator>();
        services.AddBound<PersonOptions>(configuration, PersonOptions.Section);
        return services;
    }

    private static void AddChecked<TOptions, TValidator>(this IServiceCollection services, IConfiguration configuration, string section)
        where TOptions : class
        where TValidator : class, IValidateOptions<TOptions>
    {
        services.AddBound<TOptions>(configuration, section).ValidateOnStart();
        services.AddSingleton<IValidateOptions<TOptions>, TValidator>();
    }

    private static OptionsBuilder<TOptions> AddBound<TOptions>(this IServiceCollection services, IConfiguration configuration, string section)
        where TOptions : class
    {
        services.AddSingleton(new SettingSection(section, typeof(TOptions)));
        return services.AddOptions<TOptions>().Bind(configuration.GetSection(section));
    }
}
