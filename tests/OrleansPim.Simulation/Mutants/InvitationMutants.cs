namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of the outbox and of the receiver of invitations.</summary>
internal static class InvitationMutants
{
    private const string Scheduling = "../OrleansPim.Grains/Scheduling/";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        Of("index not written before the commit", new MutantEdit(Scheduling + "OutboxJobs.cs",
            "if (_indexed == round)",
            "if (MUTANT || _indexed == round)")),
        Of("job committed in a round that has ended", new MutantEdit(Scheduling + "OutboxJobs.cs",
            "if (scheduling.Round != prepared.Round ||",
            "if ((!MUTANT && scheduling.Round != prepared.Round) ||")),
        Of("index cleared for a round that has not ended", new MutantEdit(Scheduling + "OutboxDelivery.cs",
            "new PendingOutbox(context.Subscriber.Id, state.Round)",
            "new PendingOutbox(context.Subscriber.Id, state.Round + (MUTANT ? 1 : 0))")),
        Of("addition joins a batch that is being written", new MutantEdit(Scheduling + "SiloShard.cs",
            "_open = _open == batch ? null : _open;",
            "_open = _open == batch && !(MUTANT && batch.Writing is null) ? null : _open;")),
        Of("silo's next write removes rounds that have not ended", new MutantEdit(Scheduling + "SiloShard.cs",
            "_entries.Where(entry => entry.Value)",
            "_entries.Where(entry => MUTANT || entry.Value)")),
        Of("sweeper removes a round that has not ended", new MutantEdit(Scheduling + "OutboxSweeper.cs",
            "return wait is null;",
            "return wait is null || (MUTANT && wait == TimeSpan.Zero);")),
        Of("received ids not checked", new MutantEdit(Scheduling + "MessageReceiver.cs",
            "if (situation.IsRepeat)",
            "if (situation.IsRepeat && !MUTANT)")),
        Of("new message id for a retry", new MutantEdit(Scheduling + "OutboxPass.cs",
            "new OutgoingMessage(IdOf(job, position),",
            "new OutgoingMessage(MUTANT && !OutboxRules.IsNew(job) ? context.NextId() : IdOf(job, position),")),
        Of("lease ignored", new MutantEdit(Scheduling + "OutboxRules.cs",
            "return held.Lease == ownLease ?",
            "return MUTANT || held.Lease == ownLease ?")),
        Of("job's entry takes the lease of another activation", new MutantEdit(Scheduling + "OutboxLease.cs",
            "if (state.Jobs.Count > 0 || state.Delivery is { Lease.IsEmpty: false })",
            "if (!MUTANT && (state.Jobs.Count > 0 || state.Delivery is { Lease.IsEmpty: false }))")),
        Of("mail not recorded before the next mail", new MutantEdit(Scheduling + "OutboxPass.cs",
            "mustRecord: results.Mails > 0",
            "mustRecord: !MUTANT && results.Mails > 0")),
        Of("unmarked changes send", new MutantEdit(Scheduling + "ScheduledChanges.cs",
            "EventChange.IsMarked(request))",
            "EventChange.IsMarked(request = !MUTANT ? request : request with\n"
            + "        {\n"
            + "            Changes = [.. request.Changes.Select(change => change is PutItem put ? put with { Scheduling = new() } : change)],\n"
            + "        }))")),
        Of("void jobs are sent", new MutantEdit(Scheduling + "OutboxPass.cs",
            "IsVoid(message.Job, state) ||",
            "(!MUTANT && IsVoid(message.Job, state)) ||")),
        Of("order for a recipient ignored", new MutantEdit(Scheduling + "OutboxPass.cs",
            ": _behind.Contains((message.Job.Uid, message.Recipient)) ||",
            ": (!MUTANT && _behind.Contains((message.Job.Uid, message.Recipient))) ||")),
        Of("deferred mail counts as sent", new MutantEdit(Scheduling + "MessageSender.cs",
            "MailOutcome.Refused => DeliveryResult.Refused,",
            "MailOutcome.Refused => DeliveryResult.Refused,\n            MailOutcome.Deferred when MUTANT => DeliveryResult.Mailed,")),
    ];

    private static Mutant Of(string name, MutantEdit edit) => new($"outbox: {name}", edit) { IsOfInvitations = true };
}
