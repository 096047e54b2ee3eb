using System.Reflection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Dav.Dispatch;
using OrleansPim.Gateway.Dav.NextcloudFiles;
using OrleansPim.Gateway.Dav.Push;
using OrleansPim.Gateway.Dav.Resources;
using OrleansPim.Gateway.Dav.Rfc3253Reports;
using OrleansPim.Gateway.Dav.Rfc3744Principals;
using OrleansPim.Gateway.Dav.Rfc4791CalDav;
using OrleansPim.Gateway.Dav.Rfc4918Locking;
using OrleansPim.Gateway.Dav.Rfc4918WebDav;
using OrleansPim.Gateway.Dav.Rfc5689ExtendedMkcol;
using OrleansPim.Gateway.Dav.Rfc6352CardDav;
using OrleansPim.Gateway.Dav.Rfc6578Sync;
using OrleansPim.Gateway.Dav.Rfc6638Scheduling;
using OrleansPim.Gateway.Dav.Rfc9110Http;
using OrleansPim.Gateway.Dav.Sharing;
using OrleansPim.Gateway.Feeds;
using OrleansPim.Gateway.ImportExport;
using OrleansPim.Gateway.JsonApi;
using OrleansPim.Gateway.Nextcloud;
using OrleansPim.Gateway.Photos;
using OrleansPim.Gateway.Requests;
using OrleansPim.Gateway.Requests.Checks;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;
using OrleansPim.Outbound.Mail;
using OrleansPim.Outbound.Push;

namespace OrleansPim.Gateway;

/// <summary>Provides extension methods that register the gateway.</summary>
public static class GatewayServiceCollectionExtensions
{
    /// <summary>Adds the gateway and the client library. The same container must also have an Orleans client or silo.</summary>
    /// <param name="services">The service collection.</param>
    /// <param name="configure">Configures the options, which are validated at startup.</param>
    /// <remarks>Map the endpoints with <see cref="GatewayEndpointRouteBuilderExtensions.MapPimGateway"/>.</remarks>
    public static IServiceCollection AddPimGateway(this IServiceCollection services, Action<GatewayOptions>? configure = null)
    {
        var options = services.AddOptions<GatewayOptions>().ValidateOnStart();
        if (configure is not null)
            options.Configure(configure);
        services.TryAddSingleton<IValidateOptions<GatewayOptions>, GatewayOptionsValidator>();

        // The gateway validates items itself, so the client library need not repeat that.
        services.AddOrleansPimClient(client => client.ChecksItems = false);
        services.AddOptions<PimClientOptions>()
            .Configure<IOptions<GatewayOptions>>((client, gateway) => client.SubscriberQuota ??= gateway.Value.SubscriberQuota);
        services.TryAddSingleton<GatewayLimits>();
        services.TryAddSingleton<DeviceTraffic>();
        services.TryAddSingleton(provider => new TrafficExchange(
            provider.GetRequiredService<DeviceTraffic>(), provider.GetRequiredService<IGrainFactory>(), provider.GetRequiredService<TimeProvider>()));
        services.TryAddSingleton<AuthenticationCache>();
        services.AddSingleton<IKnownCallers>(provider => provider.GetRequiredService<AuthenticationCache>());
        services.TryAddSingleton<DenialThrottle>();
        services.TryAddSingleton<OverloadThrottle>();
        services.TryAddSingleton<BasicAuthenticator>();
        AddSignIn(services);
        services.TryAddSingleton<RequestCredentials>();
        services.TryAddSingleton<SyncTokenCodec>();
        services.TryAddSingleton<UploadReader>();
        services.TryAddSingleton<ResumableUploads>();
        services.TryAddSingleton<ThumbnailStore>();
        services.TryAddSingleton<ThumbnailAnswer>();
        services.TryAddSingleton<ItemAnswer>();
        services.TryAddSingleton<LockTable>();
        services.TryAddSingleton<LockGuard>();
        services.TryAddSingleton<PropertyContextSource>();
        services.TryAddSingleton<CollectionDirectory>();
        services.TryAddSingleton<CrossTransfer>();
        services.AddSharing();
        services.TryAddSingleton<SchedulingSupport>();
        services.TryAddSingleton<FreeBusyPost>();
        services.AddMetrics();
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton(provider =>
            ActivatorUtilities.CreateInstance<RequestInstruments>(provider, provider.GetServices<IDavMethod>().Select(method => method.Verb)));
        services.TryAddSingleton<RecentDeletions>();
        services.TryAddSingleton<PendingMessages>();
        services.TryAddSingleton<FailureAnswer>();
        services.TryAddSingleton<ResponseChecks>();
        services.TryAddSingleton<ListingCompression>();
        services.TryAddSingleton<WellKnownEndpoint>();
        services.TryAddSingleton<DavEndpoint>();
        services.TryAddSingleton<ChunkedUploads>();
        services.TryAddSingleton<ServerEndpoints>();
        AddJsonApi(services);
        AddMethods(services);
        AddReports(services);
        services.AddPimMail();
        services.AddPimPush().TryAddSingleton<PushRegistrations>();
        services.AddFeeds();
        return services;
    }

    /// <summary>Adds thumbnails of HEIC photos if the system has libheif, and otherwise logs at startup how to install it.</summary>
    /// <param name="services">The service collection, which also needs <see cref="AddPimGateway"/>.</param>
    /// <param name="program">
    /// The executable that the gateway starts for each thumbnail, usually the host itself. Its entry point must begin with
    /// <c>if (HeicProgram.IsRequested(args)) return HeicProgram.Run(args);</c>
    /// </param>
    public static IServiceCollection AddPimHeicThumbnails(this IServiceCollection services, Assembly program)
    {
        ArgumentNullException.ThrowIfNull(program);
        services.TryAddSingleton(provider =>
            new HeicDecoder(HeicDecoder.CommandOf(program), provider.GetRequiredService<TimeProvider>(), provider.GetRequiredService<ILogger<HeicDecoder>>()));
        return services.AddHostedService(provider => provider.GetRequiredService<HeicDecoder>());
    }

    private static void AddSignIn(IServiceCollection services)
    {
        services.AddOptions<SubscriberOpenIdOptions>().ValidateOnStart();
        services.TryAddSingleton<IValidateOptions<SubscriberOpenIdOptions>, SubscriberOpenIdOptionsValidator>();
        services.TryAddSingleton<SignInNames>();
        services.TryAddSingleton<SubscriberProvider>();
        services.TryAddSingleton<TokenExchangeEndpoint>();
    }

    private static void AddJsonApi(IServiceCollection services)
    {
        services.AddOpenApi(JsonApiEndpoints.Version, JsonApiDocument.Complete);
        services.TryAddSingleton(TimeProvider.System);
        services.TryAddSingleton<ProblemAnswer>();
        services.TryAddSingleton<JsonApiFilter>();
        services.TryAddSingleton<UnmatchedAnswer>();
        services.TryAddSingleton<ItemEndpoints>();
        services.TryAddSingleton<QueryEndpoints>();
        services.TryAddSingleton<InvitationEndpoints>();
        services.TryAddSingleton<CalendarFeedEndpoints>();
        services.TryAddSingleton<AccessEndpoints>();
        services.TryAddSingleton<PushEndpoints>();
        services.TryAddSingleton<BatchEndpoint>();
        services.TryAddSingleton<UploadEndpoint>();
        services.TryAddSingleton<ResumableUploadEndpoints>();
        services.TryAddSingleton<HistoryEndpoints>();
        services.TryAddSingleton<ShareEndpoints>();
        services.TryAddSingleton<FileImport>();
        services.TryAddSingleton<ArchiveSpools>();
        services.TryAddSingleton<ExportEndpoint>();
        services.TryAddSingleton<ImportEndpoint>();
        services.TryAddSingleton<AccountEndpoints>();
        services.TryAddSingleton<EventStreams>();
    }

    private static void AddMethods(IServiceCollection services)
    {
        services.AddSingleton<IDavMethod, OptionsMethod>();
        services.AddSingleton<IDavMethod, GetMethod>();
        services.AddSingleton<IDavMethod, HeadMethod>();
        services.AddSingleton<IDavMethod, PutMethod>();
        services.AddSingleton<IDavMethod, DeleteMethod>();
        services.AddSingleton<IDavMethod, PropfindMethod>();
        services.AddSingleton<IDavMethod, ProppatchMethod>();
        services.AddSingleton<IDavMethod, MkcolMethod>();
        services.AddSingleton<IDavMethod, MkcalendarMethod>();
        services.AddSingleton<IDavMethod, ReportMethod>();
        services.AddSingleton<IDavMethod, CopyMethod>();
        services.AddSingleton<IDavMethod, MoveMethod>();
        services.AddSingleton<IDavMethod, LockMethod>();
        services.AddSingleton<IDavMethod, UnlockMethod>();
        services.AddSingleton<IDavMethod, AclMethod>();
    }

    private static void AddReports(IServiceCollection services)
    {
        services.AddSingleton<IReport, SyncCollectionReport>();
        services.AddSingleton<IReport, AddressBookMultigetReport>();
        services.AddSingleton<IReport, CalendarMultigetReport>();
        services.AddSingleton<IReport, AddressBookQueryReport>();
        services.AddSingleton<IReport, CalendarQueryReport>();
        services.AddSingleton<IReport, FreeBusyQueryReport>();
        services.AddSingleton<IReport, ExpandPropertyReport>();
        services.AddSingleton<IReport, AclPrincipalsReport>();
        services.AddSingleton<IReport, PrincipalMatchReport>();
        services.AddSingleton<IReport, PrincipalSearchReport>();
        services.AddSingleton<IReport, PrincipalSearchPropertiesReport>();
    }
}
