using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Admin routes that manage operators, their roles and their tokens.</summary>
internal static class OperatorEndpoints
{
    /// <summary>The default lifetime of a token, in days.</summary>
    public const int DefaultDays = 90;

    /// <summary>The maximum lifetime of a token, in days.</summary>
    public const int MaximumDays = 366;

    public static void MapOperators(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/operators", ListAsync).Needs(OperatorRole.Viewer);
        routes.MapPost("/operators/{name}", AddAsync).NeedsToAct(OperatorRole.Owner);
        routes.MapPost("/operators/{name}/spare", AddSpareAsync).NeedsToAct(OperatorRole.Owner);
        routes.MapDelete("/operators/{name}", RevokeAsync).NeedsToAct(OperatorRole.Owner);
        routes.MapPost("/token", RenewTokenAsync).NeedsToAct(OperatorRole.Owner);
    }

    // The response omits the new token: only users who can read the node's data folder may have it.
    private static Task<IResult> RenewTokenAsync(BearerToken token, AdminRequest admin) =>
        admin.RunAsync(new ActionKind("change the node's own token"), () => token.TryRenew()
            ? TypedResults.NoContent()
            : TypedResults.Problem(
                "The token is set in the configuration. Set a new one in Pim:Admin:Token on all silos and the vault process, "
                + "then restart them one at a time; the others keep serving.",
                statusCode: StatusCodes.Status412PreconditionFailed));

    private static async Task<Ok<IReadOnlyList<OperatorFigures>>> ListAsync(OperatorStore operators, TimeProvider time, CancellationToken cancellationToken)
    {
        var (now, list) = (time.GetUtcNow(), await operators.GetAsync(cancellationToken));
        return TypedResults.Ok<IReadOnlyList<OperatorFigures>>(
        [
            .. list.Entries.Select(one => new OperatorFigures(
                one.Name, one.IsSpare ? OperatorFigures.Spare : NeededRole.NameOf(one.Role), one.IsValid(now), one.NamedAt, one.NamedBy, one.EndsAt, one.RevokedAt)
            {
                OpenedAt = one.OpenedAt,
                Share = one.Role == OperatorRole.Program ? one.Share : null,
            }),

            // Owners who signed in through SSO have no stored token, but can be revoked, so they are listed too.
            .. list.SignedIn.Where(one => now < one.CountsUntil || one.RevokedAt is not null).Select(one => new OperatorFigures(
                one.Name, NeededRole.NameOf(OperatorRole.Owner), one.RevokedAt is null, one.RememberedAt, OperatorFigures.Company, one.CountsUntil, one.RevokedAt)),
        ]);
    }

    private static async Task<IResult> AddAsync(
        string name, string role, int? days, HttpContext http, OperatorStore operators, AccountControl control, TimeProvider time, AdminRequest admin,
        CancellationToken cancellationToken)
    {
        var by = Caller.Of(http).Name;
        var asks = NeededRole.Find(role) is { } wanted
            && (wanted == OperatorRole.Owner || (await operators.GetAsync(cancellationToken)).NeedsApproval(name, wanted, by, time.GetUtcNow()));
        var approval = asks ? ApprovalRule.Always : ApprovalRule.Never;
        return await admin.RunAsync(new ActionKind($"give {name} a token with the role {role}", Approval: approval), async () =>
        {
            Check(name);
            if (NeededRole.Find(role) is not { } known)
            {
                var roles = string.Join(", ", Enum.GetValues<OperatorRole>().Select(NeededRole.NameOf));
                throw new InvalidException(InvalidReason.Limit, $"Unknown role '{role}'. Valid roles: {roles}.");
            }

            // Version 0.5.0 cannot read a list that has this role.
            if (known == OperatorRole.Program)
                control.RequireUpgrade();
            var validity = days ?? DefaultDays;
            if (validity is < 1 or > MaximumDays)
                throw new InvalidException(InvalidReason.Limit, $"A token must be valid for 1 to {MaximumDays} days.");
            var token = await (asks
                ? operators.AddAsync(name, known, by, TimeSpan.FromDays(validity), cancellationToken)
                : operators.AddUnapprovedAsync(name, known, by, TimeSpan.FromDays(validity), cancellationToken));
            return Answer(name, role, token, validity);
        });
    }

    private static Task<IResult> AddSpareAsync(
        string name, HttpContext http, OperatorStore operators, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"make the spare token {name}", Approval: ApprovalRule.Always), async () =>
        {
            Check(name);
            return Answer(name, OperatorFigures.Spare, await operators.AddSpareAsync(name, Caller.Of(http).Name, cancellationToken), days: 0);
        });

    private static void Check(string name)
    {
        if (!OperatorName.IsValid(name))
            throw new InvalidException(InvalidReason.Limit,
                $"A name must have 1 to {OperatorName.MaximumLength} characters from a-z 0-9 . _ @ - and must not be {OperatorName.OfNodeToken}.");
    }

    private static Results<Created<OperatorAdded>, ProblemHttpResult> Answer(string name, string role, string? token, int days) => token is null
        ? TypedResults.Problem($"{name} already has a token. Revoke it first, or choose another name.", statusCode: StatusCodes.Status409Conflict)
        : TypedResults.Created("/admin/operators", new OperatorAdded(name, role, token, days));

    private static Task<IResult> RevokeAsync(string name, OperatorStore operators, StaffLinks links, AdminRequest admin, CancellationToken cancellationToken) =>
        admin.RunAsync(new ActionKind($"revoke the token of {name}"), async () =>
        {
            // The token ends first, so that its holder makes no further link, and nothing delays the revocation.
            var isKnown = await operators.RevokeAsync(name, cancellationToken);

            // Staff who sign in through SSO are not listed unless they are owners, but they have seen links too.
            if (await WithdrawLinksAsync(name, links, cancellationToken) is { } cause)
            {
                var state = isKnown ? $"The access of {name} is revoked" : $"There is no operator named {name}";
                return TypedResults.Problem(
                    $"{state}, but one-time links that {name} has seen may still work. Repeat the command. {cause}",
                    statusCode: StatusCodes.Status503ServiceUnavailable);
            }

            if (!isKnown)
                return RefuseUnknown(name);
            return Results.NoContent();
        });

    private static ProblemHttpResult RefuseUnknown(string name) => TypedResults.Problem(
        $"There is no operator named {name}. Any unused links that were shown to this name have ended. "
        + $"If the person signs in through SSO, remove the role at the identity provider, and run: pim operator devices {name}",
        statusCode: StatusCodes.Status404NotFound);

    // Returns why links may remain, or null.
    private static async Task<string?> WithdrawLinksAsync(string name, StaffLinks links, CancellationToken cancellationToken)
    {
        try
        {
            var failed = await links.WithdrawSeenByAsync(name, cancellationToken);
            return failed.Count == 0 ? null : $"Accounts that cannot be changed now: {failed.Count}, such as {failed[0]}.";
        }
        catch (ReplicationException exception)
        {
            return $"The audit log cannot be read: {exception.Message}";
        }
    }
}
