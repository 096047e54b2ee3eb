using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Grains.Access;

/// <summary>Carries the decisions of <see cref="ProviderDecider"/> into the ledger.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class ProviderSignIns(SubscriberLedger subscriber, SubscriberChanges changes, DeviceLogins logins)
{
    /// <inheritdoc cref="IProviderSignInGrain.SignInByProviderAsync"/>
    public async Task<ProviderSignInResult> RunAsync(ProviderSignIn request, CancellationToken cancellationToken)
    {
        ProviderDecider.Check(request);
        if (await subscriber.TryOpenAsync(Caller.Service, cancellationToken) is not { } ledger)
            return new ProviderSignInResult(ProviderRefusal.NoAccount);

        if (!subscriber.Settings.Regions.Allows(Features.ProviderSignIn))
            return new ProviderSignInResult(ProviderRefusal.UpgradePending);
        if (ProviderDecider.MayLink(ledger.Committed, request))
            await new NameRecords(subscriber.Settings).AddAsync(AccountName.OfIdentity(request.GetIdentity()), subscriber.Id, cancellationToken);
        if (request.DeviceName is not null)
            return TotalLossHold.IsSet(ledger.Committed) ? throw TotalLossHold.Refusal() : await DecideAsync(request, cancellationToken);
        var result = await DecideAsync(request, cancellationToken);
        if (result is { Refusal: null, Device: null })
            result = await DecideAsync(request, cancellationToken);
        if (result.Device is not null)
            logins.Note(DeviceId.Provider);
        return result is { Refusal: null, Device: null } ? throw new UnknownOutcomeException("The browsers were signed out meanwhile. Try again.") : result;
    }

    private Task<ProviderSignInResult> DecideAsync(ProviderSignIn request, CancellationToken cancellationToken)
    {
        var ids = subscriber.Settings.Ids;
        var unseen = AppPassword.Generate(ids);
        var storesTime = subscriber.Settings.Regions.Allows(Features.CompleteSecuring);
        return changes.RunAsync(
            Caller.Service, new RequestId(ids.NextId()),
            DeviceId.Administration,
            (state, time) => ProviderDecider.Decide(
                state, request, unseen, secret => AppPassword.Derive(secret, request.Attempt, ids), storesTime ? time : null),
            cancellationToken);
    }
}
