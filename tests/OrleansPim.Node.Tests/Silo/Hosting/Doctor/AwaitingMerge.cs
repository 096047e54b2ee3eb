using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Hosting.Doctor;
using static OrleansPim.Tests.Silo.Hosting.Doctor.Fate;

namespace OrleansPim.Tests.Silo.Hosting.Doctor;

/// <summary>The cases that need <c>pim vault restore --keys</c>, <c>pim region rotate-key</c>, or a start on copies from before a resize.</summary>
internal static class AwaitingMerge
{
    /// <summary>Whether this build has those commands.</summary>
    public static bool IsOn => false;

    public static IReadOnlyList<AdviceCase> Cases =>
    [
        new(new Disaster(Change.None, Folder: Lost, Key: Lost), VerdictKind.RestoreKeys),
        new(new Disaster(Change.Rotation, Key: Old), VerdictKind.RestoreKeys),
        new(new Disaster(Change.Rotation, Alpha: Old), VerdictKind.Rebuild),
        new(new Disaster(Change.Rotation, Old, Old, Intact, Folder: Old, Key: Old), VerdictKind.RestoreKeys, VerdictKind.ForceRecovery),
        new(new Disaster(Change.Rotation, Old, Old, Intact, Folder: Old, Key: Old, Vault: Old), VerdictKind.Quarantine),
        new(new Disaster(Change.Resize, Old, Old, Old), VerdictKind.WrongRegions, VerdictKind.LiftHolds),
        new(new Disaster(Change.None), VerdictKind.ResumeRotation) { Remark = ", rotation interrupted", Break = InterruptRotationAsync },
    ];

    /// <summary>Whether a row of the table needs them.</summary>
    public static bool IsNeededBy(Disaster disaster) => disaster.PredictVerdict().Kind == VerdictKind.RestoreKeys
        || (disaster.Event is Change.Rotation or Change.Resize && disaster.Count(Old) > 0);

    /// <summary>Rotates the key of a running node.</summary>
    public static async Task RotateAsync(Site site)
    {
        if (IsOn)
        {
            (await site.RunAsync("pim region rotate-key")).Succeeded();
            return;
        }

        var (path, key) = (Path.Combine(site.Data, "record.key"), new string('5', 64));
        await site.StopAsync();
        site.Settings["Pim__Replication__RecordKeys__0"] = key;
        site.Settings["Pim__Replication__RecordKeys__1"] = (await File.ReadAllTextAsync(path)).Trim();
        await site.StartAsync();
        (await site.RunAsync("pim region seal --yes")).Succeeded();
        await site.StopAsync();
        site.Settings.Clear();
        await File.WriteAllTextAsync(path, key);
        await site.StartAsync();
    }

    // The node stops as soon as the regions record the new key, and before their records are sealed with it.
    private static async Task InterruptRotationAsync(Site site)
    {
        await site.StartAsync();
        var supervisor = site.Node!.Services.GetRequiredService<RegionSupervisor>();
        var former = supervisor.Configuration!.KeyRing!.Active;
        var rotation = site.RunAsync("pim region rotate-key");
        while (supervisor.Configuration!.KeyRing!.Active == former && !rotation.IsCompleted)
            await Task.Yield();
        await site.StopAsync();
        await rotation;
    }
}
