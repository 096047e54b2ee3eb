using System.Globalization;
using System.Security.Claims;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Authentication.JwtBearer;
using Microsoft.Extensions.Options;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.SignIn;

/// <summary>Reads the tokens that the company's identity provider gives to people (OpenID Connect).</summary>
/// <remarks>Thread-safe. The provider is asked for its keys only, and not again while they are known: a provider that is down keeps nobody out whom it has signed in.</remarks>
internal sealed class SingleSignOn(IOptions<OpenIdOptions> options, TimeProvider time)
{
    /// <summary>How far two clocks may be apart.</summary>
    public static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(5);

    /// <summary>How long the provider may take.</summary>
    public static readonly TimeSpan Patience = TimeSpan.FromSeconds(5);

    private const string Scheme = "company";
    private const string NoScheme = "none";

    private readonly OpenIdOptions _options = options.Value;

    /// <summary>Whether there is one.</summary>
    public bool IsOn => _options.IsOn;

    /// <summary>Whether a text has the form of such a token, three parts that begin with a JSON object; named tokens never have it.</summary>
    public static bool HasForm(string token) => token.StartsWith("eyJ", StringComparison.Ordinal) && token.AsSpan().Count('.') == 2;

    /// <summary>Adds what reads the tokens to the administration's application.</summary>
    public void AddTo(IServiceCollection services)
    {
        if (!IsOn)
            return;

        // Not the scheme of every request: who reads metrics needs no provider.
        services.AddAuthentication(NoScheme).AddJwtBearer(Scheme, jwt =>
        {
            jwt.Authority = _options.Issuer;
            jwt.Audience = _options.Audience;
            jwt.RequireHttpsMetadata = !new Uri(_options.Issuer!).IsLoopback;
            jwt.BackchannelTimeout = Patience;
            jwt.MapInboundClaims = false;
            jwt.TokenValidationParameters.LifetimeValidator = (from, until, token, _) => CheckTimes(from, until, token);
        });
    }

    /// <summary>Finds out who sent a request.</summary>
    /// <exception cref="SignInUnavailableException">The provider's keys are not known, and it does not answer.</exception>
    public async Task<SignInFinding> FindAsync(HttpContext http)
    {
        await LearnKeysAsync(http);
        var result = await http.AuthenticateAsync(Scheme);
        return result.Principal is { } person ? Read(person) : SignInFinding.Unknown(Explain(result.Failure));
    }

    private async Task LearnKeysAsync(HttpContext http)
    {
        var jwt = http.RequestServices.GetRequiredService<IOptionsMonitor<JwtBearerOptions>>().Get(Scheme);
        try
        {
            await jwt.ConfigurationManager!.GetConfigurationAsync(http.RequestAborted);
        }
        catch (Exception exception) when (!http.RequestAborted.IsCancellationRequested)
        {
            // Whatever it is, the provider did not say what is needed.
            throw new SignInUnavailableException($"{_options.Issuer} does not answer as an identity provider: {exception.GetBaseException().Message}", exception);
        }
    }

    private SignInFinding Read(ClaimsPrincipal person)
    {
        var name = person.FindFirstValue(_options.NameClaim)?.ToLowerInvariant();
        if (name is null)
            return SignInFinding.Unknown($"Your SSO token does not identify you: it has no claim {_options.NameClaim}.");
        if (!OperatorName.IsValid(name))
            return SignInFinding.Unknown(
                $"The claim {_options.NameClaim} of your SSO token is not a valid operator name: "
                + $"1 to {OperatorName.MaximumLength} characters from a-z 0-9 . _ @ -.");

        // Whole values only: a "project owner" of something else is no owner here.
        var roles = person.FindAll(_options.RoleClaim).Select(claim => NeededRole.Find(claim.Value)).OfType<OperatorRole>()
            .Intersect(NeededRole.OfPeople).ToList();
        return roles.Count > 0
            ? new SignInFinding(name, roles.Max())
            : new SignInFinding(name, null,
                $"The claim {_options.RoleClaim} of your SSO token contains none of "
                + $"{string.Join(", ", NeededRole.OfPeople.Select(NeededRole.NameOf))}.");
    }

    private bool CheckTimes(DateTime? from, DateTime? until, SecurityToken token)
    {
        var now = time.GetUtcNow().UtcDateTime;

        // Not every provider says from when on a token is valid, but all say when they made it.
        var begin = from ?? (token is JsonWebToken { IssuedAt: var made } && made > DateTime.MinValue ? made : null);
        if (until is null)
            throw new SecurityTokenNoExpirationException("Your SSO token has no expiry time.");
        if (begin > now + ClockTolerance)
            throw new SecurityTokenNotYetValidException(
                $"Your SSO token is not valid before {Text(begin.Value)}, and this node's time is {Text(now)}. One of the clocks is wrong.");
        return until > now - ClockTolerance
            ? true
            : throw new SecurityTokenExpiredException(
                $"Your SSO token expired at {Text(until.Value)}, and this node's time is {Text(now)}. Sign in again; "
                + "if you just did, one of the clocks is wrong.");
    }

    private string Explain(Exception? failure) => failure switch
    {
        SecurityTokenExpiredException or SecurityTokenNotYetValidException or SecurityTokenNoExpirationException => failure.Message,
        SecurityTokenInvalidAudienceException => $"Your SSO token was issued for another service, not for {_options.Audience}.",
        SecurityTokenInvalidIssuerException => $"Your SSO token was issued by an identity provider other than {_options.Issuer}.",
        SecurityTokenSignatureKeyNotFoundException or SecurityTokenInvalidSignatureException => $"Your SSO token is not signed by {_options.Issuer}.",
        _ => "Your SSO token cannot be read.",
    };

    private static string Text(DateTime moment) => moment.ToString("yyyy-MM-dd HH:mm 'UTC'", CultureInfo.InvariantCulture);
}

/// <summary>What a token of the company's sign-in says.</summary>
/// <param name="Name">Who it is; <see langword="null"/> if the token proves nothing.</param>
/// <param name="Role">What the person may do; <see langword="null"/> if nothing.</param>
/// <param name="Trouble">What is wrong, for the person.</param>
internal sealed record SignInFinding(string? Name, OperatorRole? Role, string Trouble = "")
{
    /// <inheritdoc cref="Caller.Share"/>
    public int Share { get; init; }

    /// <summary>Whose token it was, if it is one that opens nothing any more.</summary>
    public OperatorEntry? Former { get; init; }

    /// <summary>Whether it is the spare token.</summary>
    public bool IsSpare { get; init; }

    /// <summary>The token proves nothing.</summary>
    public static SignInFinding Unknown(string trouble) => new(null, null, trouble);
}

/// <summary>The identity provider does not say now with which keys it signs.</summary>
/// <param name="message">What happened.</param>
/// <param name="innerException">What caused it.</param>
internal sealed class SignInUnavailableException(string message, Exception innerException) : Exception(message, innerException);
