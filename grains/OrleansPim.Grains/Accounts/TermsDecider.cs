using System.Text;
using OrleansPim.Grains.Scheduling;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Accounts;

/// <summary>Decides the changes of an account's status and plan. Pure.</summary>
internal static class TermsDecider
{
    /// <summary>Validates a change.</summary>
    /// <exception cref="InvalidException">A value is out of range.</exception>
    public static void Check(AccountChange change)
    {
        (change as SetPlan)?.Plan.Check();
        if (change is SuspendAccount { Suspension.By: var by } && (by.Length is 0 or > AccountSuspension.MaximumNameLength || !Ascii.IsValid(by)))
            throw new InvalidException(InvalidReason.Argument, $"The author's name must have 1 to {AccountSuspension.MaximumNameLength} ASCII characters.");
    }

    /// <returns>The number of dropped messages.</returns>
    public static Decision<int> Decide(SubscriberState state, RequestId requestId, AccountChange change, DateTimeOffset time = default)
    {
        if (state.Requests.Find(requestId) is { } done && RequestKinds.Expect(done.Result, RequestKind.Account) is not null)
            return Decision<int>.Nothing(0);
        var terms = state.Stored.Terms ?? new StoredTerms();
        return change switch
        {
            SetPlan set => Store(state, terms.With(set.Plan)),
            DropOutbox => Drop(state, time),
            PublishStatus => Decision<int>.Nothing(0).EvenIfDeleted(),

            // The suspension of a deleted account applies after its return.
            SuspendAccount suspend => Store(state, Suspend(terms, suspend)).EvenIfDeleted(),
            ResumeAccount { IsByProgram: true } when terms.Suspension is { IsByProgram: false } =>
                Refuse(InvalidReason.NotAuthorized, "A person has suspended the account, so a program cannot resume it."),
            ResumeAccount resume => Store(state, Resume(terms, resume)).EvenIfDeleted(),
            SetNumber set => NumberDecider.Decide(state, set, time),
            ForgetPerson forget => AccountErasure.DecideForgetting(state, forget.Person),
            SetRecycled { IsRecycled: true } when !terms.IsRecycled && !state.IsDeleted =>
                Refuse(InvalidReason.NotDeleted, "The account is not deleted. Delete it before you recycle its number."),
            SetRecycled set => Store(state, new StoredTerms(terms) { IsRecycled = set.IsRecycled }).EvenIfDeleted(),
            _ => Refuse(InvalidReason.Argument, "This version does not support the change."),
        };
    }

    /// <summary>Adds the plan, the generation and the number to the entry that creates a subscriber.</summary>
    public static Decision<ProvisionResult> AddTo(Decision<ProvisionResult> creation, ProvisionRequest request, DateTimeOffset time)
    {
        if (request is { Plan: null, Generation: 0, Number: null } || creation.Content is not { } bytes)
            return creation;
        var content = EntryContent.Parser.ParseFrom(bytes.Span);
        foreach (var replaced in content.Mutations.Select(mutation => mutation.AccountRecordReplaced).OfType<AccountRecordReplaced>())
        {
            replaced.Subscriber.Terms = new StoredTerms { Generation = request.Generation }.With(request.Plan ?? AccountPlan.Default);
            if (request.Number is { } number)
                NumberDecider.ApplyToNew(replaced.Subscriber, number, time);
        }

        return Decision<ProvisionResult>.Commit(content, creation.Answer);
    }

    private static StoredTerms Suspend(StoredTerms terms, SuspendAccount change)
    {
        var (asked, since) = (change.Suspension, change.Suspension.Since.ToUnixTimeMilliseconds());
        var isCovered = terms.Suspension is { } present && (!present.IsByProgram || asked.IsByProgram);
        return isCovered || (change.IsListed && since == terms.EndedUnixMs)
            ? terms
            : new StoredTerms(terms) { Suspension = new StoredSuspension { SinceUnixMs = since, By = asked.By, IsByProgram = asked.IsByProgram } };
    }

    private static StoredTerms Resume(StoredTerms terms, ResumeAccount change) =>
        new(terms) { Suspension = null, EndedUnixMs = change.Listed?.ToUnixTimeMilliseconds() ?? terms.EndedUnixMs };

    private static Decision<int> Store(SubscriberState state, StoredTerms terms)
    {
        if (terms.Equals(state.Stored.Terms ?? new StoredTerms()))
            return Decision<int>.Nothing(0);
        var record = AccountRecord.Copy(state);
        record.Terms = terms;
        return Decision<int>.Commit(AccountRecord.ToEntry(record, RequestKind.Account), _ => 0);
    }

    // Removes only the jobs. The outbox's round stays open until the sweeper finds the outbox empty.
    private static Decision<int> Drop(SubscriberState state, DateTimeOffset time)
    {
        var jobs = state.Scheduling.AllJobs().Where(job => !job.IsNotice).ToList();
        if (jobs.Count == 0)
            return Decision<int>.Nothing(0);
        var change = new SchedulingChanged { RemovedJobs = { jobs.Select(job => job.Id) } };
        var content = new EntryContent { Result = new RequestResult { Kind = RequestKind.Account }, Mutations = { change.ToMutation() } };
        content.Mutations.AddRange(DeliveryNotices.OfDropped(jobs, NoticeReason.Dropped, time));
        return Decision<int>.Commit(content, _ => jobs.Sum(OutboxRules.CountWaiting));
    }

    private static Decision<int> Refuse(InvalidReason reason, string message) =>
        new Decision<int>(null, _ => throw new InvalidException(reason, message)).EvenIfDeleted();
}
