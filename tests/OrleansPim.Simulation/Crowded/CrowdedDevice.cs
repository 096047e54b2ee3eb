using System.Text;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Drills.Checks;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Crowded;

/// <summary>A client that uses all subscribers at the same time, each with a password of its own, and sometimes acts as their operator.</summary>
internal sealed class CrowdedDevice(CrowdedBook book, SimulatedProcess process, string name) : ContactDevice(book.Subscribers, process, ContactNames)
{
    /// <summary>The first device of every subscriber.</summary>
    public static readonly DeviceId Owner = new("owner");

    private const int LargeContacts = 24;

    // Only ASCII names are packed. The others differ in case, in normalization, and in their order as UTF-16 and as UTF-8.
    private static readonly string[] ContactNames =
        ["a.vcf", "A.vcf", "b.vcf", "c.vcf", "large0.vcf", "large1.vcf", "\u00e9.vcf", "e\u0301.vcf", "a\u00df.vcf", "\uff5e.vcf", "\U0001f600.vcf"];

    private readonly Login?[] _logins = new Login?[book.Accounts.Length];
    private readonly CrowdedOperator _operator = new(book, process);
    private int _labels;

    /// <summary>Provisions a subscriber. The first one gets enough contacts for several blocks of bodies, and a second collection with items.</summary>
    public async Task CreateAsync(CrowdedAccount account)
    {
        var history = account.History;
        var request = new ProvisionRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Owner };
        account.Additions.Add(request.RequestId.Value, Owner);
        account.OwnerPassword = (await CallAsync(history, (grain, token) => grain.ProvisionAsync(request, token))).Credential!.Password;
        history.IsProvisioned = true;
        foreach (var numbers in Enumerable.Range(0, history.Index == 0 ? LargeContacts : 0).Chunk(4))
            await ChangeAsync(history, [.. numbers.Select(number => NewContact(history, new ItemName($"large{number}.vcf"), length: 6_500))]);

        var body = Encoding.UTF8.GetBytes("event");
        var item = new PutItem { Collection = CollectionId.Calendar, Name = new ItemName("a.ics"), Body = body, ContentType = "text/calendar", Uid = "a" };
        var change = new ChangeRequest { RequestId = new RequestId(World.Ids.NextId()), Device = Owner, Changes = [item] };
        history.OtherRequests.Add(change.RequestId.Value);
        await CallAsync(history, (grain, token) => grain.ChangeAsync(change, token));
    }

    /// <summary>Works until the world heals.</summary>
    public Task RunAsync() => Task.WhenAll(book.Accounts.Select(async account =>
    {
        while (!World.IsHealing)
        {
            await Task.Delay(Random.Duration(TimeSpan.Zero, 3 * World.Profile.Think), Process.Clock);
            if (Process.Supervisor.HasQuorum || Random.Chance(0.2))
                await TryAsync(WorkAsync(account));
        }
    }));

    /// <summary>Changes and lists the subscriber's contacts on this device's own silo.</summary>
    /// <exception cref="PimException">The silo refused.</exception>
    public async Task ProveProgressAsync(CrowdedAccount account)
    {
        var contact = NewContact(account.History, new ItemName(Random.Pick(ContactNames)), length: 100);
        if (await ChangeAsync(account.History, [contact]) is not { Outcome: OperationOutcome.Done })
            throw new UnavailableException($"A change of {account.History.Id} was not acknowledged.");
        await ListAsync(account.History);
    }

    protected override DeviceId IdOf(SubscriberHistory history) => _logins[history.Index]?.Device ?? Owner;

    protected override async Task<T> CallAsync<T>(SubscriberHistory history, Func<SubscriberGrain, CancellationToken, Task<T>> call)
    {
        var login = _logins[history.Index];
        if (login is { Stamp: { } stamp })
            (CallContext.Current with { Credential = new CallerCredential(history.Id, login.Device, stamp) }).Enter();
        var settled = World.Scheduler.Now - SubscriberLedger.MaximumStaleness;
        try
        {
            var result = await _operator.CallAsync(history, call);

            // Rule L10. A change is left out, because the retry of a committed one gets its first result.
            return result is not ChangeResult && login is { Stamp: not null } && login.RevokedAt <= settled
                ? throw new Violation("authorization", $"{history.Id} answered a read of {login.Device}, revoked at {login.RevokedAt}.")
                : result;
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.CredentialRevoked)
        {
            if (login is null || !book.Accounts[history.Index].Revocations.ContainsValue(login.Device))
                throw new Violation("authorization", $"{history.Id} refused a credential that nobody has revoked.");
            World.Reach(CrowdedPaths.ChangeDenied);
            throw new UnavailableException(exception.Message);
        }
    }

    private async Task TryAsync(Task work)
    {
        try
        {
            await work;
        }
        catch (Exception exception) when (exception is ReplicationException or OperationCanceledException or (PimException and not InvalidException))
        {
            World.Reach($"crowded: call ended with {exception.GetType().Name}");
        }
    }

    private Task WorkAsync(CrowdedAccount account)
    {
        var history = account.History;
        if (_logins[history.Index] is not { Stamp: not null } login || (login.IsRevoked && Random.Chance(0.4)))
            return SignInAsync(account);
        if (account.HasHolds && Random.Chance(0.3))
            return Random.Chance(0.4) ? _operator.RevokeOnHoldAsync(account, login) : book.SiloOf(Process).Holds.RefreshAsync(CancellationToken.None);
        return Random.Next(100) switch
        {
            < 30 => ChangeAsync(history),
            < 40 => SyncAsync(history),
            < 44 => PollAsync(history),
            < 50 => ListAsync(history),
            < 56 => _operator.ListDevicesAsync(account),
            < 66 => AuthenticateAsync(account, Random.Pick(account.Logins)),
            < 74 => Task.WhenAll(TryAsync(_operator.RevokeAsync(account, login)), ChangeSoonAsync(history)),
            < 81 => _operator.UndoAsync(account),
            < 87 => _operator.CollectAsync(account),
            < 94 => Task.WhenAll(TryAsync(ReadHistoryAsync(history)), EvictSoonAsync(history)),
            _ => book.SiloOf(Process).DeactivateAsync(history.Index),
        };
    }

    // The change arrives before, during or after the commit of the revocation.
    private async Task ChangeSoonAsync(SubscriberHistory history)
    {
        if (Random.Chance(0.5))
            await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(100)), Process.Clock);
        await ChangeAsync(history);
    }

    // This call reads segments while the ledger is idle, so only the count of running calls protects it from an eviction.
    private Task<HistoryPage> ReadHistoryAsync(SubscriberHistory history) => CallAsync(history, (grain, token) => grain.GetHistoryAsync(new(), token));

    private async Task EvictSoonAsync(SubscriberHistory history)
    {
        await Task.Delay(Random.Duration(TimeSpan.Zero, TimeSpan.FromMilliseconds(30)), Process.Clock);
        await book.SiloOf(Process).EvictAsync(history);
    }

    private async Task PollAsync(SubscriberHistory history)
    {
        await SyncAsync(history);
        var (began, wait) = (World.Scheduler.Now, TimeSpan.FromSeconds(1));
        await SyncAsync(history, wait);
        if (World.Scheduler.Now - began >= wait)
            World.Reach(CrowdedPaths.LongPoll);
    }

    private async Task SignInAsync(CrowdedAccount account)
    {
        var index = account.History.Index;
        if (_logins[index] is not { IsRevoked: false } login)
            login = _logins[index] = await _operator.AddDeviceAsync(account, new DeviceId($"{name.Replace('.', '-')}-{++_labels}"));
        await AuthenticateAsync(account, login);
    }

    // A password check is a bounded read (rule L1).
    private async Task AuthenticateAsync(CrowdedAccount account, Login login)
    {
        var settled = World.Scheduler.Now - SubscriberLedger.MaximumStaleness;
        var result = await _operator.CallAsync(account.History, (grain, token) => grain.AuthenticateAsync(login.Password, token));
        if (result.Device is not null)
        {
            if (result.Device != login.Device || login.RevokedAt <= settled)
                throw new Violation("password", $"{account.History.Id} accepted the password of {login.Device}, revoked at {login.RevokedAt}.");
            login.Stamp = result.Stamp;
            World.Reach(CrowdedPaths.SignedIn);
        }
        else if (account.Revocations.ContainsValue(login.Device))
        {
            World.Reach(CrowdedPaths.PasswordDenied);
        }
        else if (login.AddedAt <= settled)
        {
            throw new Violation("password", $"{account.History.Id} denied the valid password of {login.Device}.");
        }
    }
}
