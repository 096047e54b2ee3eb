using OrleansPim.Replication.Stores;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Scenarios;
using OrleansPim.Simulation.Subscribers;

namespace OrleansPim.Simulation.Survivors;

/// <summary>
/// Goal: a forced recovery loses only what all survivors lack (rules F1 to F4). Method: accounts change beside occasional backups. Two regions are then
/// lost, and the third is put back to an earlier day. The recovery is killed and repeated, while an operator lifts some holds early. Half of the runs have
/// a second loss, whose survivor may be from before the first.
/// </summary>
internal sealed class SurvivorScenario(ulong seed, bool isTraced) : Scenario(new RegisterWorld(seed, isTraced, RunLimits.None, directed: (3, 0)))
{
    /// <summary>The first seed of these runs.</summary>
    public const ulong FirstSeed = 1_990_000_000;

    private const int Subscribers = 3;
    private const long MaximumSteps = 3_000_000;

    private readonly List<RegionCopy> _copies = [];

    /// <inheritdoc/>
    protected override void Play()
    {
        Form().Gate.Kill();
        AsyncScenario.Complete(World, PlayAsync, MaximumSteps);
    }

    private async Task PlayAsync()
    {
        var world = new BackupWorld(World);
        var accounts = Enumerable.Range(0, Subscribers).Select(index => NewAccount(world, index)).ToList();
        var losses = 1 + world.Random.Next(2);
        for (var loss = 1; loss <= losses; loss++)
        {
            await LiveAsync(world, accounts, loss);
            await LoseRegionsAsync(world, accounts, loss);
            await new ForcedRecovery(world, accounts).RunAsync();
            foreach (var account in accounts)
                await world.RunAsync("checker", account.CheckAsync);
            await ForcedRecovery.EndAsync(world, accounts);
        }
    }

    private static SurvivingAccount NewAccount(BackupWorld world, int index)
    {
        var account = new Account(world, SubscriberBook.IdOf(index)) { Activity = world.Random.Pick([0.4, 0.8]), Mortality = 0.03 };
        return new SurvivingAccount(world, account);
    }

    private async Task LiveAsync(BackupWorld world, List<SurvivingAccount> accounts, int loss)
    {
        var backup = new BackupProcess(world, slot: 0);
        var faults = new VaultFaults(world, accounts.ConvertAll(one => one.Account));
        for (var visits = world.Random.Pick([3, 6, 12]); visits > 0; visits--)
        {
            await world.PassAsync(TimeSpan.FromMinutes(5 + world.Random.Next(3_000)));
            if (loss == 1 && world.Random.Chance(0.1))
                world.Random.Pick(accounts).Account.Rewind();
            foreach (var account in accounts)
                await world.RunAsync("silo", account.LiveAsync);
            if (world.Vault.In(string.Empty).Count == 0 || world.Random.Chance(0.6))
                await BackUpAsync(backup, accounts);
            if (world.Random.Chance(0.15))
                await faults.HarmCacheAsync();
            var region = world.Random.Next(World.Stores.Length);
            _copies.Add(new RegionCopy(region, loss, World.Stores[region].TakeSnapshot()!));
        }
    }

    private static async Task BackUpAsync(BackupProcess backup, List<SurvivingAccount> accounts)
    {
        if (await backup.BackUpAsync(verifies: false))
            accounts.ForEach(account => account.NoteBackup());
    }

    private async Task LoseRegionsAsync(BackupWorld world, List<SurvivingAccount> accounts, int loss)
    {
        World.Processes.ForEach(process => process.Gate.Kill());
        await world.PassAsync(TimeSpan.FromMinutes(10));
        var survivor = world.Random.Pick(_copies);
        world.Say($"FAULT only region {survivor.Region} is left, as it was at visit {_copies.IndexOf(survivor) + 1} of {_copies.Count}");
        Array.ForEach(World.Stores, store => store.Remove());
        World.Stores[survivor.Region].Restore(survivor.Blobs);
        accounts.ForEach(account => account.NoteLoss(survivor.Region, isFromEarlierLoss: survivor.Loss < loss));
    }
}

/// <summary>A region's blobs at one time.</summary>
/// <param name="Region">The index of the region.</param>
/// <param name="Loss">The number of the next loss after that time.</param>
/// <param name="Blobs">The blobs.</param>
internal sealed record RegionCopy(int Region, int Loss, IReadOnlyDictionary<BlobKey, Blob> Blobs);
