using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Backups;

/// <summary>Compares one subscriber in the new regions with what was backed up.</summary>
internal sealed class RestoreCheck(BackupWorld world, VaultProcess process, RestoredAccount account, ShardedRestore restore)
{
    private readonly SubscriberId _id = account.Account.Id;

    /// <summary>Whether the restore told the operator that this subscriber may lack something. With intact packs, that excuses nothing.</summary>
    private bool IsReported =>
        world.HarmsPacks && (restore.Gaps.Count > 0 || restore.Lacks.Exists(lack => lack.StartsWith($"{_id} ", StringComparison.Ordinal)));

    /// <param name="forked">The subscribers that the vault process takes for forks after the restore.</param>
    /// <exception cref="Violation">Something is missing or different.</exception>
    public async Task RunAsync(IReadOnlyCollection<string> forked)
    {
        await using var subscriber = SubscriberBook.NewLedger(process.Host, _id);
        var ledger = await subscriber.TryOpenEvenIfDeletedAsync(Caller.Service, CancellationToken.None);
        var contacts = ledger?.Committed.FindCollection(CollectionId.Contacts)?.Items.Items.Select(item => item.Name) ?? [];
        if (account.Written.Except(contacts, StringComparer.Ordinal).FirstOrDefault() is { } lost)
            throw new Violation("durability", $"{_id} lost {lost}, which was acknowledged during the restore.");
        if (!account.IsInPacks && IsReported)
        {
            world.Reach("a loss is reported");
            return;
        }

        if (world.HarmsPacks && ledger is not null && account.Undamaged is { } undamaged && await ContainsAsync(subscriber, ledger, undamaged.Chain))
        {
            await CheckStateAsync(subscriber, ledger, undamaged.Chain, undamaged.State);
            if (!IsReported)
                await VerifyAsync(subscriber);
            world.Reach("a cache has what damaged packs lack");
            return;
        }

        // The restore reserves an erased id by one new entry, which has nothing else.
        var isReserved = ledger?.Committed is { Sequence: 1, Stored: { Deletion.IsErased: true, Profile: null }, Collections.Count: 0, Devices.Count: 0 };
        if (account.State is null && ledger is not null && !isReserved)
            throw new Violation("resurrection", $"{_id} was erased, and is back after the restore.");
        if (account.State is null)
            return;
        if (ledger is null && account.HasLostEnd)
        {
            world.Reach("a cache has the end that damaged packs lack");
            return;
        }

        if (ledger is null)
            throw new Violation("restore", $"{_id} is unknown after the restore.");
        await CheckStateAsync(subscriber, ledger, account.Chain, account.State);
        if (!IsReported)
            await CheckHistoryAsync(subscriber, ledger);
        if (account.Complaints is [var complaint, ..] && !IsReported)
            throw complaint;
        await VerifyAsync(subscriber);
        if (forked.Contains(_id.Value) && !account.IsDisputed && !IsReported)
            throw new Violation("fork", $"The vault process takes {_id} for a fork after the restore.");
        world.Reach("a subscriber is restored");
    }

    private async Task VerifyAsync(SubscriberLedger subscriber)
    {
        await HealAsync(subscriber.Blobs.Keys.Head);
        await HealAsync(subscriber.Blobs.Keys.Existence);
        var problems = (await new SubscriberVerification(process.Settings).RunAsync(_id, CancellationToken.None)).Problems;
        if (problems.FirstOrDefault(found => !IsLeftToScrub(found)) is { } problem)
        {
            throw new Violation("verification", $"{_id} after the restore: {problem} The packs {(account.IsInPacks ? "have" : "lack")} its state or content. "
                + $"The restore reported: {string.Join(' ', restore.Gaps.Concat(restore.Lacks))}");
        }
    }

    // The other regions, which are a quorum, must have everything.
    private bool IsLeftToScrub(string problem) =>
        world.SilentRegions.Count == 1 && problem.EndsWith($" is missing in region {world.SilentRegions.Single()}.", StringComparison.Ordinal);

    // A writer that is killed or fenced leaves one replica of a register behind, as anywhere else. The scrub repairs that.
    private async Task HealAsync(RegisterName name)
    {
        await using var register = process.Host.NewRegister(name);
        await register.HealAsync(TimeSpan.FromSeconds(2), CancellationToken.None);
    }

    private static async Task<bool> ContainsAsync(SubscriberLedger subscriber, Ledger<SubscriberState> ledger, EntryChain entry) =>
        ledger.Head.Beginning is { } first && first.Sequence >= entry.Sequence
            ? new EntryChain(first.Sequence, BlobHash.Of(first.LastHash)) == entry
            : await subscriber.Blobs.ContainsAsync(ledger.Head, entry, CancellationToken.None);

    private async Task CheckStateAsync(SubscriberLedger subscriber, Ledger<SubscriberState> ledger, EntryChain chain, SubscriberState state)
    {
        if (!await ContainsAsync(subscriber, ledger, chain))
            throw new Violation("restore", $"The restored ledger of {_id} ends at {ledger.Head.Sequence}, and lacks the backup's entry {state.Sequence}.");
        if (PackReplay.DigestOf(await ledger.ReplayAsync(state.Sequence, CancellationToken.None)) != PackReplay.DigestOf(state))
            throw new Violation("restore", $"{_id} is restored to another state than the backup has at entry {state.Sequence}.");
    }

    // The chain of hashes proves that the entries up to the backup's newest are the same, so only the beginning is left to compare.
    private async Task CheckHistoryAsync(SubscriberLedger subscriber, Ledger<SubscriberState> ledger)
    {
        var (first, expected) = (ledger.Head.Beginning?.Sequence ?? 0, account.Replay.Beginning);
        if (first > (account.IsDueForErasure(world.Now) ? account.Chain.Sequence : account.Beginning))
            throw new Violation("history", $"The restored history of {_id} begins after entry {first}, that in the packs after {account.Beginning}.");
        if (expected is { State: var state } && state.Sequence >= first
            && PackReplay.DigestOf(await ledger.ReplayAsync(state.Sequence, CancellationToken.None)) != PackReplay.DigestOf(state))
        {
            throw new Violation("history", $"The restored history of {_id} begins with another state than that in the packs.");
        }
    }
}
