using System.Globalization;
using System.Security.Claims;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Requests.Limits;

namespace OrleansPim.Gateway.Requests.OpenIdConnect;

/// <summary>The subscribers' identity provider. It signs the person of a validated token in to an account, for the portal and for apps. Thread-safe.</summary>
internal sealed partial class SubscriberProvider(
    PimClient client, DeviceTraffic traffic, IOptions<SubscriberOpenIdOptions> options, IOptions<GatewayOptions> gateway, TimeProvider time,
    ILogger<SubscriberProvider> logger)
{
    /// <summary>The most sign-ins and exchanges of one person within a <see cref="Window"/>. It exceeds the number of devices.</summary>
    public const int MaximumSignIns = 60;

    private const int MaximumPeople = 16_384, LogsPerWindow = 100, MaximumReasonLength = 400;

    private static readonly TimeSpan Window = TimeSpan.FromMinutes(10);

    private readonly KeyedCounter<string> _signIns = new(Window, MaximumPeople, time);
    private readonly KeyedCounter<LogLevel> _logged = new(Window, capacity: 8, time);

    public SubscriberOpenIdOptions Options { get; } = options.Value;

    /// <summary>The provider's metadata and tokens; <see langword="null"/> if there is no provider.</summary>
    /// <remarks>A token is exchanged for a permanent password, so it is refused soon after its expiry.</remarks>
    public BearerTokens? Tokens { get; } = options.Value is { Issuer: { Length: > 0 } issuer } set
        ? new BearerTokens(issuer, set.Audience, "The token", time, failure => LogUnavailable(logger, failure.Message))
        {
            ExpiryTolerance = TimeSpan.FromSeconds(10),
        }
        : null;

    /// <summary>Refuses a password's change of devices or deletion of the account if SSO is required: it would bypass the provider's second factor.</summary>
    /// <exception cref="HttpRefusal">403: the provider is required.</exception>
    public static void RequireOwnerPasswords(HttpContext http)
    {
        if (http.RequestServices.GetRequiredService<SubscriberProvider>().Options.IsRequired)
            throw HttpRefusal.Forbidden("At this service, no password can make this change. Sign in to the web portal instead.");
    }

    /// <summary>Signs a person in.</summary>
    /// <param name="http">The request.</param>
    /// <param name="person">The claims of a validated token.</param>
    /// <param name="deviceName">The name of an app's device; <see langword="null"/> for a browser.</param>
    /// <param name="attempt">The id of an app's request.</param>
    /// <exception cref="HttpRefusal">403: the claims name no subscriber. 429: the person is rate-limited, or the account is suspended.</exception>
    /// <exception cref="PimException">The account cannot be read now.</exception>
    public async Task<(SubscriberId Subscriber, ProviderSignInResult Result)> SignInAsync(
        HttpContext http, ClaimsPrincipal person, string? deviceName = null, RequestId attempt = default)
    {
        var request = ProviderClaims.ReadIdentity(person, Options, isIdToken: deviceName is null) with { DeviceName = deviceName, Attempt = attempt };
        var name = ProviderClaims.ReadName(person, Options.SubscriberClaim);
        if (!_signIns.TryTake(request.Subject, MaximumSignIns))
        {
            http.Response.Headers.RetryAfter = Math.Ceiling(_signIns.RemainingWindowOf(request.Subject).TotalSeconds).ToString(CultureInfo.InvariantCulture);
            throw new HttpRefusal(
                StatusCodes.Status429TooManyRequests, $"A person can sign in {MaximumSignIns} times in {Window.TotalMinutes:0} minutes. Try again later.");
        }

        var owner = Options.SubscriberClaim == ProviderClaims.Email ? await client.FindOnlyOwnerAsync(name, isOwn: true, http.RequestAborted) : null;
        if (!SubscriberId.TryParse(owner?.Value ?? name, out var id))
            throw HttpRefusal.Forbidden($"The claim {Options.SubscriberClaim} of the token is not a user name.");
        var account = owner is null
            ? await FindAccountAsync(id, request, http.RequestAborted)
            : await client.Operator.Subscriber(id).GetInfoAsync(ReadConsistency.Bounded, http.RequestAborted);
        var result = account is null ? new ProviderSignInResult(ProviderRefusal.NoAccount) : await SignInAsync(account, name, request, http.RequestAborted);
        if (result.Refusal is { } refusal)
            ReportRefusal(refusal.ToString());
        return (account?.Id ?? id, result);
    }

    /// <summary>Logs why a sign-in was refused. Anyone can cause that, so the lines are limited.</summary>
    public void ReportRefusal(string reason)
    {
        if (!_logged.TryTake(LogLevel.Information, LogsPerWindow))
            return;
        var line = reason[..Math.Min(reason.Length, MaximumReasonLength)].ReplaceLineEndings(" ");
        LogRefused(line);
    }

    /// <summary>Logs that the provider is down.</summary>
    public void ReportOutage(SignInUnavailableException failure)
    {
        if (_logged.TryTake(LogLevel.Warning, LogsPerWindow))
            LogUnavailable(logger, failure.Message);
    }

    private static bool HasNumberInSubject(ProviderSignIn request, string name)
    {
        const int Significant = 7;
        var digits = string.Concat(request.Subject.Where(char.IsAsciiDigit));
        return PhoneNumbers.IsValid(name) && digits.Contains(name[Math.Max(0, name.Length - Significant)..], StringComparison.Ordinal);
    }

    private async Task<SubscriberInfo?> FindAccountAsync(SubscriberId name, ProviderSignIn request, CancellationToken cancellationToken)
    {
        var holder = await client.FindByNumberAsync(name, cancellationToken);
        var isNumber = gateway.Value.ClaimIsPhoneNumber || Options.SubscriberClaim == ProviderClaims.PhoneNumber;
        if (isNumber)
            return holder ?? await FindLinkedAccountAsync(request, name.Value, cancellationToken);

        // Digits may be a user id or a phone number, so they reach an account only if both readings agree.
        return holder is not null && RecycledNumbers.HasIdOf(holder, name) ? holder : null;
    }

    // The provider may learn of a new number before the carrier's program does. Some providers derive the subject from the number, which then passes to
    // the number's next holder. So an account that has had this number is never reached.
    private async Task<SubscriberInfo?> FindLinkedAccountAsync(ProviderSignIn request, string name, CancellationToken cancellationToken)
    {
        if (!PhoneNumbers.IsValid(name) || HasNumberInSubject(request, name))
            return null;
        var formerHolders = await client.FindHoldersAsync(name, cancellationToken);
        var identity = request.GetIdentity();
        var record = await client.FindNameAsync(AccountName.OfIdentity(identity), cancellationToken);
        var linked = new List<SubscriberInfo>();
        foreach (var candidate in record is { IsComplete: true } ? record.Accounts.Except(formerHolders) : [])
        {
            var account = await client.Operator.FindAsync(candidate, ReadConsistency.Linearizable, cancellationToken);
            if (account is { DeletedAt: null } && account.SignIn?.ProviderIdentity == identity)
                linked.Add(account);
        }

        return linked is [var only] ? only : null;
    }

    private async Task<ProviderSignInResult> SignInAsync(SubscriberInfo account, string name, ProviderSignIn request, CancellationToken cancellationToken)
    {
        // The provider may still list a recycled phone number for its former owner, who is refused. A subject that is the number itself is exempt,
        // because the new owner has the same subject.
        var isSubjectTheName = request.Subject == name || PhoneNumbers.TryRead(request.Subject) == name;
        if (account.SignIn?.ProviderIdentity is null && !isSubjectTheName
            && await client.IsFormerOwnerAsync(account, request.GetIdentity(), cancellationToken))
        {
            return new ProviderSignInResult(ProviderRefusal.OtherIdentity);
        }

        // With that same subject, only the time of the authentication tells the two owners apart.
        if (account.Generation > 1 && isSubjectTheName && request.AuthenticatedAt == DateTimeOffset.UnixEpoch)
            return new ProviderSignInResult(ProviderRefusal.Outdated);
        traffic.Admit(account.Id, DeviceId.Provider);
        return await client.Operator.Subscriber(account.Id).Access.SignInByProviderAsync(request, cancellationToken);
    }

    [LoggerMessage(9300, LogLevel.Warning, "Subscribers cannot sign in through the identity provider. Devices and open sessions are not affected. {Reason}")]
    private static partial void LogUnavailable(ILogger logger, string reason);

    [LoggerMessage(9301, LogLevel.Information, "Refused a sign-in through the identity provider: {Reason}")]
    private partial void LogRefused(string reason);
}
