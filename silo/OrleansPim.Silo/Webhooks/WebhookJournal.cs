using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Webhooks;

/// <summary>The durable record of the notifications that may be undelivered, shared by all silos of a deployment. Immutable.</summary>
/// <remarks>
/// The ledgers already hold every change with its time, so the journal needs only times. Invariant: an undelivered change is not older than the mark of its
/// silo, than <see cref="Due"/>, or than the time of a <see cref="Running"/> catch-up that has not passed its subscriber. A silo's mark is removed only by a
/// write that moves it to <see cref="Due"/>, and that only by a write that starts a catch-up. So every such change is found by a catch-up that starts later.
/// </remarks>
/// <param name="Silos">The silos that have not signed off.</param>
internal sealed record WebhookJournal(IReadOnlyList<SiloMark> Silos)
{
    private static readonly WebhookJournal Unused = new([]);

    /// <summary>The time from which the next catch-up must send all changes.</summary>
    public DateTimeOffset? Due { get; init; }

    /// <summary>The catch-up in progress.</summary>
    public CatchUp? Running { get; init; }

    /// <summary>The latest full restore or forced recovery for which a catch-up was requested.</summary>
    public Guid? Recovery { get; init; }

    public static SharedDocument<WebhookJournal> In(DocumentPool documents) => new(documents, "trust/webhooks", Unused);

    /// <summary>Requests a catch-up for changes that a process other than a silo has committed. It does nothing where no silo has used webhooks.</summary>
    /// <exception cref="ReplicationException">The request was not stored, or the outcome is unknown.</exception>
    public static Task RequestCatchUpAsync(DocumentPool documents, DateTimeOffset since, CancellationToken cancellationToken) =>
        In(documents).ChangeAsync(journal => ReferenceEquals(journal, Unused) ? journal : journal.Owing(since), cancellationToken);

    // Makes the next catch-up include all changes since a time. Null changes nothing.
    public WebhookJournal Owing(DateTimeOffset? since) => since is null || Due <= since ? this : this with { Due = since };

    /// <summary>Removes the silos that are gone, and leaves their undelivered changes to a catch-up.</summary>
    public WebhookJournal Without(Func<SiloMark, bool> isGone) =>
        Silos.Where(isGone).Aggregate(this, (journal, silo) => journal.Owing(silo.Mark)) with { Silos = [.. Silos.Where(silo => !isGone(silo))] };

    /// <summary>Requests a catch-up of all subscribers once for each recovery, which may have changed any account and lost the journal.</summary>
    public WebhookJournal After(Guid? recovery) =>
        recovery is null || recovery == Recovery ? this : Owing(DateTimeOffset.UnixEpoch) with { Recovery = recovery };

    /// <summary>Gives a silo the catch-up that has lost its runner, or else starts the one that is due.</summary>
    public WebhookJournal ClaimedBy(Guid silo) => (Running, Due) switch
    {
        ({ } running, _) => Silos.Any(one => one.Id == running.Runner) ? this : this with { Running = running with { Runner = silo } },
        (null, { } due) => this with { Running = new CatchUp(silo, due, Cursor: null), Due = null },
        _ => this,
    };
}

/// <summary>One run of one silo.</summary>
/// <param name="Id">Random for each start.</param>
/// <param name="Place">The machine, folder and port, which only one process can have at a time.</param>
/// <param name="Beat">Counts the silo's writes, so that others can tell without a shared clock whether it lives.</param>
/// <param name="Mark">Its <see cref="WebhookQueue.LowWaterMark"/>.</param>
internal sealed record SiloMark(Guid Id, string Place, long Beat, DateTimeOffset Mark);

/// <summary>A pass over all subscribers that notifies the receiver of those that have changed since a time.</summary>
/// <param name="Runner">The silo that runs it.</param>
/// <param name="Since">The time.</param>
/// <param name="Cursor">The last subscriber that is done; <see langword="null"/> at the start.</param>
internal sealed record CatchUp(Guid Runner, DateTimeOffset Since, string? Cursor);
