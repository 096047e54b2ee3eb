using System.Net;
using OrleansPim.Client.Checks;

namespace OrleansPim.Gateway.Requests.Rfc7617BasicAuthentication;

/// <summary>Tries a password or a recovery code on the account of a user name, or on the accounts that have confirmed an e-mail address.</summary>
/// <remarks>
/// Thread-safe. A failure counts for the name as it was typed and for each account that was tried, so an address gives no further attempts. An unknown
/// address fails in the same way as a wrong secret, also while the directory is incomplete.
/// </remarks>
internal sealed class SignInNames(PimClient client, DenialThrottle throttle)
{
    /// <summary>Whether a text, in lower case, can be a user name or an address.</summary>
    public static bool IsName(string user) => SubscriberId.TryParse(user, out _) || ConfirmedAddresses.IsAddress(user);

    /// <summary>Returns the first successful attempt. The caller has passed the throttle for <paramref name="user"/>.</summary>
    /// <param name="http">The request.</param>
    /// <param name="user">A user name or an address, in lower case.</param>
    /// <param name="attempt">Tries the secret on one account, and returns <see langword="null"/> if it is wrong.</param>
    /// <param name="wasConfirmed">Accepts further accounts that have the address.</param>
    /// <returns><see langword="null"/> if the secret is wrong for every account that the name can mean.</returns>
    /// <exception cref="PimException">The directory or one of the accounts cannot be read.</exception>
    /// <exception cref="HttpRefusal">429: an account of the address is throttled.</exception>
    public async Task<T?> TryAsync<T>(HttpContext http, string user, Func<SubscriberId, Task<T?>> attempt, Func<SubscriberInfo, bool>? wasConfirmed = null)
        where T : class
    {
        if (SubscriberId.TryParse(user, out var name) && await attempt(name) is { } named)
            return named;
        var (owners, unreadable) = await client.FindOwnersAsync(user, wasConfirmed, http.RequestAborted);
        var (from, denied, failure) = (http.Connection.RemoteIpAddress ?? IPAddress.None, new List<string>(), (Exception?)unreadable);
        foreach (var owner in owners)
        {
            try
            {
                if (!throttle.TryEnterAccount(from, owner.Value))
                    failure = throttle.Refuse(http, owner.Value);
                else if (await attempt(owner) is { } found)
                    return found;
                else
                    denied.Add(owner.Value);
            }
            catch (PimException exception) when (exception is not InvalidException)
            {
                // The secret may be another owner's.
                failure = exception;
            }
        }

        // The request itself follows its trials, and is counted once.
        if (RequestTrial.Current is null)
        {
            throttle.Add(from, user);
            denied.ForEach(account => throttle.AddToAccount(from, account));
        }

        return failure is null ? null : throw failure;
    }
}
