using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Subscribers;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.Scheduling;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.History;

/// <summary>
/// Goal: the undo of a wipe restores each missing contact, unless a device has deleted it again. Method: a phone wipes 30 contacts, and a series of
/// repairs, undos and deletions follows. The offer is checked after each step.
/// </summary>
public sealed class RepeatedUndeleteTests
{
    private const int Wiped = 30;

    private static readonly string[] Steps =
        ["restore", "undelete", "upload", "rename", "undo-restores", "undo-span", "restore-wiped", "delete", "delete-other", "wait"];

    private static readonly string[] Uids = [.. Enumerable.Range(0, Wiped).Select(number => $"{number:00}")];
    private static readonly DeviceId Phone = SchedulingWorld.Phone, Laptop = new("laptop");

    private readonly SchedulingWorld _world = new();
    private readonly HashSet<string> _deletedAgain = [];
    private MassDeletion _wipe = null!;
    private ChangeSpan _lastRestore = new(0, 0, null);
    private long _wipedAt;
    private int _deletions;

    public static TheoryData<int> Seeds => SeedRows.UpTo(20);

    private static CancellationToken Stop => CancellationToken.None;

    private SubscriberGrain Ann => _world["ann"];

    [Theory]
    [InlineData("restore undo-restores", 30)]
    [InlineData("restore undo-span", 30)]
    [InlineData("restore restore-wiped", 30)]
    [InlineData("undelete undo-restores", 30)]
    [InlineData("undelete undo-span undelete undo-span", 30)]
    [InlineData("undelete undo-span undo-span", 0)]
    [InlineData("upload restore-wiped", 30)]
    [InlineData("restore rename restore-wiped", 30)]
    [InlineData("restore wait delete-other undo-restores", 30)]
    [InlineData("restore delete", 0)]
    [InlineData("upload delete", 0)]
    [InlineData("restore delete undo-restores", 29)]
    [InlineData("restore delete restore restore-wiped", 30)]
    public Task Undelete_restores_what_an_undone_repair_left_missing(string steps, int restored) =>
        GrainScheduler.RunAsync(async () => Assert.Equal(restored, await PlayAsync(steps.Split(' '))));

    [Theory, MemberData(nameof(Seeds))]
    public Task Offer_is_what_is_missing_and_was_not_deleted_again(int seed) =>
        GrainScheduler.RunAsync(async () => await PlayAsync(new Random(seed).GetItems(Steps, 24)));

    [Theory, InlineData(false), InlineData(true)]
    public Task Undone_repair_reopens_a_wipe_although_a_newer_one_took_other_contacts(bool isNewerRepaired) => GrainScheduler.RunAsync(async () =>
    {
        await PlayAsync(["undelete", "wait"]);
        List<string> others = [.. Uids.Select(uid => $"other-{uid}")];
        await ChangeAsync(Laptop, others.Select(uid => StateWorld.NewContact(uid, uid)));
        await ChangeAsync(Laptop, others.Select(Delete));
        if (isNewerRepaired)
            await ChangeAsync(Laptop, others.Select(uid => StateWorld.NewContact(uid, uid)));
        Assert.True(await IsSettledAsync());

        await RunAsync("undo-span", [], "undo");

        Assert.Equal((false, Wiped), (await IsSettledAsync(), CountOf(await Ann.PreviewUndoAsync(NewUndelete(), Stop))));

        async Task<bool> IsSettledAsync() => (await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions[0].IsSettled;
    });

    private static int CountOf(UndoResult result) => result.Counts.Sum(count => count.Count);

    private static DeleteItem Delete(string name) => new() { Collection = CollectionId.Contacts, Name = new ItemName(name) };

    private async Task<int> PlayAsync(string[] steps)
    {
        await _world.ProvisionAsync("ann");
        await ChangeAsync(Phone, Uids.Select(uid => StateWorld.NewContact(uid, uid)));
        await ChangeAsync(Phone, Uids.Select(Delete));
        var info = await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop);
        (_wipe, _wipedAt) = (info.MassDeletions.Single(), info.Sequence);
        foreach (var (index, step) in steps.Index())
        {
            await RunAsync(step, await ListAsync(), $"step{index}");
            var present = await ListAsync();
            _deletedAgain.ExceptWith(present.Keys);
            var (missing, played) = (Wiped - present.Count - _deletedAgain.Count, string.Join(' ', steps[..(index + 1)]));
            Assert.Equal((played, missing), (played, CountOf(await Ann.PreviewUndoAsync(NewUndelete(), Stop))));

            // The portal, the desk and the list of mass deletions skip one that is settled.
            if (missing - _deletions > MassDeletion.MinimumItems / 2)
                Assert.False((await Ann.GetInfoAsync(ReadConsistency.Linearizable, Stop)).MassDeletions.Single().IsSettled, played);
        }

        var restored = CountOf(await Ann.UndoAsync(NewUndelete(), Stop));
        Assert.Equal(Uids.Except(_deletedAgain), (await ListAsync()).Keys.Order(StringComparer.Ordinal));
        return restored;
    }

    private async Task RunAsync(string step, Dictionary<string, string> present, string label)
    {
        switch (step)
        {
            case "restore":
                await RestoreAsync(new RestoreRequest { Sequence = _wipe.Before, OnlyMissing = true });
                break;
            case "restore-wiped":
                await RestoreAsync(new RestoreRequest { Sequence = _wipedAt });
                break;
            case "undo-restores" when _lastRestore.First > 0:
                await RestoreAsync(new RestoreRequest { Sequence = _lastRestore.First - 1, OnlyRestores = true });
                break;
            case "undelete":
                _lastRestore = (await Ann.UndoAsync(NewUndelete(), Stop)).Span ?? _lastRestore;
                break;
            case "undo-span" when _lastRestore.First > 0:
                _lastRestore = (await Ann.UndoAsync(new UndoRequest { Order = _world.NewId(), Spans = [_lastRestore] }, Stop)).Span ?? _lastRestore;
                break;
            case "upload" when present.Count < Wiped:
                await ChangeAsync(Phone, Uids.Except(present.Keys).Select(uid => StateWorld.NewContact($"{label}-{uid}", uid)));
                break;
            case "rename" when present.Count > 0:
                var (from, to) = (new ItemName(present.First().Value), new ItemName(label));
                await ChangeAsync(
                    Laptop, [new MoveItem { Collection = CollectionId.Contacts, Name = from, Destination = CollectionId.Contacts, DestinationName = to }]);
                _deletions++;
                break;
            case "delete" when present.Count > 0:
                await ChangeAsync(Laptop, [Delete(present.First().Value)]);
                _deletedAgain.Add(present.First().Key);
                _deletions++;
                break;
            case "delete-other":
                await ChangeAsync(Laptop, [StateWorld.NewContact(label, label)]);
                await ChangeAsync(Laptop, [Delete(label)]);
                _deletions++;
                break;
            case "wait":
                _world.Cluster.Time.Advance(3 * MassDeletion.Window);
                break;
        }
    }

    private async Task RestoreAsync(RestoreRequest request)
    {
        if (await Ann.RestoreAsync(request with { Order = _world.NewId() }, Stop) is var result && result.Sequence > result.Before)
            _lastRestore = new ChangeSpan(result.Before + 1, result.Sequence, null);
    }

    // As the client library builds it.
    private UndoRequest NewUndelete() => new()
    {
        Order = _world.NewId(),
        Deletions = [_wipe],
        OnlyRemovals = true,
        Spans = [new ChangeSpan(_wipe.Before + 1, long.MaxValue, _wipe.Device)],
        Collection = _wipe.Collection,
        Until = _wipe.At + MassDeletion.Window,
    };

    private async Task ChangeAsync(DeviceId device, IEnumerable<Change> changes) =>
        Assert.True((await Ann.ChangeAsync(new ChangeRequest { RequestId = _world.NewId(), Device = device, Changes = [.. changes] }, Stop)).IsCommitted);

    /// <summary>The names of the contacts, by UID.</summary>
    private async Task<Dictionary<string, string>> ListAsync() => (await Ann.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Stop))!.Items
        .ToDictionary(item => item.Info.Uid!, item => item.Info.Name.Value);
}
