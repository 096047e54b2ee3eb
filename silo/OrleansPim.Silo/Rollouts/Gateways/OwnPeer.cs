using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Hosting.Server.Features;
using OrleansPim.Silo.Processes;
using OrleansPim.Silo.Settings.Certificates;

namespace OrleansPim.Silo.Rollouts.Gateways;

/// <summary>This gateway as others reach it, and the header by which they pass a request to it. Thread-safe.</summary>
/// <remarks>
/// The header has the receiver's secret, the <see cref="PeerPurpose"/>, the client's address and scheme, and for a trial its time and id, separated by spaces.
/// The previous version reads and writes it, so words may only be appended.
/// </remarks>
internal sealed class OwnPeer(IServer server, IHostApplicationLifetime lifetime, IServiceProvider node)
{
    public const string Header = "Pim-Peer";

    private readonly string _secret = RandomNumberGenerator.GetHexString(32);
    private string? _url;

    /// <summary>Returns the header for a request that this gateway passes on.</summary>
    public static string WriteHeader(GatewayPeer receiver, PeerPurpose purpose, HttpContext http, TrialTerms? terms)
    {
        var client = http.Connection.RemoteIpAddress ?? IPAddress.None;
        var trial = terms is null ? string.Empty : FormattableString.Invariant($" {terms.Now.UtcTicks} {terms.Id:N}");
        return $"{receiver.Secret} {purpose} {client} {http.Request.Scheme}{trial}";
    }

    /// <summary>Describes this gateway; <see langword="null"/> until it listens.</summary>
    public GatewayPeer? Describe()
    {
        if (!lifetime.ApplicationStarted.IsCancellationRequested || server.Features.Get<IServerAddressesFeature>()?.Addresses.FirstOrDefault() is not { } bound)
            return null;
        _url ??= AdvertisedUrl.Of(bound, AdvertisedUrl.OwnAddresses(preferred: null));
        var usesTls = _url.StartsWith("https:", StringComparison.OrdinalIgnoreCase);
        var certificate = usesTls ? node.GetRequiredService<CertificateWatch>().Find(CertificateUse.Phones).Current.Leaf : null;
        return new GatewayPeer(_url, _secret, certificate?.GetCertHashString(HashAlgorithmName.SHA256), IntendedDifferences.Routes);
    }

    /// <summary>Reads the header of a passed request, and gives the request its client's address and scheme.</summary>
    /// <returns><see langword="null"/> if the header is not from a gateway that knows this process.</returns>
    public (PeerPurpose Purpose, TrialTerms? Terms)? Accept(HttpContext http)
    {
        if (http.Request.Headers[Header].ToString().Split(' ') is not [var secret, var word, var address, var scheme, .. var rest])
            return null;
        var isKnown = CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(secret), Encoding.UTF8.GetBytes(_secret));
        if (!isKnown || !Enum.TryParse<PeerPurpose>(word, out var purpose) || !IPAddress.TryParse(address, out var client))
            return null;
        http.Connection.RemoteIpAddress = client;
        http.Request.Scheme = scheme;
        if (purpose != PeerPurpose.Try)
            return (purpose, null);
        var now = new DateTimeOffset(long.Parse(rest[0], CultureInfo.InvariantCulture), TimeSpan.Zero);
        return (purpose, new TrialTerms(now, Guid.Parse(rest[1])));
    }
}

/// <summary>Why a gateway passes a request to another one. The header has the name.</summary>
internal enum PeerPurpose
{
    /// <summary>A new gateway got it from the load balancer. The old receiver chooses the version that serves it.</summary>
    Route,

    /// <summary>The receiver serves it.</summary>
    Serve,

    /// <summary>The receiver runs it as a trial.</summary>
    Try,
}
