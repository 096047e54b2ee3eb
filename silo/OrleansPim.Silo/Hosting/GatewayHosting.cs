using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Portal;
using OrleansPim.Silo.Monitoring.Health;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.Silo.Settings.Secrets;
using OrleansPim.Silo.StatusPage;

namespace OrleansPim.Silo.Hosting;

/// <summary>Adds the front end of phones, and the port on which it listens.</summary>
internal static class GatewayHosting
{
    /// <summary>Checks that the ports of the role are free, and listens for phones if the role serves them.</summary>
    public static void AddListener(this WebApplicationBuilder builder, NodeSettings settings)
    {
        if (!settings.Node.Role.RunsOnce())
            ListenPort.Try("Pim:Admin:Url", settings.Administration.Url);
        if (settings.AdminTlsUrl is { } url)
            ListenPort.Try("Pim:Silo:AdminTlsPort", url);
        if (!settings.Node.Role.ServesPhones())
        {
            builder.Services.AddSingleton<IServer, NoListener>();
            return;
        }

        ListenPort.Try("Pim:Gateway:Url", settings.Gateway.Url);
        builder.Services.AddPimConnectionLimits(NamedProxies.FindAll(settings.Gateway.Proxies));
        builder.WebHost.UseUrls(settings.Gateway.Url).ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            if (settings.Gateway.Certificate.IsSet)
                kestrel.UseCertificate(() => kestrel.ApplicationServices.GetRequiredService<CertificateWatch>().Find(CertificateUse.Phones));
        });
    }

    /// <summary>Adds the gateway and the web portal. Sync tokens are signed with a key that outlives the process.</summary>
    public static void AddGateway(this IServiceCollection services, NodeSettings settings)
    {
        services.AddPimGateway(gateway =>
        {
            if (string.IsNullOrEmpty(gateway.SyncTokenKey) && settings.Node.Role != NodeRole.All)
                gateway.SyncTokenKey = SecretFile.ReadOrCreate(NodeFiles.SyncTokenKey(settings.Node));
        }).AddPimPortal().AddPimHeicThumbnails(typeof(GatewayHosting).Assembly);
        if (settings.Node.Role == NodeRole.All && string.IsNullOrEmpty(settings.Gateway.SyncTokenKey))
            services.AddOptions<GatewayOptions>().PostConfigure<SyncTokenKeyFile>((gateway, file) => gateway.SyncTokenKey = file.Key);
    }

    /// <summary>Maps the web portal, which reads the brand's images.</summary>
    /// <exception cref="StartRefusedException">An image cannot be used.</exception>
    public static void MapPortal(this WebApplication application)
    {
        try
        {
            application.MapPimPortal();
        }
        catch (OptionsValidationException exception)
        {
            throw new StartRefusedException(NodeExitCode.WrongSetting, exception.Message, exception);
        }
    }

    /// <summary>Adds a gateway that knows no regions. It listens before it has found a silo, and responds with 503 until then.</summary>
    public static void AddGatewayAlone(this WebApplicationBuilder builder, NodeSettings settings)
    {
        builder.Services.Configure<HostOptions>(host => host.ServicesStartConcurrently = true);
        builder.Services.AddSingleton<Readiness>();
        builder.Services.AddSingleton<GatewayStatus>();
        builder.Services.AddSingleton<AdministrationServer>();
        builder.Services.AddHostedService(node => node.GetRequiredService<AdministrationServer>());
        builder.AddOrleansClient(settings);
        builder.Services.AddGateway(settings);
        builder.Services.AddProcessReport(settings);
    }
}
