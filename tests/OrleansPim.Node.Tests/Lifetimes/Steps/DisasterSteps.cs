using OrleansPim.Tests.Lifetimes.Checks;
using OrleansPim.Tests.Lifetimes.Scripts;
using OrleansPim.Tests.Lifetimes.Service;

namespace OrleansPim.Tests.Lifetimes.Steps;

/// <summary>What happens to disks and processes. A second disaster may strike before the operator has ended the first.</summary>
internal static class DisasterSteps
{
    private static readonly string[] Response = ["recover"];

    private enum Fate
    {
        Intact,
        Lost,
        Old,
        Unmounted,
    }

    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("regions", 4, ChooseFates, StrikeRegionsAsync) { IsDisaster = true, IsAlwaysOn = true, Sequels = Response },
        new("lose-data-folder", 1, _ => string.Empty, LoseDataAsync) { IsDisaster = true, Sequels = Response },
        new("lose-system-disk", 1, _ => string.Empty, LoseSystemDiskAsync) { IsDisaster = true, Sequels = Response },
        new("put-back-snapshot", 1, _ => string.Empty, PutBackAsync) { IsDisaster = true, Sequels = Response },
        new("damage-pack", 2, choose => $"{choose.UpTo(3)}", DamagePackAsync) { IsDisaster = true, Sequels = ["regions", "backup"] },
        new("kill", 2, choose => $"{choose.UpTo(4)}", KillAsync) { IsDisaster = true },
    ];

    // Regions often share one fate, because they share a cause.
    private static string ChooseFates(Choices choose)
    {
        var common = choose.Random.Pick([Fate.Lost, Fate.Lost, Fate.Lost, Fate.Old, Fate.Unmounted]);
        return string.Join(' ', Disks.Regions.Select(_ => choose.Random.Chance(0.6) ? common : choose.Any<Fate>()));
    }

    private static async Task BeginAsync(Lifetime life)
    {
        await life.Service.KillAsync(life.Service.Members);
        life.Operator.Page();
    }

    private static async Task StrikeRegionsAsync(Lifetime life, Step step)
    {
        await BeginAsync(life);
        var disks = life.Service.Disks;
        var copies = 0;
        foreach (var region in Enumerable.Range(0, Disks.Regions.Count).Where(region => !disks.IsUnmounted(region)))
        {
            switch (step.Choice<Fate>(region))
            {
                case Fate.Lost:
                    Disks.Delete(disks.Region(region));
                    life.Survivors.SetRegion(region, Holdings.Nothing);
                    break;
                case Fate.Old when life.Snapshot is { } snapshot:
                    disks.PutBack(disks.Region(region));
                    life.Survivors.SetRegion(region, snapshot.Regions);
                    copies++;
                    break;
                case Fate.Unmounted:
                    disks.Unmount(region);
                    life.Survivors.SetRegion(region, life.Survivors.OfRegion(region));
                    break;
            }
        }

        life.Operator.HasPutBackCopies |= copies > 1;
        Strike(life);
    }

    private static async Task LoseDataAsync(Lifetime life, Step step)
    {
        await BeginAsync(life);
        Disks.Delete(life.Service.Disks.Data);
        Disks.Delete(life.Service.Disks.Machines);
    }

    // A cluster's settings are on other machines too.
    private static async Task LoseSystemDiskAsync(Lifetime life, Step step)
    {
        await LoseDataAsync(life, step);
        if (!life.Service.IsCluster)
            life.Service.LoseSettings();
    }

    private static async Task PutBackAsync(Lifetime life, Step step)
    {
        var disks = life.Service.Disks;
        if (life.Snapshot is not { } snapshot || disks.HasUnmounted)
            return;
        await BeginAsync(life);
        foreach (var region in Enumerable.Range(0, Disks.Regions.Count))
        {
            disks.PutBack(disks.Region(region));
            life.Survivors.SetRegion(region, snapshot.Regions);
        }

        disks.PutBack(disks.Data);
        disks.PutBack(disks.Machines);
        disks.PutBack(disks.Vault);
        life.Survivors.SetVault(snapshot.Vault);
        life.Operator.HasPutBackCopies = true;
        Strike(life);
    }

    // The number counts from the newest pack. Nobody is paged, because nothing shows the damage until it is read.
    private static Task DamagePackAsync(Lifetime life, Step step)
    {
        var packs = life.Service.Disks.Packs;
        if (packs.Count <= step.Number(0))
            return Task.CompletedTask;
        var pack = packs[^step.Number(0)];
        Disks.Damage(pack);
        life.Survivors.NoteDamage(pack);
        life.Operator.NoteDamage(pack);
        Strike(life);
        return Task.CompletedTask;
    }

    // The service manager starts the process again.
    private static async Task KillAsync(Lifetime life, Step step)
    {
        if (!life.Service.IsRunning)
            return;
        var members = life.Service.Members;
        await life.Service.KillAsync(members[step.Number(0) % members.Count]);
        await life.Service.StartAsync();
    }

    private static void Strike(Lifetime life)
    {
        var before = life.Survivors.Losses;
        life.Survivors.Strike();
        if (life.Survivors.Losses == before)
            return;
        foreach (var device in life.Accounts.SelectMany(account => account.Devices))
            device.NoteLoss();
    }
}
