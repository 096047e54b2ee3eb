using OrleansPim.Tests.Lifetimes.People;
using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes.Steps;

/// <summary>A backup that has no time for one account's new photos. The changes of all other accounts must be in the vault after it.</summary>
internal static class PhotoLagSteps
{
    private const string Verb = "lag-photos";
    private const string CatchUpVerb = "catch-up";
    private const int Photos = 4;

    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(5);
    private static readonly string[][] Sequels = [["kill 4", CatchUpVerb], ["prune", CatchUpVerb], ["regions Lost Lost Lost"]];

    public static IReadOnlyList<StepKind> All { get; } =
    [
        new(Verb, 0, _ => string.Empty, LagAsync) { IsAlwaysOn = true, IsInserted = true },
        new(CatchUpVerb, 0, _ => string.Empty, CatchUpAsync) { IsAlwaysOn = true, IsInserted = true },
    ];

    /// <summary>The last steps of every fourth seed: a restart, a pruning or a total loss while photos lag.</summary>
    public static IEnumerable<Step> EndingOf(int seed)
    {
        if (seed % 4 != 0)
            return [];
        string[] lines = ["recover Syncing", "backup", Verb, .. Sequels[seed / 4 % Sequels.Length]];
        return lines.Select(Step.Parse);
    }

    private static async Task LagAsync(Lifetime life, Step step)
    {
        var devices = life.Accounts.SelectMany(account => account.Devices).ToList();
        var camera = devices.Find(HasPhotos);
        if (camera is null || life.Operator.HasIncident)
            return;

        // Now only the camera's account can have photos that the vault lacks.
        await TimeSteps.BackUpAsync(life, step);
        DeviceSteps.Add(life, camera, ItemKind.Photo, Photos);
        await life.Checker.SyncAsync(camera);
        foreach (var device in devices.Where(device => !HasPhotos(device)))
        {
            DeviceSteps.Add(life, device, ItemKind.Contact, 1);
            await life.Checker.SyncAsync(device);
        }

        // The time of the newest pack must not pass for that of the photos.
        life.Service.Clock.Skip(Lag);
        var state = await life.Service.BackUpOnePhotoAsync();
        life.Log($"Accounts that wait for their photos: {state.Waiting}. {state.Error}");
        if (state is { Error: null, Postponed.Count: 0, Forked.Count: 0, Damaged.Count: 0, Unchecked: 0 })
            life.Survivors.NoteBackup(life.Service.Disks.Packs, except: camera.Account.Facts);
    }

    // An operator's backup must continue through as many runs as there are accounts.
    private static Task CatchUpAsync(Lifetime life, Step step)
    {
        life.Service.SlowDownCatchUp();
        return TimeSteps.BackUpAsync(life, step);
    }

    private static bool HasPhotos(Device device) => Device.KindsOf(device.Kind).Contains(ItemKind.Photo);
}
