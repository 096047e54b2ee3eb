using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Silo.AdminApi.Carrier;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers;
using OrleansPim.Silo.Subscribers.Accounts;

namespace OrleansPim.Silo.AdminApi;

/// <summary>Owners' routes that set a program's share (how many accounts it may lock out in 24 hours), and undo a program's or person's actions.</summary>
internal static class CredentialEndpoints
{
    /// <summary>The most accounts that one undo request processes.</summary>
    public const int BatchLength = 500;

    private static readonly RoundPace Pace = new(SubscriberListEndpoints.MaximumParallel, SubscriberListEndpoints.Patience);

    public static void MapCredentials(this IEndpointRouteBuilder routes)
    {
        routes.MapPut("/operators/{name}/share", GrantAsync).NeedsToAct(OperatorRole.Owner).AddEndpointFilter(new StrictRequest("accounts"));
        routes.MapPost("/operators/{name}/undo", UndoAsync).NeedsToAct(OperatorRole.Owner)
            .AddEndpointFilter(new StrictRequest("since", "until", "after", "dryRun"));
    }

    private static async Task<IResult> GrantAsync(
        string name, int? accounts, OperatorStore operators, AccountLimit limit, TimeProvider time, AdminRequest admin, CancellationToken stop)
    {
        if (accounts is not { } share || share is < 0 or > ProgramShare.Maximum)
            throw new InvalidException(InvalidReason.Limit, $"The parameter accounts must be 0 to {ProgramShare.Maximum}.");

        // Only raising a share needs a second owner's approval.
        var raises = share > (await operators.GetAsync(stop)).ShareOf(name, time.GetUtcNow());
        var approval = raises ? ApprovalRule.Always : ApprovalRule.Never;
        var kind = new ActionKind($"let the program {name} lock out {share} accounts a day", Approval: approval);
        return await admin.RunAsync(kind, async () => await operators.GrantAsync(name, share, isApproved: raises, stop)
            ? TypedResults.Ok(new ProgramShare(share, await limit.CountAsync(new Caller(name, OperatorRole.Program), time.GetUtcNow(), stop) ?? 0))
            : TypedResults.Problem($"No program named {name} has a valid token.", statusCode: StatusCodes.Status404NotFound));
    }

    // An undo may suspend accounts again or lower their plans, so it needs two owners. All its batches share one approval.
    private static Task<IResult> UndoAsync([AsParameters] UndoCall call, AuditLog log, ActionUndo undo, SubscriberRound round, CancellationToken stop)
    {
        var period = new UndoPeriod(call.Name, TimeOf(call.Since, "since"), call.Until is null ? null : TimeOf(call.Until, "until"));
        if (period.Until < period.Since)
            throw new InvalidException(InvalidReason.Argument, "The period ends before it begins.");
        var (isDryRun, end) = (call.DryRun is true, period.Until is { } until ? $" until {until.UtcDateTime:u}" : "");
        var whole = new ActionKind($"undo the actions of {call.Name} since {period.Since.UtcDateTime:u}{end}", Approval: ApprovalRule.Always);
        return call.Admin.RunAsync(whole, [], isDryRun, async () =>
        {
            var actions = await ActionHistory.ReadAsync(log, period, call.After, stop);
            List<string> ids = [.. actions.Select(account => account.Key).Order(StringComparer.Ordinal).Take(BatchLength)];
            var batch = new ActionKind("undo earlier admin actions", AuditRule.LogAndNotify) { Category = AccountOrderKinds.UndoActions };
            return await call.Admin.RunAsync(batch, ids, isDryRun || ids.Count == 0, async () => TypedResults.Ok(new UndonePage(
                await round.AskAsync(
                    ids,
                    Pace,
                    (id, token) => undo.RunAsync(SubscriberId.Parse(id), actions[id], isDryRun, token),
                    static (id, failure) => new UndoneAccount(id, [], [], failure),
                    stop),
                actions.Count > ids.Count ? ids[^1] : null)));
        });
    }

    private static DateTimeOffset TimeOf(string? text, string name) => RestoreTime.Read(text ?? "")
        ?? throw new InvalidException(InvalidReason.Argument, $"The parameter {name} must be a time such as 2026-03-01T12:00:00Z.");

    private sealed record UndoCall(string Name, string? Since, string? Until, string? After, bool? DryRun, AdminRequest Admin);
}
