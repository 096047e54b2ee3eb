using OrleansPim.Grains.Holds;
using OrleansPim.Grains.State;

namespace OrleansPim.Grains.Ledger;

/// <summary>Checks the caller's credential in each state that is given to a reader (rule L10).</summary>
/// <remarks>
/// <para>
/// <see cref="SubscriberLedger"/> passes every state through <see cref="Admits"/>, so a new read is checked without any code of its own. The check needs only
/// the devices and the account record, which a summary contains. It thus costs no region request, unless it fails: a stale state may lack a new device, so
/// only a linearizable read refuses.
/// </para>
/// <para>
/// Another subscriber's credential is refused, unless the call has named its <see cref="CallBasis"/>. Its validity is then checked at that subscriber's
/// grain, by <see cref="RequireAsync"/> or by <see cref="ChangeAuthorization"/>. Not thread-safe: all calls on the grain's scheduler.
/// </para>
/// </remarks>
internal sealed class ReadAuthorization(SubscriberLedger subscriber)
{
    // Not part of the CallContext, because no caller may set it.
    private static readonly AsyncLocal<(SubscriberId Of, CallBasis Basis)?> Named = new();
    private static readonly AsyncLocal<SubscriberId?> AboutPhotos = new();

    /// <inheritdoc cref="SubscriberChanges.FindSubscriber"/>
    public Func<SubscriberId, ISubscriberGrain>? FindSubscriber { get; set; }

    /// <summary>Whether a 0.5.0 process may still run. It reads other people's busy time and addresses with the credential of the person who asks.</summary>
    public bool ServesVersion5 => !subscriber.Settings.Regions.RequiresReader6;

    /// <summary>Clears the <see cref="CallBasis"/> and the photo permission, which a call within one process may inherit from its caller.</summary>
    public static void BeginCall() => (Named.Value, AboutPhotos.Value) = (null, null);

    /// <summary>The basis that the current call has named at a subscriber's grain.</summary>
    public static CallBasis BasisAt(SubscriberId id) => Named.Value is { } named && named.Of == id ? named.Basis : CallBasis.Credential;

    /// <summary>Whether the current call is open to a subscriber's devices that reach only photos.</summary>
    public static bool IsAboutPhotos(SubscriberId id) => AboutPhotos.Value == id;

    /// <summary>Whether the reads of the current call are checked at a subscriber's grain.</summary>
    public static bool AppliesAt(SubscriberId id) => CallContext.Current.Credential is not null && BasisAt(id) is not (CallBasis.Decision or CallBasis.Pass);

    /// <summary>Creates the error for a credential of another subscriber.</summary>
    public static InvalidException Stranger() => new(InvalidReason.NotAuthorized, "The credential is of another account, and no share allows this call.");

    /// <summary>Whether the caller may read a state. If not, the caller of this method must read again, linearizably.</summary>
    /// <exception cref="InvalidException">The read was linearizable, and the credential is revoked or a stranger's.</exception>
    /// <exception cref="UnavailableException">The read was linearizable, and devices are on hold (rule L8).</exception>
    public bool Admits(SubscriberState state, ReadConsistency consistency)
    {
        var refusal = FindRefusal(state, CallContext.Current);
        return refusal is not null && consistency == ReadConsistency.Linearizable ? throw refusal : refusal is null;
    }

    /// <summary>Checks the credential now, for a call that would otherwise read nothing here, or whose caller is a share's recipient.</summary>
    /// <inheritdoc cref="Admits" path="/exception"/>
    public async ValueTask RequireAsync(CancellationToken cancellationToken)
    {
        if (CallContext.Current.Credential is not { } credential)
            return;
        if (credential.Subscriber == subscriber.Id || BasisAt(subscriber.Id) == CallBasis.Credential)
            await subscriber.ReadOutlineAsync(ReadConsistency.Bounded, cancellationToken);
        else
            await RequireRecipientAsync(cancellationToken);
    }

    /// <summary>Checks another subscriber's credential at that subscriber's grain, which also applies its own hold and status.</summary>
    /// <inheritdoc cref="Admits" path="/exception"/>
    public async ValueTask RequireRecipientAsync(CancellationToken cancellationToken)
    {
        if (CallContext.Current.Credential is not { } credential || credential.Subscriber == subscriber.Id)
            return;
        var own = FindSubscriber?.Invoke(credential.Subscriber) ?? throw new UnavailableException("The credential of another subscriber cannot be checked.");

        // A silo before 0.6.0 answers without a check.
        var info = await own.GetInfoAsync(ReadConsistency.Bounded, cancellationToken);
        if (!credential.IsValidIn(info) && !credential.IsValidIn(info = await own.GetInfoAsync(ReadConsistency.Linearizable, cancellationToken)))
            throw CallerCredential.Revoked();
        if (PhotoScope.Limits(credential, info))
            throw PhotoScope.Refusal();
    }

    /// <summary>Opens the rest of the calling <see langword="async"/> method to the subscriber's devices that reach only photos.</summary>
    /// <param name="isAllowed">Whether the call reads and changes nothing else.</param>
    public void AllowPhotoDevice(bool isAllowed = true)
    {
        if (isAllowed)
            AboutPhotos.Value = subscriber.Id;
    }

    /// <summary>The caller, if it is a device of this subscriber that reaches only photos.</summary>
    public DeviceId? FindPhotoDevice(SubscriberState state) => CallContext.Current.Credential is { } credential && credential.Subscriber == subscriber.Id
        && state.Devices.GetValueOrDefault(credential.Device.Value) is { Scope: not 0 } ? credential.Device : null;

    /// <summary>Names a basis on which another subscriber makes the rest of the calling <see langword="async"/> method.</summary>
    /// <param name="basis">The basis.</param>
    /// <param name="holder">The only subscriber to whom it applies; <see langword="null"/> for any.</param>
    public void AllowRecipient(CallBasis basis, SubscriberId? holder = null)
    {
        if (CallContext.Current.Credential is { Subscriber: var caller } && caller != subscriber.Id && caller == (holder ?? caller))
            Named.Value = (subscriber.Id, basis);
    }

    /// <summary>For the rest of the calling <see langword="async"/> method, only the decision checks the subscriber's own credential (rule L6).</summary>
    /// <remarks>A refusal by a read would say that nothing changed, although an earlier step or attempt may be committed.</remarks>
    public void LeaveToDecision()
    {
        if (CallContext.Current.Credential?.Subscriber == subscriber.Id)
            Named.Value = (subscriber.Id, CallBasis.Decision);
    }

    private static bool HasGrant(SubscriberState state, SubscriberId holder, bool writes) => !state.IsDeleted && state.Stored.Grants.Any(grant =>
        grant.With == holder.Value && StoredShares.Judge(state, grant) == ShareStanding.Open
        && !(writes && grant.ToInfo(state).Access == ShareAccess.Read));

    private PimException? FindRefusal(SubscriberState state, CallContext context)
    {
        var basis = BasisAt(subscriber.Id);
        if (context.Credential is not { } credential || basis is CallBasis.Decision or CallBasis.Pass)
            return null;
        var mayBeVersion5 = !context.IsBound && ServesVersion5;
        if (credential.Subscriber != subscriber.Id)
        {
            return mayBeVersion5 || (basis != CallBasis.Credential && HasGrant(state, credential.Subscriber, basis == CallBasis.WritableGrant))
                ? null
                : Stranger();
        }

        // The portal of 0.5.0 reads the profile after an address change, and only then notifies the old address. That change may have signed its browser out.
        if (state.FindDevice(mayBeVersion5 && credential.Browser is not null ? credential with { Browser = null } : credential) is not { } device)
            return DeletedAccount.Revoked(state);
        if (device.Scope != DeviceScope.Everything && !IsAboutPhotos(subscriber.Id))
            return PhotoScope.Refusal();
        return TotalLossHold.IsSet(state) && !context.IsForPerson ? TotalLossHold.Refusal() : null;
    }
}

/// <summary>What entitles a call with a credential to read a subscriber's state.</summary>
internal enum CallBasis
{
    /// <summary>The credential is the subscriber's own, and valid in that state.</summary>
    Credential,

    /// <summary>The credential is the subscriber's own, and the call is a change, whose decision checks it.</summary>
    Decision,

    /// <summary>The credential is of the holder of the call's <see cref="SharePass"/>, and the call checks the grant of that pass.</summary>
    Pass,

    /// <summary>The credential's subscriber has a grant. A chunk belongs to no collection, and only a reader of its item knows its hash.</summary>
    Grant,

    /// <summary>The credential's subscriber has a grant that allows writing.</summary>
    WritableGrant,
}
