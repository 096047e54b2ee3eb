using Microsoft.Extensions.Options;
using OrleansPim.Client.Sharing;
using OrleansPim.Client.SignIn;

namespace OrleansPim.Client;

/// <summary>The entry point of the client library. A sign-in returns a client for typed calls, with request ids and retries.</summary>
/// <remarks>Thread-safe. Use one instance per process.</remarks>
public sealed class PimClient(IGrainFactory grains, CallPolicy policy, RequestIdSource requestIds, ChangeInstruments instruments, IOptions<PimClientOptions> options) : IPimClient
{
    private readonly SubscriberReferences _references = new(grains);

    /// <summary>Filters the calendars that are shared for reading.</summary>
    internal ReaderFilter ReaderFilter { get; } = new();

    /// <summary>Gets the client for the calls that the service makes in its own name.</summary>
    internal PimOperatorClient Operator => field ??= new PimOperatorClient(this);

    /// <summary>Gets the base retry policy, which carries no caller's credential.</summary>
    internal CallPolicy Policy => policy;

    /// <inheritdoc/>
    public Task<ISignedInClient?> SignInAsync(SubscriberId id, string password, CancellationToken cancellationToken = default) =>
        new SignIns(this).ByPasswordAsync(id, password, isForPerson: false, cancellationToken);

    /// <inheritdoc/>
    public Task<ISignedInClient?> SignInPersonAsync(SubscriberId id, string password, CancellationToken cancellationToken = default) =>
        new SignIns(this).ByPasswordAsync(id, password, isForPerson: true, cancellationToken);

    /// <inheritdoc/>
    public Task<ISignedInClient?> SignInByLinkAsync(string token, RequestId attempt, CancellationToken cancellationToken = default) =>
        new SignIns(this).ByLinkAsync(token, attempt, cancellationToken);

    /// <inheritdoc/>
    public Task<Redemption> RedeemAsync(SubscriberId id, string secret, RequestId attempt, CancellationToken cancellationToken = default) =>
        new SignIns(this).RedeemAsync(id, secret, attempt, cancellationToken);

    /// <inheritdoc/>
    public ISignedInClient? ResumeSession(string session) =>
        new SessionTokens(policy).Read(session) is { Credential: { } credential } caller ? Bind(credential, caller.IsForPerson) : null;

    /// <summary>Gets the admin actions performed on a subscriber's account, oldest first.</summary>
    /// <exception cref="PimException">The actions cannot be read now.</exception>
    internal async Task<IReadOnlyList<AccountOrder>> GetOrdersAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        await policy.RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        IAccountOrdersGrain grain;
        try
        {
            grain = grains.GetGrain<IAccountOrdersGrain>(id.Value);
        }
        catch (ArgumentException exception)
        {
            throw new UnavailableException("The silos' version does not keep an audit log of admin actions.", exception);
        }

        return await policy.ExecuteAsync(grain, static (one, token) => one.GetAsync(token), isChange: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Finds the organizer who issued a token, and the invitation. Send the guest's response with <see cref="RespondAsync"/>.</summary>
    /// <returns><see langword="null"/> if no subscriber is known to have issued the token.</returns>
    /// <exception cref="PimException">The directory or a possible organizer is unavailable.</exception>
    public Task<FoundInvitation?> FindInvitationAsync(GuestToken token, CancellationToken cancellationToken = default) =>
        FindInvitationAsync(token, age: null, cancellationToken);

    /// <summary>Records the response of a guest who was invited by mail. The token is the guest's only proof.</summary>
    /// <exception cref="PimException">The organizer is unavailable.</exception>
    public Task<GuestResponseOutcome> RespondAsync(
        SubscriberId organizer, RequestId requestId, GuestToken token, GuestResponse response, CancellationToken cancellationToken = default) =>
        Operator.Scheduling(organizer).RespondAsync(requestId, token, response, cancellationToken);

    /// <inheritdoc cref="FindInvitationAsync(GuestToken, CancellationToken)"/>
    /// <remarks><see cref="IEmailDirectoryGrain.FindByTokenAsync"/> explains the age.</remarks>
    internal Task<FoundInvitation?> FindInvitationAsync(GuestToken token, TimeSpan? age, CancellationToken cancellationToken) => AskIssuersAsync(
        token, age,
        async id => await Operator.Scheduling(id).OpenInvitationAsync(token, cancellationToken).ConfigureAwait(false) is { } invitation
            ? new FoundInvitation(id, invitation)
            : null,
        unknown: null, cancellationToken);

    /// <summary>Delivers a forwarded mail to the subscriber whose forwarding address contains the token.</summary>
    /// <exception cref="PimException">The directory or a possible recipient is unavailable.</exception>
    internal Task<ForwardingOutcome> ForwardAsync(ForwardingToken token, ForwardedMail mail, CancellationToken cancellationToken) =>
        AskIssuersAsync(
            token.ToLookup(), mail.Age, id => Operator.Scheduling(id).ReceiveForwardedAsync(token, mail, cancellationToken), ForwardingOutcome.UnknownToken,
            cancellationToken);

    /// <summary>Returns the client of a credential that the caller has authenticated. Makes no remote call.</summary>
    internal SignedInClient Bind(CallerCredential credential, bool isForPerson) => new(
        this, credential, GrainOf(credential.Subscriber), policy.For(new CallerBinding(credential, isForPerson)), requestIds, instruments, options.Value)
    {
        Entry = this,
    };

    /// <summary>Returns a client for a subscriber. Its calls carry the credential, if any, to which the given policy is bound.</summary>
    internal SubscriberClient Create(SubscriberId id, CallPolicy calls) =>
        new(id, GrainOf(id), calls, requestIds, instruments, options.Value.SubscriberQuota, options.Value.ChecksItems) { Entry = this };

    /// <inheritdoc cref="ISubscriberGrain.AuthenticateAsync"/>
    internal Task<AuthenticationResult> CheckPasswordAsync(SubscriberId id, string password, bool isForPerson, CancellationToken cancellationToken) =>
        Create(id, policy.For(new CallerBinding(null, isForPerson))).AuthenticateAsync(password, cancellationToken);

    /// <summary>Gets the admin actions on a client's account. The audit log's grain checks no credential, so the subscriber's grain is called first.</summary>
    internal async Task<IReadOnlyList<AccountOrder>> OrdersOfAsync(SubscriberClient subscriber, CancellationToken cancellationToken)
    {
        var info = await subscriber.GetInfoAsync(ReadConsistency.Bounded, cancellationToken).ConfigureAwait(false);
        if (info.Devices.Any(device => device.Scope != DeviceScope.Everything && device.Id == subscriber.Policy.Binding?.Credential?.Device))
            throw new InvalidException(InvalidReason.NotAuthorized, "This password is only for photo backup.");
        return await GetOrdersAsync(subscriber.Id, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns the invitations of a client's subscriber or of a share's owner, with that client's rights.</summary>
    internal SubscriberScheduling SchedulingOf(SubscriberClient caller, SubscriberId? owner = null) =>
        new(Create(owner ?? caller.Id, caller.Policy), GrainOf(owner ?? caller.Id), caller.Policy, requestIds);

    /// <summary>Returns the shares of a client's subscriber, with that client's rights. Its observer sees their calls too.</summary>
    internal SubscriberShares SharesOf(SubscriberClient subscriber) => new(this, subscriber, requestIds, policy.Time);

    /// <inheritdoc cref="IEmailDirectoryGrain.FindAsync"/>
    /// <exception cref="ArgumentException">No silo has the directory, which is new in 0.5.0.</exception>
    internal async Task<IReadOnlyList<SubscriberId>> FindByEmailAsync(string address, CancellationToken cancellationToken)
    {
        await policy.RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        var grain = grains.GetGrain<IEmailDirectoryGrain>(0);
        return await policy.ExecuteAsync(grain, (one, token) => one.FindAsync(address, token), isChange: false, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads the record of a name.</summary>
    /// <returns><see langword="null"/> from the in-memory service and from silos before 0.7.0, which have no records.</returns>
    internal async Task<NameCandidates?> FindNameAsync(AccountName name, CancellationToken cancellationToken)
    {
        if (await FindGrainAsync<INameDirectoryGrain>(0, cancellationToken).ConfigureAwait(false) is not { } names)
            return null;
        return await policy.ExecuteAsync(names, (one, token) => one.FindAsync(name, token), isChange: false, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IEmailDirectoryGrain.FindCandidatesAsync"/>
    internal async Task<EmailCandidates> FindCandidatesAsync(string address, CancellationToken cancellationToken)
    {
        // The in-memory service, and silos before 0.5.0, have no directory and know only user names.
        if (await FindGrainAsync<IEmailDirectoryGrain>(0, cancellationToken).ConfigureAwait(false) is not { } directory)
            return new EmailCandidates([], IsComplete: true);
        return await policy.ExecuteAsync(directory, (one, token) => one.FindCandidatesAsync(address, token), isChange: false, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Calls the grain that keeps the link of an app's sign-in. Both of its calls can be repeated.</summary>
    internal async Task<T> CallAppSignInAsync<T>(Guid signIn, Func<IAppSignInGrain, CancellationToken, Task<T>> call, CancellationToken cancellationToken)
    {
        var grain = await FindGrainAsync<IAppSignInGrain>(signIn.ToByteArray()[0] % 16, cancellationToken).ConfigureAwait(false)
            ?? throw new UnavailableException("No silo runs a version that lets apps sign in.");
        return await policy.ExecuteAsync(grain, call, isChange: false, cancellationToken).ConfigureAwait(false);
    }

    // Returns null if no silo's version has the grain.
    private async Task<TGrain?> FindGrainAsync<TGrain>(long key, CancellationToken cancellationToken)
        where TGrain : class, IGrainWithIntegerKey
    {
        await policy.RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            return grains.GetGrain<TGrain>(key);
        }
        catch (ArgumentException)
        {
            return null;
        }
    }

    private ISubscriberGrain GrainOf(SubscriberId id) =>
        policy.Connection is { IsConnected: false } ? PendingSubscriber.Of(grains, id) : _references.Get(id);

    // A token identifies its issuer only by a digest, which several subscribers may share, so each candidate is asked in turn.
    private async Task<T> AskIssuersAsync<T>(GuestToken token, TimeSpan? age, Func<SubscriberId, Task<T>> ask, T unknown, CancellationToken cancellationToken)
    {
        var directory = await FindGrainAsync<IEmailDirectoryGrain>(0, cancellationToken).ConfigureAwait(false)
            ?? throw new UnavailableException("The silos' version does not support invitations.");
        PimException? failure = null;
        var candidates = policy.ExecuteAsync(directory, (one, stop) => one.FindByTokenAsync(token, age, stop), isChange: false, cancellationToken);
        foreach (var candidate in await candidates.ConfigureAwait(false))
        {
            try
            {
                if (await ask(candidate).ConfigureAwait(false) is var result && !Equals(result, unknown))
                    return result;
            }
            catch (PimException exception)
            {
                // Another candidate may be the issuer.
                failure = exception is InvalidException { Reason: InvalidReason.UnknownSubscriber } ? failure : exception;
            }
        }

        return failure is null ? unknown : throw failure;
    }
}
