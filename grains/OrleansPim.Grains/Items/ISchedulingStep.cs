using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.Items;

/// <summary>What scheduling adds to one request. <see cref="ItemChanges"/> starts the step only if <see cref="GuestFilter"/> selects the request.</summary>
internal interface ISchedulingStep
{
    /// <summary>The request with the bodies that the latest preparation has rewritten.</summary>
    ChangeRequest Request { get; }

    /// <summary>The count of condemnations before the latest preparation wrote content; <see langword="null"/> if it wrote none.</summary>
    long? CondemnationsSeen { get; }

    /// <summary>Adds the messages to the request's entry, or returns a reason to refuse the request.</summary>
    /// <exception cref="OutdatedPreparationException">The caller must call <see cref="PrepareAsync"/>, and decide the request again.</exception>
    StoredRefusal? Amend(SubscriberState state, EntryContent entry);

    /// <summary>Reads the bodies and plans the messages, which a decision cannot wait for.</summary>
    /// <exception cref="UnavailableException">Other changes have outdated too many preparations.</exception>
    Task PrepareAsync(long arrivedAt, CancellationToken cancellationToken);

    /// <summary>Starts the delivery, once the request has its result.</summary>
    Task FinishAsync(ChangeResult result, CancellationToken cancellationToken);
}

/// <summary>Leaves a decision whose preparation no longer fits the state. Unlike a refusal, it needs no confirmation by a quorum: no caller sees it.</summary>
#pragma warning disable CA1032, CA1064 // It never leaves the grain, and carries nothing.
internal sealed class OutdatedPreparationException : Exception;
#pragma warning restore CA1032, CA1064
