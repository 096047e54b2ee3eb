using System.Diagnostics.Metrics;
using System.Text;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OpenTelemetry.Metrics;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.Outbound.Scheduling;
using OrleansPim.Replication;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi;
using OrleansPim.Silo.AdminApi.Carrier;
using OrleansPim.Silo.AdminApi.Checks;
using OrleansPim.Silo.AdminApi.Debugging;
using OrleansPim.Silo.AdminApi.Keys;
using OrleansPim.Silo.Cluster;
using OrleansPim.Silo.Desk;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Faults.Drills;
using OrleansPim.Silo.Monitoring;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Monitoring.Metrics;
using OrleansPim.Silo.Regions;
using OrleansPim.Silo.Rollouts;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.Hosting;

/// <summary>The admin listener: admin API, status page, metrics and health checks, with its own address and credentials.</summary>
/// <remarks>
/// It is a separate web application, so that admin and gateway routes can never be reached through each other's listener. It starts
/// before the silo and stops after it, so the process reports its state during startup and draining. A cluster member starts it before
/// waiting for the regions, because an operator may have to end that wait.
/// </remarks>
internal sealed class AdministrationServer(IServiceProvider node, IOptions<AdministrationOptions> options, NodeSettings settings)
    : IAdminListener, IHostedService, IAsyncDisposable
{
    private const string MetricsRoute = "/metrics";

    private WebApplication? _application;

    /// <summary>Where it listens, once started.</summary>
    public Uri? Address => _application is null ? null : new Uri(_application.Urls.First());

    /// <inheritdoc/>
    public Task StartAsync(CancellationToken cancellationToken)
    {
        if (_application is not null)
            return Task.CompletedTask;
        _application = Build();
        return _application.StartAsync(cancellationToken);
    }

    /// <inheritdoc/>
    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_application is null)
            return;
        await _application.StopAsync(cancellationToken);
        await DisposeAsync();
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_application is { } application)
            await application.DisposeAsync();
    }

    /// <inheritdoc/>
    /// <remarks>The exporter has no other interface than its endpoint.</remarks>
    public async Task<string> ReadMetricsAsync(CancellationToken cancellationToken)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestAborted = cancellationToken, Request = { Method = HttpMethods.Get }, Response = { Body = body } };
        await Endpoints.OfType<RouteEndpoint>().First(route => route.RoutePattern.RawText == MetricsRoute).RequestDelegate!(http);

        // The exporter reports a failure only by its status.
        return body.Length > 0
            ? Encoding.UTF8.GetString(body.GetBuffer(), 0, (int)body.Length)
            : $"# Not available. The metrics exporter answered with status {http.Response.StatusCode} and no content. It does that if collecting "
                + $"the metrics fails or times out, as on a busy machine. Try again, or read {MetricsRoute}.\n";
    }

    /// <summary>All endpoints, once started.</summary>
    internal IReadOnlyList<Endpoint> Endpoints => _application?.Services.GetRequiredService<EndpointDataSource>().Endpoints ?? [];

    private NodeRole Role => node.GetRequiredService<IOptions<NodeOptions>>().Value.Role;

    private bool HoldsLedgers => Role.HoldsLedgers();

    private WebApplication Build()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.AddServerHeader = false);
        BoundedTransport.AddTo(builder.Services, _ => OpenFileLimit.OfProcess.AdminConnections);
        string[] urls = settings.AdminTlsUrl is { } second ? [options.Value.Url, second] : [options.Value.Url];
        if (options.Value.Certificate.IsSet || urls.Length > 1)
        {
            var purpose = options.Value.Certificate.IsSet ? CertificateUse.Administration : CertificateUse.Cluster;
            builder.WebHost.UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
                kestrel.UseCertificate(() => node.GetRequiredService<CertificateWatch>().Find(purpose)));
        }

        builder.WebHost.UseUrls(urls);
        builder.Services.AddRouting();
        builder.Services.AddProblemDetails();

        // The node's own host handles process signals, and then stops this application.
        builder.Services.AddSingleton<IHostLifetime, NoSignals>();
        var shared = new SharedServices(node, builder.Services).Share<ILoggerFactory>().Share<Readiness>();
        return settings.KnowsRegions ? Complete(builder, shared) : BuildWithoutRegions(builder);
    }

    // Such a gateway cannot verify tokens, and a process that faces the internet should not run admin actions.
    private WebApplication BuildWithoutRegions(WebApplicationBuilder builder)
    {
        var application = builder.Build();
        application.UseExceptionHandler();
        application.UseStatusCodePages();
        MapObservation(application, node.GetRequiredService<GatewayStatus>().Read, hasDesk: false);
        application.MapFallback("/admin/{**path}", static () => Refuse("This gateway has no regions configured, so it cannot verify tokens. "
            + "Use a silo's admin API."));
        return application;
    }

    private void MapObservation(WebApplication application, Func<StatusView> read, bool hasDesk)
    {
        application.MapStatusPage(read, hasDesk);
        application.MapHealth();
        FindingGauge.Register(node.GetRequiredService<IMeterFactory>(), read);
        node.GetRequiredService<ReadyGauge>();
        application.MapPrometheusScrapingEndpoint(MetricsRoute, node.GetRequiredService<MeterProvider>(), configureBranchedPipeline: null, optionsName: null);
    }

    private WebApplication Complete(WebApplicationBuilder builder, SharedServices shared)
    {
        shared.Share<TimeProvider>().Share<IIdSource>().Share<RegionReporter>().Share<StatusReader>().Share<DebugRelay>().Share<NodeSettings>();
        shared.ShareSecurity();
        shared.ShareSubscribers(Role);
        if (settings.KeepsVault)
            shared.ShareVault();
        if (Role != NodeRole.Vault)
        {
            shared.Share<DrillRecord>();
            builder.Services.AddDesk(shared);
            builder.Services.AddCarrierDocument();
        }

        if (HoldsLedgers)
        {
            shared.ShareRegions();
            shared.ShareFaults();
            shared.Share<UpgradeWatch>();
        }

        if (Role == NodeRole.Silo)
            shared.Share<RolloutControl>();
        if (Role is NodeRole.All or NodeRole.Silo)
            shared.Share<InvitationTest>();

        var gate = node.GetRequiredService<OperatorGate>();
        var application = builder.Build();
        application.UseExceptionHandler();
        application.UseStatusCodePages();
        if (settings.Node.TokensNeedTls)
            application.Use(next => context => PlainHttpGuard.InvokeAsync(context, next));
        application.UseWhen(
            context => context.Request.Path.StartsWithSegments("/admin"),
            branch => branch.Use(next => context => gate.InvokeAsync(context, next)));
        MapObservation(application, node.GetRequiredService<StatusReader>().Read, hasDesk: Role != NodeRole.Vault);
        var administration = application.MapGroup("/admin").AddEndpointFilter<ProblemFilter>();
        administration.MapDebugging();
        if (Role == NodeRole.Vault)
            MapVaultAlone(administration);
        else
            MapAdministration(administration);
        if (Role == NodeRole.Vault)
        {
            new ProductionCheck(node).MapVaultFindings(application);
            application.MapDebugTickets(node);
            application.MapFirstKey(node);
            application.MapGet(VaultMarkMessage.Route, WriteMarks);
        }
        else
        {
            application.MapDesk(gate);
            application.MapOpenApi(CarrierDocument.Route);
        }

        return application;
    }

    private string WriteMarks() => VaultMarkMessage.Write(node.GetRequiredService<VaultKeeper>().Marks, node.GetRequiredService<RecordSeals>().Keys.Verifying);

    // The audit log is in the regions, which this process only reads. The vault itself records an accepted fork with the operator's name.
    private static void MapVaultAlone(RouteGroupBuilder administration)
    {
        administration.MapRegions();
        administration.MapVault().MapDirectRestores();
        administration.MapFallback("{**path}", static () => Refuse("A vault process does not support this request. "
            + "Use a silo's admin API.")).Needs(OperatorRole.Viewer);
    }

    private void MapAdministration(RouteGroupBuilder administration)
    {
        administration.MapOperators();
        administration.MapCredentials();
        administration.MapCarrier();
        administration.MapAuditLog();
        administration.MapApprovals();
        administration.MapSubscribers();
        administration.MapNewSubscribers();
        administration.MapSearch();
        administration.MapAccounts();
        administration.MapSubscriberLists();
        administration.MapResync();
        administration.MapResumeListings();
        administration.MapRegions();
        administration.MapImpact();
        administration.MapReleases();
        administration.MapMassDeletions();
        administration.MapTraffic();
        administration.MapProcesses();
        administration.MapMail();
        if (HoldsLedgers)
        {
            if (settings.KeepsVault)
            {
                administration.MapVault().MapVaultRestores();
            }
            else
            {
                administration.MapNoVault();
                administration.MapDirectRestores();
            }

            administration.MapVerification();
            administration.MapRepair();
            administration.MapUpgrade();
            administration.MapKeys(node);
            administration.MapRollout();
            new ProductionCheck(node).Map(administration);
            administration.MapRecovery();
            administration.MapMissingData();
            administration.MapReplicas();
            administration.MapFaults();
        }
        else
        {
            // A 404 would be mistaken for an unknown region or subscriber.
            administration.MapFallback("{**path}", static () => Refuse("A gateway does not support this request. "
                + "Use a silo's admin API.")).Needs(OperatorRole.Viewer);
        }

        administration.MapDrills();
    }

    private static ProblemHttpResult Refuse(string reason) => TypedResults.Problem(reason, statusCode: StatusCodes.Status412PreconditionFailed);

    private sealed class NoSignals : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
