using System.Globalization;
using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Outbound.Limits;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Throttles (pauses) sign-ins from an IP address after too many denials, for one account or for all accounts together.</summary>
/// <remarks>
/// Thread-safe. Its purpose is to limit load: app passwords have 128 random bits and cannot be guessed. Credentials that were accepted before bypass it,
/// and during a pause one other credential is still checked in each interval (turn). So an attacker behind a shared address, such as a proxy, slows
/// down the other devices there, but does not lock them out. Each <see cref="ClientAddress"/> has its own counts.
/// </remarks>
internal sealed class DenialThrottle(IOptions<GatewayOptions> options, TimeProvider time)
{
    /// <summary>The maximum number of counters, for addresses and for pairs of account and address.</summary>
    public const int MaximumEntries = 65_536;

    /// <summary>The interval between checks of unknown credentials while their account is paused.</summary>
    public static readonly TimeSpan AccountTurn = TimeSpan.FromSeconds(1);

    /// <summary>The interval between checks of unknown credentials while their address is paused for all accounts.</summary>
    public static readonly TimeSpan AddressTurn = TimeSpan.FromMilliseconds(20);

    // No account has this name, so it stands for all of them.
    private const string AllAccounts = "";

    private readonly GatewayOptions _options = options.Value;
    private readonly KeyedCounter<(ClientAddress, string)> _denials = new(options.Value.DenialWindow, MaximumEntries, time);
    private readonly KeyedCounter<(ClientAddress, string)> _accountTurns = new(AccountTurn, MaximumEntries / 8, time);
    private readonly KeyedCounter<ClientAddress> _addressTurns = new(AddressTurn, MaximumEntries / 8, time);

    /// <summary>Whether an unknown credential may be checked now: always outside a pause, and once per turn during one.</summary>
    public bool TryEnter(IPAddress? address, string user)
    {
        var client = new ClientAddress(address);
        return TryEnterAccount(address, user)
            && (_denials.CountOf((client, AllAccounts)) < _options.MaximumDenialsPerAddress || _addressTurns.TryTake(client, 1));
    }

    /// <summary>Like <see cref="TryEnter"/>, for a further account that an admitted request tries.</summary>
    public bool TryEnterAccount(IPAddress? address, string user) => !IsPaused(address, user) || _accountTurns.TryTake((new ClientAddress(address), user), 1);

    /// <summary>Creates the 429 for a request that was not admitted.</summary>
    public HttpRefusal Refuse(HttpContext http, string user)
    {
        http.Response.Headers.RetryAfter = ((long)_options.DenialWindow.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return new HttpRefusal(StatusCodes.Status429TooManyRequests, IsPaused(http.Connection.RemoteIpAddress ?? IPAddress.None, user)
            ? "Too many failed sign-ins to this account from this IP address. The password was not checked. Try again in a moment."
            : "Too many failed sign-ins to other accounts from this IP address. The password was not checked. Try again in a moment.");
    }

    /// <summary>Whether this account has reached its own limit of denials from the address.</summary>
    public bool IsPaused(IPAddress? address, string user) => _denials.CountOf((new ClientAddress(address), user)) >= _options.MaximumDenialsPerAccount;

    /// <summary>Counts one denial. The first one of a window also takes a turn.</summary>
    public void Add(IPAddress? address, string user)
    {
        var client = new ClientAddress(address);
        AddToAccount(address, user);
        if (_denials.Add((client, AllAccounts)) == 1)
            _addressTurns.Add(client);
    }

    /// <summary>Counts a denial for a further account of the same request.</summary>
    public void AddToAccount(IPAddress? address, string user)
    {
        var key = (new ClientAddress(address), user);
        if (_denials.Add(key) == 1)
            _accountTurns.Add(key);
    }
}
