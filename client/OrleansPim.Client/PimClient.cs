using Microsoft.Extensions.Options;
using OrleansPim.Client.Sharing;

namespace OrleansPim.Client;

/// <summary>The entry point of the client library: typed calls on subscribers, with request ids and retries.</summary>
/// <remarks>Thread-safe. Use one instance per process.</remarks>
public sealed class PimClient(IGrainFactory grains, CallPolicy policy, RequestIdSource requestIds, ChangeInstruments instruments, IOptions<PimClientOptions> options) : IPimClient
{
    private readonly SubscriberReferences _references = new(grains);

    /// <summary>Filters the calendars that are shared for reading.</summary>
    internal ReaderFilter ReaderFilter { get; } = new();

    /// <summary>Returns a client for one subscriber, which need not exist yet. Makes no remote call.</summary>
    public SubscriberClient Subscriber(SubscriberId id) =>
        new(id, GrainOf(id), policy, requestIds, instruments, options.Value.SubscriberQuota, options.Value.ChecksItems) { Entry = this };

    /// <summary>Returns a client for the collections shared by and with a subscriber. Makes no remote call.</summary>
    public SubscriberShares Shares(SubscriberId id) => SharesOf(Subscriber(id));

    /// <summary>Returns a client for a subscriber's invitations. Makes no remote call.</summary>
    public SubscriberScheduling Scheduling(SubscriberId id) => Subscriber(id).Scheduling;

    ISubscriberClient IPimClient.Subscriber(SubscriberId id) => Subscriber(id);

    /// <summary>Gets the admin actions performed on a subscriber's account, oldest first.</summary>
    /// <exception cref="PimException">The actions cannot be read now.</exception>
    public async Task<IReadOnlyList<AccountOrder>> GetOrdersAsync(SubscriberId id, CancellationToken cancellationToken)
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

    /// <summary>Finds the organizer who issued a token, and the invitation. Send the guest's response through <see cref="Scheduling"/>.</summary>
    /// <returns><see langword="null"/> if no subscriber is known to have issued the token.</returns>
    /// <exception cref="PimException">The directory or a possible organizer is unavailable.</exception>
    public Task<FoundInvitation?> FindInvitationAsync(GuestToken token, CancellationToken cancellationToken) =>
        FindInvitationAsync(token, age: null, cancellationToken);

    /// <inheritdoc cref="FindInvitationAsync(GuestToken, CancellationToken)"/>
    /// <remarks><see cref="IEmailDirectoryGrain.FindByTokenAsync"/> explains the age.</remarks>
    internal async Task<FoundInvitation?> FindInvitationAsync(GuestToken token, TimeSpan? age, CancellationToken cancellationToken)
    {
        await policy.RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        IEmailDirectoryGrain directory;
        try
        {
            directory = grains.GetGrain<IEmailDirectoryGrain>(0);
        }
        catch (ArgumentException exception)
        {
            throw new UnavailableException("The silos' version does not support invitations.", exception);
        }

        PimException? failure = null;
        var candidates = policy.ExecuteAsync(directory, (one, stop) => one.FindByTokenAsync(token, age, stop), isChange: false, cancellationToken);
        foreach (var candidate in await candidates.ConfigureAwait(false))
        {
            try
            {
                if (await Scheduling(candidate).OpenInvitationAsync(token, cancellationToken).ConfigureAwait(false) is { } invitation)
                    return new FoundInvitation(candidate, invitation);
            }
            catch (PimException exception)
            {
                // Another candidate may be the organizer.
                failure = exception is InvalidException { Reason: InvalidReason.UnknownSubscriber } ? failure : exception;
            }
        }

        return failure is null ? null : throw failure;
    }

    /// <summary>Returns the shares of a client's subscriber. Its observer sees their calls too.</summary>
    internal SubscriberShares SharesOf(SubscriberClient subscriber) => new(this, subscriber, requestIds, policy.Time);

    /// <inheritdoc cref="IEmailDirectoryGrain.FindAsync"/>
    /// <exception cref="ArgumentException">No silo has the directory, which is new in 0.5.0.</exception>
    internal async Task<IReadOnlyList<SubscriberId>> FindByEmailAsync(string address, CancellationToken cancellationToken)
    {
        await policy.RequireConnectionAsync(cancellationToken).ConfigureAwait(false);
        var grain = grains.GetGrain<IEmailDirectoryGrain>(0);
        return await policy.ExecuteAsync(grain, (one, token) => one.FindAsync(address, token), isChange: false, cancellationToken).ConfigureAwait(false);
    }

    private ISubscriberGrain GrainOf(SubscriberId id) =>
        policy.Connection is { IsConnected: false } ? PendingSubscriber.Of(grains, id) : _references.Get(id);
}
