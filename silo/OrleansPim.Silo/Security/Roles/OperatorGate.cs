using Microsoft.Net.Http.Headers;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.SignIn;

namespace OrleansPim.Silo.Security.Roles;

/// <summary>Lets a request to the administration pass if its token has the role that the route asks for.</summary>
/// <param name="node">The node's own token, which is an owner's and works without the regions.</param>
/// <param name="operators">Everybody else who has a token from here.</param>
/// <param name="company">Whoever has one from the company's identity provider.</param>
/// <param name="attempts">Keeps who wants more than they may.</param>
/// <param name="logger">Hears of them as well.</param>
internal sealed partial class OperatorGate(
    BearerToken node, OperatorStore operators, SingleSignOn company, RefusedAttempts attempts, ILogger<OperatorGate> logger)
{
    private const string NodeTokenPlace = "admin.token in the node's data folder unless Pim:Admin:Token sets one";

    /// <summary>Answers 401 or 403, with the role that is needed, or lets the request pass.</summary>
    public async Task InvokeAsync(HttpContext context, RequestDelegate next)
    {
        // A route that declares nothing is nobody's but an owner's.
        var needed = context.GetEndpoint() is { } endpoint ? endpoint.Metadata.GetMetadata<NeededRole>()?.Role ?? OperatorRole.Owner : OperatorRole.Viewer;
        var role = NeededRole.NameOf(needed);
        SignInFinding finding;
        try
        {
            finding = await FindAsync(context);
        }
        catch (ReplicationException exception)
        {
            await RefuseAsync(
                context, StatusCodes.Status503ServiceUnavailable,
                $"Whose token this is cannot be told now, since too few regions answer. The node's own token works all the same; it is in {NodeTokenPlace}. {exception.Message}");
            return;
        }
        catch (SignInUnavailableException exception)
        {
            LogNoProvider(exception.Message);
            await RefuseAsync(
                context, StatusCodes.Status503ServiceUnavailable,
                $"Your sign-in cannot be checked now. Tokens from pim operator add work all the same, and so does the node's own; it is in {NodeTokenPlace}. {exception.Message}");
            return;
        }

        if (finding.Name is not { } name)
        {
            await NoteStrangerAsync(finding, context);
            context.Response.Headers[HeaderNames.WWWAuthenticate] = "Bearer";
            var trouble = finding.Trouble.Length > 0 ? finding.Trouble : "Yours is missing, unknown, revoked or over.";
            await RefuseAsync(
                context, StatusCodes.Status401Unauthorized,
                $"This needs a token with the role {role}, as a bearer token. {trouble} An owner makes one with: pim operator add NAME --role {role}. The node's own token is in {NodeTokenPlace}.");
            return;
        }

        if (finding.Role is not { } has || has < needed)
        {
            var his = finding.Role is { } one ? $"the role {NeededRole.NameOf(one)}" : "no role";
            LogRefused(name, his, context.Request.Method, (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText, role);
            await attempts.AddAsync(name, finding.Role, $"it needs the role {role}", context);
            await RefuseAsync(context, StatusCodes.Status403Forbidden, $"This needs the role {role}, and {name} has {his}. {finding.Trouble}".TrimEnd());
            return;
        }

        if (finding.IsSpare && context.GetEndpoint()?.Metadata.GetMetadata<ActionRoute>() is not null)
        {
            await attempts.AddAsync(name, has, "a spare token gives no orders", context);
            await RefuseAsync(
                context, StatusCodes.Status403Forbidden, $"The spare token {name} gives no orders: it approves those of others. Give this one with a token of your own, and approve it with the spare one.");
            return;
        }

        context.Features.Set(name == OperatorName.OfNodeToken ? Caller.WithNodeToken : new Caller(name, has) { IsSpare = finding.IsSpare });
        await next(context);
    }

    private async Task<SignInFinding> FindAsync(HttpContext context)
    {
        if (BearerToken.Read(context.Request) is not { } token)
            return SignInFinding.Unknown("");
        if (node.Is(token))
            return new SignInFinding(Caller.WithNodeToken.Name, Caller.WithNodeToken.Role);
        if (company.IsOn && SingleSignOn.HasForm(token))
            return await FindSignedInAsync(context);
        if (await operators.FindAsync(token, context.RequestAborted) is { } caller)
            return new SignInFinding(caller.Name, caller.Role) { IsSpare = caller.IsSpare };
        return await operators.FindFormerAsync(token, context.RequestAborted) is { } former
            ? SignInFinding.Unknown($"{former.Name}'s token {former.End}.") with { Former = former }
            : SignInFinding.Unknown("");
    }

    private async Task NoteStrangerAsync(SignInFinding finding, HttpContext context)
    {
        if (BearerToken.Read(context.Request) is null)
            return;
        if (finding.Former is { } former)
            await attempts.AddAsync(former.Name, former.MayActAs, former.RevokedAt is null ? "the token had ended" : "the token was revoked", context);
        if (attempts.IsNews($"{context.Connection.RemoteIpAddress} {finding.Trouble}"))
            LogStranger(context.Connection.RemoteIpAddress, context.Request.Method, (context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText, finding.Trouble);
    }

    private async Task<SignInFinding> FindSignedInAsync(HttpContext context)
    {
        var finding = await company.FindAsync(context);
        if (finding is { Name: { } name, Role: { } role })
        {
            try
            {
                if ((await operators.GetAsync(context.RequestAborted)).FindBar(name) is { } since)
                    return new SignInFinding(name, null, $"An owner keeps {name} out since {since.UtcDateTime:u}, and lets you in again with: pim operator add {name} --role owner.");
                if (role == OperatorRole.Owner)
                    await operators.RememberAsync(name, context.RequestAborted);
            }
            catch (ReplicationException exception)
            {
                // Repairs are needed just when the regions do not answer; the next request tries again.
                LogNotRemembered(name, exception.Message);
            }
        }

        return finding;
    }

    [LoggerMessage(5407, LogLevel.Warning, "{Name} with {Role} asked for {Method} {Route}, which needs the role {Needed}. Nothing was done.")]
    private partial void LogRefused(string name, string role, string method, string? route, string needed);

    [LoggerMessage(5408, LogLevel.Warning, "The company's sign-in of somebody cannot be checked now; named tokens work. {Reason}")]
    private partial void LogNoProvider(string reason);

    [LoggerMessage(5409, LogLevel.Warning, "That {Name} is an owner was not noted down; it is tried again. {Reason}")]
    private partial void LogNotRemembered(string name, string reason);

    [LoggerMessage(5412, LogLevel.Warning, "Somebody at {Address} asked for {Method} {Route} with a token that opens nothing. Nothing was done. {Trouble}")]
    private partial void LogStranger(System.Net.IPAddress? address, string method, string? route, string trouble);

    private static Task RefuseAsync(HttpContext context, int status, string detail) =>
        TypedResults.Problem(detail, statusCode: status).ExecuteAsync(context);
}
