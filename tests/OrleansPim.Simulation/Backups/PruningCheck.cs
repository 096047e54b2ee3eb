using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Simulation.Checks;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Packs;

namespace OrleansPim.Simulation.Backups;

/// <summary>Compares the vault after a pruning, finished or not, with the same vault without that pruning's changes.</summary>
internal sealed class PruningCheck(BackupWorld world, IReadOnlyList<Account> accounts)
{
    /// <exception cref="Violation">A moment within the retention has changed, or overruled history counts again.</exception>
    public async Task RunAsync(RemoteVault pruner)
    {
        if (!pruner.Created.Concat(pruner.Deleted.Keys).Any(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)
            || name.StartsWith(KeySheet.Folder, StringComparison.Ordinal)))
        {
            return;
        }

        var unpruned = world.Vault.CopyPacks();
        pruner.Created.ForEach(name => unpruned.Remove(name));
        foreach (var (name, content) in pruner.Deleted)
            unpruned.Put(name, content);
        var (before, after) = (await PackReplay.OpenAsync(unpruned), await PackReplay.OpenAsync(world.Vault));
        foreach (var id in accounts.Select(account => account.Ledger))
        {
            if (before.Of(id).HasData)
                await CompareAsync(id, before, after);
            else if (after.Of(id).HasData)
                throw new Violation("resurrection", $"{id.Value} was erased, and has data again after a pruning.");
        }

        world.Reach(pruner.Deleted.Keys.Any(name => name.StartsWith(PackName.Folder, StringComparison.Ordinal)) ? "packs pruned" : "no pack pruned");
    }

    private async Task CompareAsync(LedgerId id, PackReplay before, PackReplay after)
    {
        var (newest, horizon) = (await CompareAsync(id, before, after, time: null), world.Now - world.Retention);
        await CompareAsync(id, before, after, horizon);
        await CompareAsync(id, before, after, horizon + (world.Retention * world.Random.Next(100) / 100));

        // Every moment in between has the content that its entries name.
        var named = new List<BlobHash>();
        await foreach (var run in before.Begin(id).ReadAsync(CancellationToken.None))
            named.AddRange(run.Where(entry => entry.Time >= horizon).SelectMany(SubscriberState.ContentOf));
        if (newest)
            await CompareContentAsync(id, before, after, named, "that an entry within the retention names");
    }

    // Returns whether the moment could be restored before.
    private async Task<bool> CompareAsync(LedgerId id, PackReplay before, PackReplay after, DateTimeOffset? time)
    {
        // A damaged pack may hide the end of a deleted account from the replay, while the pruning erases its key.
        if (await FindAsync(before, id, time) is not { } was || (world.HarmsPacks && was.Stored.Deletion is not null && await HasEndedAsync(id)))
            return false;
        var (state, moment) = (await FindAsync(after, id, time), time is null ? "its newest state" : $"its state of {time:u}");

        // The next entry was in a damaged pack, and the pruning found its copy in a run.
        if (state?.Sequence > was.Sequence && (await before.ReplayAsync(id, time)).LastCommon == was.Sequence)
            return false;
        if (state is null || PackReplay.DigestOf(state) != PackReplay.DigestOf(was))
        {
            throw new Violation("pruning", $"{id.Value}: {moment} was that of entry {was.Sequence}, and is now {state?.Sequence.ToString() ?? "lost"}. "
                + await after.DescribeAsync(id, time));
        }

        await CompareContentAsync(id, before, after, [.. was.Chunks()], $"of {moment}");
        return true;
    }

    private async Task<bool> HasEndedAsync(LedgerId id) => (await PackReplay.OpenAsync(world.Archive)).Of(id).EndedKeys.Count > 0;

    private static async Task CompareContentAsync(LedgerId id, PackReplay before, PackReplay after, List<BlobHash> chunks, string which)
    {
        if (!(await before.FindIntactAsync(id, chunks)).IsSubsetOf(await after.FindIntactAsync(id, chunks)))
            throw new Violation("pruned content", $"{id.Value}: a pruning deleted content {which}.");
    }

    private static async Task<SubscriberState?> FindAsync(PackReplay packs, LedgerId id, DateTimeOffset? time) =>
        await packs.ReplayAsync(id, time) is { Past: { } past } replay && past.Sequence <= replay.LastCommon && (time is not null || replay.Lost.Count == 0)
            ? past
            : null;
}
