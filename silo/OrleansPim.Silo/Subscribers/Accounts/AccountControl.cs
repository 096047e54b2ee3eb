using Microsoft.Extensions.Options;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Gateway;
using OrleansPim.Grains.Accounts;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Subscribers.Traffic;

namespace OrleansPim.Silo.Subscribers.Accounts;

/// <summary>Reads and changes the status and the plan of accounts, for every route of the admin API.</summary>
/// <remarks>
/// A suspension is stored in the account's ledger. Before the upgrade is finalized, or while that ledger cannot be written, a suspension by a staff member
/// waits in the gateways' list (<see cref="SuspensionStore"/>), from which this job moves it. Thread-safe.
/// </remarks>
internal sealed class AccountControl(
    PimClient client, SuspensionStore store, IGrainFactory grains, RegionSet regions, SubscriberRound round, IOptions<GatewayOptions> gateway,
    TimeProvider time) : IPeriodicJob
{
    private static readonly TimeSpan LedgerTimeout = TimeSpan.FromSeconds(3);

    private readonly RequestIdSource _requestIds = new();

    // The list is read only while it may have an account, so an idle deployment makes no requests.
    private volatile bool _mayHaveWaiting = true;

    public TimeSpan Period => TimeSpan.FromSeconds(10);

    /// <inheritdoc cref="TermsChanges.RequireUpgrade"/>
    public void RequireUpgrade() => TermsChanges.RequireUpgrade(regions);

    /// <summary>Reads an account linearizably, with a suspension that still waits in the gateways' list.</summary>
    public async Task<SubscriberInfo> ReadAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        // The list is read before the ledger. A suspension leaves the list only after the ledger has it, so one of the two reads finds it.
        var waiting = await FindWaitingAsync(id, cancellationToken);
        var info = await client.Operator.Subscriber(id).GetInfoAsync(ReadConsistency.Linearizable, cancellationToken);
        return waiting is null || info.Suspension is { IsByProgram: false } ? info : info with { Suspension = SuspensionOf(waiting) };
    }

    /// <summary>Like <see cref="ReadAsync"/>, but it returns <see langword="null"/> for an account that is overloaded or on hold.</summary>
    public async Task<SubscriberInfo?> TryReadAsync(SubscriberId id, CancellationToken cancellationToken)
    {
        SubscriberInfo? info = null;
        await TryAsync(async stop => info = await ReadAsync(id, stop), cancellationToken);
        return info;
    }

    /// <inheritdoc cref="ISubscriberGrain.ChangeAccountAsync"/>
    public Task<int> ChangeAsync(SubscriberId id, AccountChange change, CancellationToken cancellationToken)
    {
        RequireUpgrade();
        return client.Operator.Subscriber(id).Access.ChangeAccountAsync(_requestIds.Next(), change, cancellationToken);
    }

    /// <summary>Secures an account for staff or a program. Without a request id, each call signs all devices out again.</summary>
    public async Task SecureAsync(SubscriberId id, RequestId? requestId, CancellationToken cancellationToken)
    {
        CallContext.RaisePurpose(CallPurpose.Revocation);
        await client.Operator.Subscriber(id).Access.SecureAsync(requestId ?? _requestIds.Next(), DeviceId.Administration, cancellationToken);
    }

    /// <summary>Whether a new plan lowers a limit. Any lower limit may stop the account's uploads, now or soon.</summary>
    public bool IsDowngrade(AccountPlan? from, AccountPlan to)
    {
        var (quota, largest) = (gateway.Value.SubscriberQuota, gateway.Value.LargestFile);
        return (to.Quota ?? quota) < (from?.Quota ?? quota) || (to.LargestFile ?? largest) < (from?.LargestFile ?? largest);
    }

    /// <summary>Suspends an account in the name of a caller.</summary>
    public Task SuspendAsync(SubscriberId id, Caller by, CancellationToken cancellationToken) =>
        SuspendAsync(id, new AccountSuspension(time.GetUtcNow(), by.Name, by.IsProgram), cancellationToken);

    /// <summary>Suspends an account. A person's suspension succeeds even if the account is overloaded or on hold.</summary>
    public async Task SuspendAsync(SubscriberId id, AccountSuspension suspension, CancellationToken cancellationToken)
    {
        var change = new SuspendAccount(suspension);
        if (suspension.IsByProgram)
        {
            await ChangeAsync(id, change, cancellationToken);
        }
        else if (!regions.Allows(Features.AccountTerms) || !await TryAsync(stop => ChangeAsync(id, change, stop), cancellationToken))
        {
            try
            {
                await store.AddAsync(id, device: null, suspension.By, cancellationToken);
            }
            finally
            {
                _mayHaveWaiting = true;
            }

            await PublishAsync(cancellationToken);
        }
    }

    /// <summary>Ends the suspension of an account, wherever it is.</summary>
    /// <exception cref="InvalidException">A program asks, and a person has suspended the account.</exception>
    public async Task ResumeAsync(SubscriberId id, bool isByProgram, CancellationToken cancellationToken)
    {
        var waiting = isByProgram ? null : await FindWaitingAsync(id, cancellationToken);
        try
        {
            // The ledger remembers the waiting suspension as ended, because another process may be moving it right now.
            if (regions.Allows(Features.AccountTerms))
                await ChangeAsync(id, new ResumeAccount(isByProgram) { Listed = waiting?.Since }, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // The list may name an id that never existed.
        }
        finally
        {
            if (waiting is not null)
            {
                await store.RemoveAsync(waiting, cancellationToken);
                await PublishAsync(cancellationToken);
            }
        }
    }

    /// <summary>Suspends or resumes one device.</summary>
    /// <param name="id">The subscriber.</param>
    /// <param name="device">The device.</param>
    /// <param name="by">The name of the operator who suspends it; <see langword="null"/> to resume it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    public async Task SetDeviceAsync(SubscriberId id, DeviceId device, string? by, CancellationToken cancellationToken)
    {
        await (by is null ? store.RemoveAsync(id, device, cancellationToken) : store.AddAsync(id, device, by, cancellationToken));
        await PublishAsync(cancellationToken);
    }

    /// <summary>Moves the suspensions of accounts from the gateways' list into the ledgers.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        if (!_mayHaveWaiting || !regions.Allows(Features.AccountTerms))
            return;
        _mayHaveWaiting = false;
        var isDone = false;
        try
        {
            var waiting = (await store.ReadAsync(cancellationToken)).Where(entry => entry.Device is null).ToDictionary(entry => entry.Subscriber);
            var moved = await round.AskAsync([.. waiting.Keys], (id, stop) => CopyAsync(waiting[id], stop), static (_, _) => false, cancellationToken);
            foreach (var (entry, _) in waiting.Values.Zip(moved).Where(pair => pair.Second))
                await store.RemoveAsync(entry, cancellationToken);
            if (moved.Contains(true))
                await PublishAsync(cancellationToken);
            isDone = !moved.Contains(false);
        }
        finally
        {
            if (!isDone)
                _mayHaveWaiting = true;
        }
    }

    public bool IsExpected(Exception failure) => failure is ReplicationException or PimException || CallPolicy.IsTransport(failure);

    private static AccountSuspension SuspensionOf(SuspensionEntry entry) => new(entry.Since, entry.By, IsByProgram: false);

    private async Task<bool> CopyAsync(SuspensionEntry entry, CancellationToken cancellationToken)
    {
        try
        {
            await ChangeAsync(SubscriberId.Parse(entry.Subscriber), new SuspendAccount(SuspensionOf(entry)) { IsListed = true }, cancellationToken);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.UnknownSubscriber)
        {
            // A mistyped id was accepted while the silos did not answer. It counts as moved, so that it leaves the list.
        }

        return true;
    }

    private async Task<SuspensionEntry?> FindWaitingAsync(SubscriberId id, CancellationToken cancellationToken) =>
        (await store.ReadAsync(cancellationToken)).FirstOrDefault(entry => entry.Subscriber == id.Value && entry.Device is null);

    // Makes the stored list available to this cluster's gateways.
    private Task PublishAsync(CancellationToken cancellationToken) => grains.GetGrain<ITrafficAdministrationGrain>(0).ReloadAsync(cancellationToken);

    private async Task<bool> TryAsync(Func<CancellationToken, Task> call, CancellationToken cancellationToken)
    {
        using var timeout = new CancellationTokenSource(LedgerTimeout, time);
        using var stop = CancellationTokenSource.CreateLinkedTokenSource(timeout.Token, cancellationToken);
        try
        {
            await call(stop.Token);
            return true;
        }
        catch (Exception exception) when (exception is (PimException and not InvalidException) or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return false;
        }
    }
}
