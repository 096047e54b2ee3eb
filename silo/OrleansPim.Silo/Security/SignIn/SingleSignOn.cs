using System.Security.Claims;
using Microsoft.Extensions.Options;
using OrleansPim.Gateway.Requests.OpenIdConnect;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.SignIn;

/// <summary>Reads the tokens that the company's identity provider gives to people (OpenID Connect).</summary>
/// <remarks>Thread-safe. The provider is asked for its keys only, and not again while they are known: a provider that is down keeps nobody out whom it has signed in.</remarks>
internal sealed class SingleSignOn(IOptions<OpenIdOptions> options, TimeProvider time)
{
    private readonly OpenIdOptions _options = options.Value;
    private readonly BearerTokens? _tokens = options.Value is { IsOn: true } set ? new BearerTokens(set.Issuer!, set.Audience, "Your SSO token", time) : null;

    /// <summary>Whether there is one.</summary>
    public bool IsOn => _options.IsOn;

    /// <summary>Whether a text has the form of such a token, three parts that begin with a JSON object; named tokens never have it.</summary>
    public static bool HasForm(string token) => token.StartsWith("eyJ", StringComparison.Ordinal) && token.AsSpan().Count('.') == 2;

    /// <summary>Finds out who sent a request.</summary>
    /// <exception cref="SignInUnavailableException">The provider's keys are not known, and it does not answer.</exception>
    public async Task<SignInFinding> FindAsync(HttpContext http)
    {
        var (person, problem) = await _tokens!.ReadAsync(http);
        return person is null ? SignInFinding.Unknown(problem) : Read(person);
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
