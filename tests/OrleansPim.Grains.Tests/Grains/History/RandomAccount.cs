using System.Text;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Grains.History;
using OrleansPim.Grains.Sharing;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.History;

/// <summary>An account with a random history: three authors edit, move, import, share, replace collections and undo.</summary>
/// <remarks>The same seed gives the same account.</remarks>
internal sealed class RandomAccount
{
    private const int Steps = 50;

    private static readonly SubscriberId Owner = SubscriberId.Parse("ann"), Reader = SubscriberId.Parse("bob");
    private static readonly DeviceId[] Authors = [new("phone"), new DeviceId("laptop").InBrowser(), DeviceId.OfPerson(Reader)];

    // Few names, so that they are reused often.
    private static readonly CollectionId[] Collections =
    [
        CollectionId.Calendar, new(CollectionKind.Calendar, "work"), new(CollectionKind.Calendar, "club"),
        CollectionId.Contacts, new(CollectionKind.AddressBook, "team"), CollectionId.Photos with { Name = "a" }, CollectionId.Photos with { Name = "a/b" },
    ];

    private int _bodies;

    public RandomAccount(int seed)
    {
        (World, Random) = (new StateWorld(seed), new Random(seed));
        Import(CollectionId.Calendar);
        for (var step = 0; step < Steps; step++)
        {
            World.Author = Pick(Authors);
            World.Release = Random.Next(8) > 0 ? World.Release : World.Release == "1.0" ? ReleaseTracePropertyTests.Bad : "1.0";
            Step(Pick(Collections));
        }
    }

    public StateWorld World { get; }

    public Random Random { get; }

    public SubscriberState State => World.State;

    /// <summary>Every entry with the states around it, oldest first.</summary>
    public IEnumerable<EntryChanges> Replay()
    {
        var state = SubscriberState.Empty;
        foreach (var changes in World.Entries.Select(entry => new EntryChanges(state, entry)))
        {
            yield return changes;
            state = changes.After;
        }
    }

    /// <summary>An undo as the front ends order them: some rows, everything since an entry, one author's changes, or only deletions.</summary>
    public UndoRequest NewUndo()
    {
        var (first, last) = (Random.NextInt64(2, State.Sequence + 1), State.Sequence);
        ChangeSpan[] spans = Random.Next(3) switch
        {
            0 => [new(first, last, Author: null)],
            1 => [new(first, last, Pick(Authors))],
            _ => [.. Enumerable.Range(0, 3).Select(_ => Random.NextInt64(2, last + 1)).Select(entry => new ChangeSpan(entry, entry + Random.Next(4), null))],
        };
        return new UndoRequest { Order = NewId(), Spans = spans, OnlyRemovals = Random.Next(4) == 0, Overwrites = Random.Next(5) == 0 };
    }

    public UndoPlan Plan(UndoRequest request)
    {
        var trace = new UndoTrace(request);
        foreach (var entry in Replay())
            trace.Follow(entry);
        return trace.Plan(State);
    }

    /// <returns>The entries that the undo made.</returns>
    public ChangeSpan Run(UndoPlan plan) => Restore(plan.Past, plan.Scope);

    /// <returns>The entries that the restore made.</returns>
    public ChangeSpan Restore(SubscriberState past, RestoreScope scope) => Restore(World, past, scope);

    /// <summary>The state that an undo would lead to; the account stays as it is.</summary>
    public SubscriberState Rehearse(UndoPlan plan)
    {
        var copy = World.Copy();
        Restore(copy, plan.Past, plan.Scope);
        return copy.State;
    }

    public RequestId NewId() => new(World.Ids.NextId());

    private static ChangeSpan Restore(StateWorld world, SubscriberState past, RestoreScope scope)
    {
        var (first, own) = (world.State.Sequence + 1, new HashSet<long>());
        world.Author = DeviceId.Administration;
        foreach (var (entry, _) in world.Restore(past, scope with { Own = own }))
        {
            world.Take(entry);
            own.Add(world.State.Sequence);
        }

        return new ChangeSpan(first, world.State.Sequence, Author: null);
    }

    // The deciders refuse steps that do not fit the state; those leave no entry.
    private void Step(CollectionId id)
    {
        var other = Pick([.. Collections.Where(one => one.Kind == id.Kind)]);
        var item = State.FindCollection(id)?.Items.Items.ToArray() is [_, ..] items ? Pick(items) : null;
        var name = item is null ? NewName() : new ItemName(item.Name);
        var (next, color) = (Random.Next(2) == 0 ? name : NewName(), new Dictionary<string, string?> { ["color"] = $"{State.Sequence}" });
        var move = new MoveItem { Collection = id, Name = name, Destination = other, DestinationName = next, Overwrite = true };
        Action step = Random.Next(20) switch
        {
            < 3 => () => Import(id),
            < 6 => () => World.Change(Put(id, name, item?.Uid)),
            < 8 => () => World.Change(new DeleteItem { Collection = id, Name = name }),
            < 9 => () => World.Change(move with { Copy = Random.Next(2) == 0 }),
            < 10 => () => World.Change(move with { DestinationName = name }),
            < 12 => () => World.Change(Put(id, name, item?.Uid), move),
            < 14 => () => Share(id),
            < 16 => () => Replace(id),
            < 17 => () => World.Change(new DeleteCollection { Collection = id }),
            < 18 => () => World.Change(new TransferCollection { Collection = id, Destination = other, Copy = Random.Next(2) == 0, Overwrite = true }),
            < 19 => () => World.Change(new PutCollectionProperties { Collection = id, Properties = color }),
            _ => () => Run(Plan(NewUndo())),
        };
        step();
    }

    private void Import(CollectionId id)
    {
        World.Change(new CreateCollection { Collection = id });
        for (var entry = 0; entry < 2; entry++)
            World.Change([.. Enumerable.Range(0, 2).Select(_ => NewName()).Distinct().Select(name => Put(id, name, uid: null))]);
    }

    private void Replace(CollectionId id)
    {
        World.Change(new DeleteCollection { Collection = id });
        Import(id);
        Share(id);
    }

    private void Share(CollectionId id)
    {
        if (id.Kind == CollectionKind.Photos || State.FindCollection(id) is not { } collection)
            return;
        if (id.Kind == CollectionKind.Calendar && Random.Next(2) == 0)
        {
            var stored = AccountRecord.Copy(State);
            var origin = StoredShares.OriginOf(collection.Stored);
            stored.CalendarLinks.Add(new StoredCalendarLink { Hash = $"{++_bodies}", Calendar = id.Name, OriginSequence = origin, Epoch = stored.Epoch });
            World.Take(new EntryContent { Mutations = { AccountRecord.Replace(stored) } });
            return;
        }

        ShareChange change = Random.Next(5) == 0 ? new EndShare(id, Reader) : new GiveShare(id, Reader, ShareAccess.ReadWrite);
        var request = NewId();
        World.Take(ShareDecider.Decide(State, Owner, request, change, new ShareId(World.Ids.NextId()), World.Now), request);
    }

    // Names often have the same UID in every collection, so that a move can replace an item.
    // Every body is unique. Some are so long that an undo needs several entries.
    private PutItem Put(CollectionId id, ItemName name, string? uid) => new()
    {
        Collection = id,
        Name = name,
        Uid = id.Kind == CollectionKind.Photos ? null : uid ?? (Random.Next(3) > 0 ? name : NewName()).Value,
        Component = id.Kind switch { CollectionKind.Calendar => "VEVENT", CollectionKind.AddressBook => "VCARD", _ => null },
        ContentType = "text/plain",
        Body = Encoding.UTF8.GetBytes($"body{++_bodies}".PadRight(Random.Next(4) == 0 ? 8_000 : 0)),
    };

    private ItemName NewName() => new($"n{Random.Next(6)}");

    private T Pick<T>(T[] choices) => choices[Random.Next(choices.Length)];
}
