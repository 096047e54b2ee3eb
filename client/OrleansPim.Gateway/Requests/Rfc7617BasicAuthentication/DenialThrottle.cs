using System.Globalization;
using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Limits;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Slows down whoever guesses passwords: so many denials for one account from one address, and from one address in all, then a pause.</summary>
/// <remarks>
/// Thread-safe. It bounds load, since app passwords have 128 random bits. Credentials that were right before pass it, and of others one at a time is
/// still looked at during a pause: so guessing from behind the same address, such as that of a proxy, slows down the other devices there
/// and locks out none. Each <see cref="ClientAddress"/> has its own counts.
/// </remarks>
internal sealed class DenialThrottle(IOptions<GatewayOptions> options, TimeProvider time)
{
    /// <summary>The most addresses, and pairs of account and address, that are counted at once.</summary>
    public const int MaximumEntries = 65_536;

    /// <summary>How often an unknown credential is looked at while its account is paused.</summary>
    public static readonly TimeSpan AccountTurn = TimeSpan.FromSeconds(1);

    /// <summary>How often one is looked at while its address is paused for all accounts.</summary>
    public static readonly TimeSpan AddressTurn = TimeSpan.FromMilliseconds(20);

    // No account has this name, so it stands for all of them.
    private const string AllAccounts = "";

    private readonly GatewayOptions _options = options.Value;
    private readonly KeyedCounter<(ClientAddress, string)> _denials = new(options.Value.DenialWindow, MaximumEntries, time);
    private readonly KeyedCounter<(ClientAddress, string)> _accountTurns = new(AccountTurn, MaximumEntries / 8, time);
    private readonly KeyedCounter<ClientAddress> _addressTurns = new(AddressTurn, MaximumEntries / 8, time);

    /// <summary>Tells whether an unknown credential may be looked at now: outside of a pause always, during one in turns.</summary>
    public bool TryEnter(IPAddress? address, string user)
    {
        var client = new ClientAddress(address);
        return TryEnterAccount(address, user)
            && (_denials.CountOf((client, AllAccounts)) < _options.MaximumDenialsPerAddress || _addressTurns.TryTake(client, 1));
    }

    /// <summary>Like <see cref="TryEnter"/>, for a further account of a request that has entered.</summary>
    public bool TryEnterAccount(IPAddress? address, string user) => !IsPaused(address, user) || _accountTurns.TryTake((new ClientAddress(address), user), 1);

    /// <summary>Creates the refusal of a request that has not entered.</summary>
    public HttpRefusal Refuse(HttpContext http, string user)
    {
        http.Response.Headers.RetryAfter = ((long)_options.DenialWindow.TotalSeconds).ToString(CultureInfo.InvariantCulture);
        return new HttpRefusal(StatusCodes.Status429TooManyRequests, IsPaused(http.Connection.RemoteIpAddress ?? IPAddress.None, user)
            ? "Too many failed sign-ins to this account from this IP address. The password was not checked. Try again in a moment."
            : "Too many failed sign-ins to other accounts from this IP address. The password was not checked. Try again in a moment.");
    }

    /// <summary>Whether a pause is for this account; otherwise it is for all that are tried from the address.</summary>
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
