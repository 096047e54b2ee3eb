using OrleansPim.Replication.Regions;
using OrleansPim.Simulation.Backups;
using OrleansPim.Simulation.Checks;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Restoring;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Simulation.Survivors;

/// <summary>The steps of <c>pim recover begin</c>, which is killed and repeated.</summary>
internal sealed class ForcedRecovery(BackupWorld world, IReadOnlyList<SurvivingAccount> accounts)
{
    private const int FaultyAttempts = 3;
    private const int MaximumAttempts = 10;

    /// <summary>Lifts all holds, and ends the recovery.</summary>
    public static Task EndAsync(BackupWorld world, IReadOnlyList<SurvivingAccount> accounts) => world.RunAsync("silo", async silo =>
    {
        foreach (var account in accounts)
            await account.ReleaseAsync(silo);
        await silo.Host.Recoverer.EndAsync(world.Recoveries.Latest!.Id, CancellationToken.None);
        world.Announce(silo.Host.Regions.Recoveries);
    });

    /// <summary>Merges the regions, and continues all accounts from the vault.</summary>
    public async Task RunAsync()
    {
        await MergeAsync();
        var served = accounts.Where(_ => world.Random.Chance(0.2)).Select(ServeEarlyAsync).ToList();
        for (var attempt = 1; !await TryCatchUpAsync(isFaulty: attempt <= FaultyAttempts); attempt++)
        {
            if (attempt == MaximumAttempts)
                throw new Violation("availability", "The recovery from the vault never ends.");
        }

        await Task.WhenAll(served);
    }

    private async Task MergeAsync()
    {
        var process = world.Start("merge");
        await process.Host.Supervisor.InspectAsync(CancellationToken.None);
        process.Host.Watch();
        if (await process.Host.Recoverer.BeginAsync(RecoveryCause.Declared, CancellationToken.None) is { } refusal)
            throw new Violation("availability", $"The forced recovery is refused: {refusal}");
        await process.Host.Recoverer.WaitAsync();
        await process.Host.Supervisor.InspectAsync(CancellationToken.None);
        world.Announce(process.Host.Regions.Recoveries);
        process.Kill();
    }

    private async Task ServeEarlyAsync(SurvivingAccount account)
    {
        await world.PauseAsync(3_000);
        await world.RunAsync("early silo", account.ServeEarlyAsync);
    }

    private async Task<bool> TryCatchUpAsync(bool isFaulty)
    {
        var process = world.Start("recovery");
        await process.JoinAsync();
        if (isFaulty && world.Random.Chance(0.5))
            process.KillWithin(300);
        var isComplete = await process.TryAsync(async () =>
        {
            await using var reader = await VaultReader.OpenAsync(process.Vault, process.Scratch, IdRange.All, CancellationToken.None);
            var catchUp = new DeploymentCatchUp(process.Settings, reader, (_, result) => world.Reach($"a recovery's effect is {result.Effect}"));
            await catchUp.RunAsync(CancellationToken.None);
        });
        process.Kill();
        return isComplete;
    }
}
