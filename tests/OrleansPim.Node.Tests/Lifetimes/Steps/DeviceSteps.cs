using System.Text.Json;
using OrleansPim.Tests.Lifetimes.Checks;
using OrleansPim.Tests.Lifetimes.People;
using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes.Steps;

/// <summary>What people do on their devices. Each change is followed by one sync of its device, which may fail.</summary>
internal static class DeviceSteps
{
    /// <summary>The step <c>add</c> while the silos of a cluster cannot reach each other. The generator puts it in the place of some of those.</summary>
    public const string AddInPartition = "add-in-partition";

    private const int PhotosInFolder = 21;

    public static IReadOnlyList<StepKind> All { get; } =
    [
        new("add", 22, choose => $"{choose.Device()} {choose.UpTo(4)}", StepKind.OfDevice(AddAsync)) { IsAlwaysOn = true },
        new(AddInPartition, 0, choose => $"{choose.Device()} {choose.UpTo(4)}", StepKind.OfDevice(AddInPartitionAsync)) { IsAlwaysOn = true },
        new("sync", 10, choose => choose.Device(), StepKind.OfDevice((life, device, _) => life.Checker.SyncAsync(device))) { IsAlwaysOn = true },
        new("edit", 8, choose => $"{choose.Device()} {choose.UpTo(9)}", StepKind.OfDevice(EditAsync)),
        new("delete", 6, choose => $"{choose.Device()} {choose.UpTo(9)}", StepKind.OfDevice(DeleteAsync)),
        new("clean-up", 1, choose => $"{choose.Name} {choose.Random.Pick([5, 70])}", StepKind.OfAccount(CleanUpAsync)),
    ];

    /// <summary>Enters new items of one kind, and does not sync.</summary>
    public static void Add(Lifetime life, Device device, ItemKind kind, int count)
    {
        for (var added = 0; added < count; added++)
        {
            var path = device.Account.FolderOf(kind) + life.Items.NewName(kind);
            device.Enter(path, life.Items.NewVersion(path));
        }
    }

    /// <summary>The items of which a device has the version that its owner chose last. Changing only those causes no conflict between devices.</summary>
    public static List<Fact> FindCurrent(Device device) => [.. device.Account.Items.Where(fact =>
        fact.Wanted.Exists && device.MarkOf(fact.Key) == fact.Wanted.Mark && !device.Account.IsWaiting(fact.Key))];

    private static Task<bool> AddAsync(Lifetime life, Device device, Step step)
    {
        foreach (var kind in Device.KindsOf(device.Kind))
            Add(life, device, kind, step.Number(2));
        return life.Checker.SyncAsync(device);
    }

    // The syncs after the partition reach the usual silo again, whose memory is from before it.
    private static async Task AddInPartitionAsync(Lifetime life, Device device, Step step)
    {
        await life.Checker.SyncAsync(device);
        await life.Service.InPartitionAsync(() => AddAsync(life, device, step));
        foreach (var own in device.Account.Devices)
            await life.Checker.SyncAsync(own);
    }

    private static Task EditAsync(Lifetime life, Device device, Step step) =>
        Device.KindsOf(device.Kind).Contains(ItemKind.Photo) ? Task.CompletedTask : ChangeAsync(life, device, step, life.Items.NewVersion);

    private static Task DeleteAsync(Lifetime life, Device device, Step step) => ChangeAsync(life, device, step, _ => Value.Absent);

    private static async Task ChangeAsync(Lifetime life, Device device, Step step, Func<string, Value> change)
    {
        await life.Checker.SyncAsync(device);
        var items = FindCurrent(device);
        if (items.Count == 0)
            return;
        var path = items[step.Number(2) % items.Count].Key;
        device.Enter(path, change(path));
        await life.Checker.SyncAsync(device);
    }

    // A computer uploads old folders of photos, and deletes them again.
    private static async Task CleanUpAsync(Lifetime life, Account account, Step step)
    {
        if (life.Service.Gateway is not { } gateway)
            return;
        account.Wipe = null;
        var computer = account.Connect(gateway);
        var folders = Enumerable.Range(0, step.Number(1)).Select(_ => $"archive-{life.Items.NewMark()}").ToList();
        foreach (var folder in folders)
        {
            var photos = Enumerable.Range(0, PhotosInFolder)
                .Select(number => new { op = "put", kind = "photos", collection = folder, name = $"{number}.jpg", body = "old" });
            object[] changes = [new { op = "createCollection", kind = "photos", collection = folder }, .. photos];
            var batch = JsonSerializer.Serialize(new { requestId = Guid.NewGuid(), changes });
            var answer = await computer.SendAsync("POST", $"/api/v1/subscribers/{account.Id}/changes", batch, ("Content-Type", "application/json"));
            if (answer.Code is 401 or 429 or 503)
                return;
            answer.EnsureSuccess();
        }

        foreach (var folder in folders)
            await computer.SendAsync("DELETE", $"{computer.Photos}{folder}/");
    }
}
