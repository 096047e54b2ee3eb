using Microsoft.AspNetCore.Server.Kestrel.Core;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings.Certificates;

/// <summary>Registers the configured certificates, and connects them to Kestrel.</summary>
internal static class CertificateServiceCollectionExtensions
{
    public static void AddCertificates(this IServiceCollection services, NodeSettings settings)
    {
        foreach (var use in settings.Certificates)
        {
            services.AddSingleton(node => new LiveCertificate(use, node.GetRequiredService<TimeProvider>(), node.GetRequiredService<ILogger<LiveCertificate>>()));
        }

        services.AddPeriodicJob<CertificateWatch>();
    }

    /// <summary>Lets a listener whose address begins with <c>https://</c> use the newest certificate for each connection.</summary>
    /// <param name="kestrel">The listener's server.</param>
    /// <param name="find">Returns the certificate. It is called only after the server is built.</param>
    public static void UseCertificate(this KestrelServerOptions kestrel, Func<LiveCertificate> find)
    {
        var certificate = new Lazy<LiveCertificate>(find);
        kestrel.ConfigureHttpsDefaults(https =>
        {
            https.ServerCertificateSelector = (_, _) => certificate.Value.Current.Leaf;

            // The selector supplies only the leaf certificate, but phones also need the intermediates.
            https.OnAuthenticate = (_, tls) =>
            {
                tls.ServerCertificateSelectionCallback = null;
                tls.ServerCertificateContext = certificate.Value.Current.Context;
            };
        });
    }
}
