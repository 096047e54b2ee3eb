using System.Security.Cryptography;
using System.Text;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway;
using OrleansPim.Silo.Settings;
using static OrleansPim.Silo.AdminApi.Checks.CheckFinding;

namespace OrleansPim.Silo.AdminApi.Checks;

/// <summary>The settings that each process checks for itself. They do not change while it runs.</summary>
/// <param name="Settings">The process's settings.</param>
/// <param name="AllowsFaults">Whether it allows fault injection.</param>
/// <param name="SyncTokenKey">The key in use; <see langword="null"/> unless the process serves phones.</param>
internal sealed record ProcessFacts(NodeSettings Settings, bool AllowsFaults, string? SyncTokenKey)
{
    public static ProcessFacts Read(IServiceProvider node)
    {
        var settings = node.GetRequiredService<NodeSettings>();
        return new ProcessFacts(
            settings,
            node.GetRequiredService<IOptions<FaultOptions>>().Value.Allowed,
            settings.Node.Role.ServesPhones() ? node.GetRequiredService<IOptions<GatewayOptions>>().Value.SyncTokenKey : null);
    }

    public CheckFinding? CheckTls() => !Settings.Node.Role.ServesPhones() ? null
        : Settings.Gateway.Certificate.IsSet ? Pass("The gateway serves HTTPS.")
        : Settings.Gateway.Proxies.Count > 0 ? Unverified("The gateway serves plain HTTP behind a proxy.") with
        {
            Step = "Check that the proxy accepts only HTTPS, and that only the proxy can reach the gateway.",
        }
        : Fail("The gateway serves plain HTTP, and no proxy is configured.");

    public CheckFinding CheckAdminPort()
    {
        if (new Uri(Settings.Administration.Url).IsLoopback)
            return Pass("The admin port listens only on loopback.");
        if (!Settings.Administration.Certificate.IsSet && !Settings.Node.TokensNeedTls)
            return Unverified("The admin port listens on the network, without TLS.");
        return Unverified("The admin port listens on the network, and takes tokens from it only with TLS.") with
        {
            Step = "Check that only operators, silos and Prometheus can reach it.",
        };
    }

    // The key has at least 256 random bits, so its hash reveals nothing.
    public CheckFinding? CheckSyncTokenKey() => SyncTokenKey is null ? null : Pass("The key is the same.") with
    {
        Fingerprint = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes($"pim check\n{SyncTokenKey.Trim()}")), 0, 8),
    };

    public CheckFinding CheckFaults() => AllowsFaults ? Fail("Pim:Faults:Allowed is set.") : Pass("Pim:Faults:Allowed is not set.");
}
