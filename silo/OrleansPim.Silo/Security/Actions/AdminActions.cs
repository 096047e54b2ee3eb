using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.Options;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.Actions;

/// <summary>The pipeline that every admin action passes through: rate limit, two-person approval, audit log, and then the work.</summary>
/// <remarks>Thread-safe. The audit log records that an action was allowed to begin, and not how it ended.</remarks>
internal sealed class AdminActions(
    AuditWriter audit, ApprovalStore approvals, AccountLimit limit, AuditMeter meter, IOptions<NodeOptions> node, IIdSource ids, TimeProvider time)
{
    /// <summary>The member of a refusal that names the pending approval.</summary>
    public const string ApprovalMember = "approval";

    /// <summary>The member of a refusal that tells a program its cause.</summary>
    public const string ReasonMember = "reason";

    /// <summary>Does the work of an action, unless the action has to be approved first.</summary>
    /// <returns>The answer of the work, or the refusal.</returns>
    /// <exception cref="InvalidException">The list or the reason is not acceptable, or too many approvals are pending.</exception>
    /// <exception cref="Replication.Errors.ReplicationException">The limit or the approval cannot be checked now; the work was not begun.</exception>
    public async Task<IResult> RunAsync(AdminAction action, Func<Task<IResult>> work, CancellationToken cancellationToken)
    {
        if (action.IsDryRun)
            return await work();
        var refusal = node.Value.Role == NodeRole.Vault ? await AdmitReadOnlyAsync(action, cancellationToken) : await AdmitAsync(action, cancellationToken);
        return refusal ?? await work();
    }

    private async Task<IResult?> AdmitAsync(AdminAction action, CancellationToken cancellationToken)
    {
        var record = RecordOf(action);
        if (action.Actor.IsProgram)
            return await AdmitProgramAsync(action, record, cancellationToken);
        var (pending, isClaimed) = await AskAsync(action, record, cancellationToken);
        if (pending is not null)
        {
            var instead = record with
            {
                Id = ids.NextId(),
                What = $"ask for a second person ({pending.Id}) to {record.What}",
                IsTold = false,
                Approval = pending.Id,
                Undone = isClaimed ? record.Id : null,
            };
            await audit.AddAsync(instead, cancellationToken);
            return Refuse(pending);
        }

        if (isClaimed)
            await audit.TellAsync(record, cancellationToken);
        else if (action.Kind.Audit == AuditRule.LogHourly)
            await audit.AddRoutineAsync(record, cancellationToken);
        else if (action.Kind.Audit != AuditRule.LogApprovalOnly)
            await audit.AddAsync(record, cancellationToken);
        if (record.IsTold)
            meter.AddAccounts(record.For.Count);
        return null;
    }

    // No person watches a program, so it is refused instead of waiting for an approval. Its actions are routine, and no alert counts them.
    private async Task<IResult?> AdmitProgramAsync(AdminAction action, AuditRecord record, CancellationToken cancellationToken)
    {
        if (!record.HurtsMany)
        {
            await (action.Kind.Audit == AuditRule.LogHourly ? audit.AddRoutineAsync(record, cancellationToken) : audit.AddAsync(record, cancellationToken));
            return null;
        }

        var share = action.Actor.Share;
        var (isWithin, isClaimed) = await ClaimAsync(record, share, cancellationToken);
        if (isWithin)
        {
            await audit.TellAsync(record, cancellationToken);
            return null;
        }

        meter.AddBeyondLimit();
        var refused = record with { Id = ids.NextId(), What = $"was refused: its share of {share} accounts is used up", For = [], IsTold = false, Kind = null };
        await (isClaimed ? audit.AddAsync(refused with { Undone = record.Id }, cancellationToken) : audit.AddRoutineAsync(refused, cancellationToken));
        return new ShareRefusal(
            $"The program {record.By} may suspend, delete or downgrade {share} accounts within 24 hours, and this would be one more. Nothing was changed. "
            + $"Try again later, or ask an owner to run: pim operator grant {record.By} --accounts N");
    }

    // Checks the limit, logs the action (the claim), and checks again. Of concurrent actions at any silos, the one logged later thus counts the earlier ones.
    private async Task<(bool IsWithin, bool IsClaimed)> ClaimAsync(AuditRecord record, int maximum, CancellationToken cancellationToken)
    {
        if (await limit.IsExceededAsync(record, maximum, isClaimed: false, cancellationToken))
            return (false, false);
        await audit.ClaimAsync(record, cancellationToken);
        return (!await limit.IsExceededAsync(record, maximum, isClaimed: true, cancellationToken), true);
    }

    // The vault's process only reads the regions, so it can neither log nor ask for approval. The same request to a silo has done both.
    private async Task<IResult?> AdmitReadOnlyAsync(AdminAction action, CancellationToken cancellationToken)
    {
        if (action.Kind is not { Approval: ApprovalRule.Always, Audit: not AuditRule.LogApprovalOnly })
            return null;
        var record = RecordOf(action);
        var (whom, list) = ScopeOf(action, record);
        return await approvals.IsApprovedAsync(record, whom, list, cancellationToken) ? null : TypedResults.Problem(
            "This action needs two-person approval, which the vault process cannot request. "
            + "Send the same command to a silo first (pim --url), have it approved, and then run it here again.",
            statusCode: StatusCodes.Status412PreconditionFailed);
    }

    // Returns the approval that the action waits for, and whether the rate limit has already written the record to the audit log.
    private async Task<(ApprovalRequest? Pending, bool IsClaimed)> AskAsync(AdminAction action, AuditRecord record, CancellationToken cancellationToken)
    {
        var rule = action.Kind.Approval;
        var (whom, list) = ScopeOf(action, record);
        if (rule is ApprovalRule.Always or ApprovalRule.AlwaysAndOverLimit && await approvals.AskAsync(record, whom, list, cancellationToken) is { } pending)
            return (pending, false);
        if (rule == ApprovalRule.SecondPerson && await approvals.AskSecondPersonAsync(record, whom, list, cancellationToken) is { } waiting)
            return (waiting, false);
        if (rule is ApprovalRule.Never or ApprovalRule.Always || (rule == ApprovalRule.OverLimitUnlessOwner && !AccountLimit.IsFor(record.Role)))
            return (null, false);

        // A long list arrives in parts, and its whole length decides. Otherwise a short last part could run while the others wait for approval.
        var (isWithin, isClaimed) = list?.Digest.Count > limit.Maximum ? (false, false) : await ClaimAsync(record, limit.Maximum, cancellationToken);
        if (isWithin)
            return (null, isClaimed);
        meter.AddBeyondLimit();
        if (rule == ApprovalRule.OverLimitPerList && record.Role != OperatorRole.Support)
            return (await approvals.AskForMoreAsync(record, whom, list, cancellationToken), isClaimed);
        var lifted = record with { What = $"help more than {limit.Maximum} subscribers within an hour" };
        return (await approvals.AskForMoreAsync(lifted, whom: null, list: null, cancellationToken), isClaimed);
    }

    private AuditRecord RecordOf(AdminAction action)
    {
        Check(action);
        var (actor, kind) = (action.Actor, action.Kind);
        var subscribers = kind.Audit == AuditRule.LogHourly ? [] : action.Subscribers.Where(id => SubscriberId.TryParse(id, out _)).Distinct().ToList();
        var reason = action.Reason.Length == 0 ? null : action.Reason;
        return new AuditRecord(ids.NextId(), time.GetUtcNow(), actor.Name, actor.Role, kind.Description, action.Request, reason, subscribers)
        {
            IsTold = kind.Audit == AuditRule.LogAndNotify,
            IsReasonTold = action.IsReasonTold,
            Kind = kind.Category,
            Device = kind.Device is { } device && DeviceId.IsValid(device) ? device : null,
            HurtsMany = kind.HurtsMany,
            Before = kind.Before,
        };
    }

    private static void Check(AdminAction action)
    {
        var mistake = action switch
        {
            { Subscribers.Count: > SubscriberList.MaximumLimit } => $"A list must have at most {SubscriberList.MaximumLimit} subscribers.",
            { Reason.Length: > AuditRecord.MaximumLength } => $"A reason must have at most {AuditRecord.MaximumLength} characters.",

            // A description quotes the request's parameters, such as the reason for accepting a fork.
            _ when !AuditText.IsPlain(action.Reason + action.Kind.Description) =>
                "A reason or a name must have no control characters, and none that change the writing direction.",
            { Reason.Length: 0, Actor.Role: OperatorRole.Support } =>
                $"The role support must give a reason. Use pim --reason TEXT or the header {AdminAction.ReasonHeader}.",
            _ => null,
        };
        if (mistake is not null)
            throw new InvalidException(InvalidReason.Limit, mistake);
    }

    // An approval is bound to one subscriber, to a list, or to neither. A long list takes several requests, and each of them names the whole list.
    private static (string? Whom, ApprovedList? List) ScopeOf(AdminAction action, AuditRecord record)
    {
        var part = ListDigest.Of(record.For);
        var parts = action.ListParts.Length > 0 ? ListDigest.ReadParts(action.ListParts) : [part];
        if (!parts.Contains(part))
        {
            throw new InvalidException(
                InvalidReason.Limit, $"The header {ListDigest.Header} does not match the list in this request. Send the whole list again.");
        }

        return parts.Count == 1 && record.For.Count < 2
            ? (record.For is [var one] ? one : null, null)
            : (null, new ApprovedList(ListDigest.OfParts(parts), [.. record.For.Take(ApprovedList.ShownCount)]));
    }

    private static ProblemHttpResult Refuse(ApprovalRequest asked)
    {
        var who = asked.NeedsTwoOthers
            ? "This action needs approval from two owners, because the node's own token does not identify an operator; with a personal token it needs one. "
            + "Ask both"
            : $"This action needs approval from an owner other than {asked.By}. Ask one";
        var cause = asked.Other is { } other ? $"Admin action {other} was not approved for exactly these subscribers. " : "";
        return TypedResults.Problem(
            $"{cause}{who} to run: pim approve {asked.Id}. Then run the same command again within {ApprovalList.Validity.TotalMinutes:0} minutes.",
            statusCode: StatusCodes.Status412PreconditionFailed,
            extensions: [new(ApprovalMember, asked.Id)]);
    }
}
