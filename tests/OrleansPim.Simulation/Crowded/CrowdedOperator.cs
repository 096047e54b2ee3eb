using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Drills.Checks;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Garbage;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Crowded;

/// <summary>Makes the calls that need no credential: adds and revokes devices, undoes changes, truncates histories and collects garbage.</summary>
internal sealed class CrowdedOperator(CrowdedBook book, SimulatedProcess process)
{
    private const string OlderRelease = "0.2.0";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(30);

    private readonly RegisterWorld _world = book.World;
    private readonly SeededRandom _random = book.World.SplitRandom();

    /// <summary>Calls a subscriber, usually on this process. During the faults, some calls go to another silo or are cancelled early.</summary>
    public async Task<T> CallAsync<T>(SubscriberHistory history, Func<SubscriberGrain, CancellationToken, Task<T>> call)
    {
        var isFaulty = history.IsProvisioned && process.Clients > 0 && !_world.IsHealing;
        var others = _world.Living.Where(other => other.Cluster == process.Cluster).ToList();
        var silo = book.SiloOf(isFaulty && others.Count > 0 && _random.Chance(0.2) ? _random.Pick(others) : process);
        var longest = isFaulty && _random.Chance(0.1) ? TimeSpan.FromMilliseconds(_random.Next(300)) : Patience;
        using var patience = new CancellationTokenSource(longest, process.Clock);
        var token = patience.Token;
        var work = silo.CallAsync(history, grain => call(grain, token));

        // The silo may have been killed.
        return await Task.WhenAny(work, Task.Delay(longest + TimeSpan.FromSeconds(1), process.Clock)) == work
            ? await work
            : throw new OperationCanceledException();
    }

    public async Task<Login> AddDeviceAsync(CrowdedAccount account, DeviceId device)
    {
        var id = new RequestId(_world.Ids.NextId());
        account.Additions.Add(id.Value, device);
        var result = await CallAsync(account.History, (grain, token) => grain.AddDeviceAsync(id, device, token));
        var password = result.Credential?.Password ?? throw new UnavailableException($"The device was refused: {result.Refusal}");
        account.Logins.Add(new Login(device, password, _world.Scheduler.Now));
        return account.Logins[^1];
    }

    public async Task RevokeAsync(CrowdedAccount account, Login login)
    {
        var (id, isOlder) = (new RequestId(_world.Ids.NextId()), !book.IsFinalizing && _random.Chance(0.6));
        account.Revocations.Add(id.Value, login.Device);
        if (isOlder)
            await RevokeAsOlderVersionAsync(account, id, login.Device);
        else
            await CallAsync(account.History, (grain, token) => grain.RevokeDeviceAsync(id, login.Device, token));
        login.IsRevoked = true;
        if (isOlder || !account.HasHolds)
            login.RevokedAt ??= _world.Scheduler.Now;
        if (!isOlder)
            return;

        // Only an activation without a ledger reads the summary.
        await book.SiloOf(process).DeactivateAsync(account.History.Index);
        await ListDevicesAsync(account);
    }

    /// <summary>Puts the subscriber on hold with a token of an unknown epoch, revokes a device, and removes the hold.</summary>
    public async Task RevokeOnHoldAsync(CrowdedAccount account, Login login)
    {
        var (silo, id) = (book.SiloOf(process), new RequestId(_world.Ids.NextId()));
        var token = new SyncRequest { Collection = CollectionId.Contacts, Epoch = _world.Ids.NextId(), Since = 1 };
        account.Revocations.Add(id.Value, login.Device);
        await ((Task)silo.CallAsync(account.History, grain => grain.SyncAsync(token, CancellationToken.None))).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await silo.CallAsync(account.History, grain => grain.RevokeDeviceAsync(id, login.Device, CancellationToken.None));
        login.IsRevoked = true;
        if ((await silo.Holds.FindRevocationsAsync(account.History.Id, CancellationToken.None)).Any(pending => pending.Device == login.Device.Value))
            _world.Reach(CrowdedPaths.RevokedOnHold);
        await silo.ForgetHoldAsync(account.History);
        await silo.DeactivateAsync(account.History.Index);
    }

    public async Task ListDevicesAsync(CrowdedAccount account)
    {
        var (invokedAt, invokedTime) = (_world.Tick(), _world.Scheduler.Now);
        var info = await CallAsync(account.History, (grain, token) => grain.GetInfoAsync(ReadConsistency.Linearizable, token));
        account.History.Views.Add(new DeviceView("newest", invokedAt, invokedTime, info.Sequence, true, null));
        account.DeviceLists.Add((info.Sequence, [.. info.Devices.Select(device => device.Id)]));
    }

    /// <summary>Undoes one of the newest acknowledged changes.</summary>
    public async Task UndoAsync(CrowdedAccount account)
    {
        if (account.History.Changes.Values.Where(change => change.Outcome == OperationOutcome.Done).TakeLast(3).ToList() is not { Count: > 0 } changes)
            return;
        var order = new UndoOrder(_random.Pick(changes).Sequence);
        var request = new UndoRequest { Order = new RequestId(_world.Ids.NextId()), Spans = [new ChangeSpan(order.Sequence, order.Sequence, null)] };
        account.Undos.Add(request.Order.Value, order);
        try
        {
            var result = await CallAsync(account.History, (grain, token) => grain.UndoAsync(request, token));
            order.IsAcknowledged = true;
            _world.Reach(result.Span is null ? "crowded: nothing was left to undo" : CrowdedPaths.Undone);
        }
        catch (InvalidException exception) when (exception.Reason == InvalidReason.HistoryLost)
        {
            _world.Reach("crowded: undo of a truncated change refused");
        }
    }

    /// <summary>Truncates the history at one of its newest entries, keeps an earlier moment, and collects the garbage.</summary>
    public async Task CollectAsync(CrowdedAccount account)
    {
        var (settings, id) = (process.NewLedgerSettings(SubscriberBook.Options), account.History.Keys.Id);
        var head = await settings.ReadHeadAsync(id, CancellationToken.None) ?? throw new Violation("existence", $"{id} has no head.");
        var entries = await account.ArchiveAsync(settings.NewBlobs(id), head);
        var last = Math.Max(0, entries.Count - 1 - _random.Next(8));
        var (check, moment) = (new GarbageCheck(settings), MarkOf(Math.Max(0, last - 2)));
        if (await HistoryThinning.RunAsync<SubscriberState>(settings, id, MarkOf(last), [moment], check.RequireSameDataAsync, CancellationToken.None)
            && !_world.IsHealing)
        {
            _world.Reach(CrowdedPaths.Truncated);
        }

        var collected = await new SubscriberGarbage(settings) { ReadsOneCopy = true }.CollectAsync(account.History.Id, TimeSpan.Zero, CancellationToken.None);
        if (collected.Deleted.Copies > 0 && !_world.IsHealing)
            _world.Reach(CrowdedPaths.Collected);

        HistoryMark MarkOf(int index) => new(new EntryChain(entries[index].Sequence, entries[index].Hash), entries[index].Time);
    }

    private static HeadRecord ToRecord(LedgerHead head) => BlobFrame.Read(BlobKind.Head, HeadRecord.Parser, head.Write());

    // Version 0.2 does not know the summary, and copies it unchanged into its next head (rule S1).
    private async Task RevokeAsOlderVersionAsync(CrowdedAccount account, RequestId id, DeviceId device)
    {
        var (settings, keys) = (process.NewLedgerSettings(SubscriberBook.Options), account.History.Keys);
        var (blobs, now) = (settings.NewBlobs(keys.Id), process.Clock.GetUtcNow());
        await using var register = settings.NewRegister(keys.Head);
        var heads = new HeadRegister(register, blobs, settings);
        var head = await heads.OpenAsync(forWriting: true, CancellationToken.None) ?? throw new Violation("existence", $"{keys.Id} has no head.");
        var state = await new LedgerReplay<SubscriberState>(blobs, head, settings.Logger).RunAsync(CancellationToken.None);
        var draft = new EntryDraft(now, DeviceId.Administration.Value, id.Value, SignOutDecider.DecideRevocation(state, id, device, now).Content!.Value);
        var next = ToRecord(head.With([Entry.Create(draft, head.Sequence + 1, head.Chain.Hash, OlderRelease)], OlderRelease));
        next.Summary = ToRecord(head).Summary;
        await heads.WriteAsync(LedgerHead.Read(keys.Id, BlobFrame.Write(BlobKind.Head, next)));
        if (head.Summary is not null)
            _world.Reach(CrowdedPaths.OldSummaryKept);
    }
}
