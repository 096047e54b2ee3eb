using OrleansPim.Grains.Holds;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Ledger;

/// <summary>Checks the caller's credential in the state that a change is decided against (rule L6).</summary>
/// <remarks>
/// <para>
/// <see cref="SubscriberChanges"/> passes every decision through <see cref="Decide"/>. An accepted decision is chained to the state that authorized it, so it
/// commits only if no revocation came first, in any cluster. A refusal is a decision without an entry, and is confirmed like any other (rule L5). It needs no
/// entry to be final, because a revoked stamp never returns, and a device never regains the right to own the account.
/// </para>
/// <para>
/// The credential of a share's recipient is in another ledger, and no commit spans both. That ledger is read linearizably just before each decision. So a
/// change can overlap the revocation of a recipient's device only by the time that its decision and commit take.
/// </para>
/// </remarks>
internal readonly struct ChangeAuthorization
{
    private readonly CallerCredential? _credential;

    // Null unless the credential is another subscriber's.
    private readonly bool? _isValidElsewhere;

    private readonly bool _isForPerson;

    private ChangeAuthorization(CallContext context, bool? isValidElsewhere) =>
        (_credential, _isForPerson, _isValidElsewhere) = (context.Credential, context.IsForPerson, isValidElsewhere);

    private bool IsSuspendedElsewhere { get; init; }

    private bool IsAboutPhotos { get; init; }

    /// <summary>Reads the credential of the current call. The credential of another subscriber is checked at that subscriber's grain.</summary>
    /// <param name="own">The subscriber whose ledger is changed.</param>
    /// <param name="findSubscriber">Returns another subscriber's grain; <see langword="null"/> if none can be reached.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="UnavailableException">The other subscriber's ledger cannot be read.</exception>
    /// <exception cref="InvalidException">The credential is of another subscriber, and the call is not one of a share's recipient.</exception>
    public static async ValueTask<ChangeAuthorization> ReadAsync(
        SubscriberId own, Func<SubscriberId, ISubscriberGrain>? findSubscriber, CancellationToken cancellationToken)
    {
        var context = CallContext.Current;
        if (context.Credential is not { } credential || credential.Subscriber == own)
            return new ChangeAuthorization(context, null) { IsAboutPhotos = ReadAuthorization.IsAboutPhotos(own) };
        if (ReadAuthorization.BasisAt(own) != CallBasis.Pass)
            throw ReadAuthorization.Stranger();
        var other = findSubscriber?.Invoke(credential.Subscriber) ?? throw new UnavailableException("The credential of another subscriber cannot be checked.");

        // The read is made without the credential. With it, a deleted account would refuse the read, and a retry would not get its first result.
        CallContext.DropCredential();
        var info = await other.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
        if (PhotoScope.Limits(credential, info))
            throw PhotoScope.Refusal();
        var isSuspended = info.Status == AccountStatus.Suspended;
        return new ChangeAuthorization(context, !isSuspended && credential.IsValidIn(info)) { IsSuspendedElsewhere = isSuspended };
    }

    /// <summary>Refuses every credential. Call it first in a change that only an operator may make.</summary>
    /// <exception cref="InvalidException">The call has a credential.</exception>
    public static void RequireOperator()
    {
        if (CallContext.Current.Credential is not null)
            throw new InvalidException(InvalidReason.NotAuthorized, "Only an operator can make this change.");
    }

    /// <summary>Returns the decider's decision if the credential allows it, and otherwise a decision whose answer throws.</summary>
    /// <param name="state">The state, including the entries that wait for a commit.</param>
    /// <param name="time">The time of the entry.</param>
    /// <param name="requestId">The idempotency key.</param>
    /// <param name="author">The author of the entry.</param>
    /// <param name="decide">The decider.</param>
    public Decision<TResult> Decide<TResult>(
        SubscriberState state, DateTimeOffset time, RequestId requestId, DeviceId author, Func<SubscriberState, DateTimeOffset, Decision<TResult>> decide)
    {
        if (_credential is not { } credential)
            return decide(state, time);
        var device = _isValidElsewhere is null ? state.FindDevice(credential) : null;
        var isValid = _isValidElsewhere ?? device is not null;
        if (IsSuspendedElsewhere && state.Requests.Find(requestId) is null)
            return Refuse<TResult>(AccountSuspension.Refusal());
        if (!isValid && state.Requests.Find(requestId) is null)
            return Refuse<TResult>(_isValidElsewhere is null ? DeletedAccount.Revoked(state) : CallerCredential.Revoked());
        if (device is not null && !_isForPerson && TotalLossHold.IsSet(state) && state.Requests.Find(requestId) is null)
            return Refuse<TResult>(TotalLossHold.Refusal());
        if (device is { Scope: not DeviceScope.Everything } && !IsAboutPhotos)
            return Refuse<TResult>(PhotoScope.Refusal());
        var decision = decide(state, time);
        if (device is { Scope: DeviceScope.AddPhotos } && PhotoScope.LosesPhoto(state, decision.Mutations))
            return Refuse<TResult>(PhotoScope.RemovalRefusal());
        if (isValid && HasRight(credential, device, author, decision.NeedsOwner))
            return decision;
        if (state.Requests.Find(requestId) is null)
            return Refuse<TResult>(new InvalidException(InvalidReason.NotAuthorized, "Only a password that owns the account can make this change."));

        // Rule L4: the request was authorized when it committed, so a retry gets its first result. A further entry, such as the next step of a restore,
        // is not authorized. InvalidException would tell the caller that nothing changed.
        return decision.Content is null
            ? decision
            : Refuse<TResult>(new UnknownOutcomeException("The request was committed in part or in whole, and its credential no longer allows more."));
    }

    // A recipient has no device in this state, and writes only in its own name.
    private static bool HasRight(CallerCredential credential, DeviceInfo? device, DeviceId author, bool? needsOwner) => device is null
        ? author == DeviceId.OfPerson(credential.Subscriber) && needsOwner is not true
        : device.Owns() || !(needsOwner ?? (author == DeviceId.Administration && author != device.Id));

    private static Decision<TResult> Refuse<TResult>(PimException refusal) => new(null, _ => throw refusal);
}
