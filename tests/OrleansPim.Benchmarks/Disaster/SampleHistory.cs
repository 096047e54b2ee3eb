using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Contracts.Content;
using OrleansPim.Drills.Workload.Phones;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Items;
using OrleansPim.Grains.State;
using OrleansPim.Replication;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>One realistic history, decided once. All subscribers share it, and differ only in their chains of hashes and their keys.</summary>
internal sealed class SampleHistory
{
    public const int Days = 365;
    public const int ChangesPerDay = 6;
    private const int Contacts = 500;
    private const int Events = 1_000;

    /// <summary>The changes of the year create and edit this many further items.</summary>
    private const int ChangedItems = 209;
    private const int ImportBatch = 30;
    private const string Release = "benchmark";
    private static readonly DeviceId Device = new("phone");

    private readonly RandomIdSource _ids = new();
    private readonly List<Entry> _entries = [];

    /// <summary>The import, and then one entry for each change.</summary>
    public IReadOnlyList<Entry> Entries => _entries;

    /// <summary>The state after all entries.</summary>
    public SubscriberState State { get; private set; } = SubscriberState.Empty;

    public static LedgerId IdOf(int index) => new($"s{index:d7}");

    /// <summary>Creates an account with its imported contacts and events.</summary>
    public static SampleHistory Import(DateTimeOffset time)
    {
        var history = new SampleHistory();
        var provision = new ProvisionRequest { RequestId = new RequestId(history._ids.NextId()), Device = Device };
        var decision = DeviceDecider.Decide(SubscriberState.Empty, provision, AppPassword.Generate(history._ids), history._ids.NextId());
        history.Add(new EntryDraft(time, Device.Value, provision.RequestId.Value, decision.Content!.Value));
        foreach (var batch in Enumerable.Range(0, Contacts + Events).Select(index => NewPut(SampleItems.NewUid(), index < Contacts)).Chunk(ImportBatch))
            history.Change(time, batch);
        return history;
    }

    /// <summary>Reads what <see cref="ToBytes"/> returned.</summary>
    public static SampleHistory Parse(byte[] bytes)
    {
        var history = new SampleHistory();
        foreach (var entry in SegmentRecord.Parser.ParseFrom(bytes).Entries.Select(Entry.Read))
            history.Add(DraftOf(entry));
        return history;
    }

    /// <summary>Copies an entry into another subscriber's chain.</summary>
    public static Entry Rechain(Entry entry, EntryChain after) => Entry.Create(DraftOf(entry), after.Sequence + 1, after.Hash, Release);

    /// <summary>Adds a year of changes, from the day of the import on.</summary>
    public SampleHistory WithYear()
    {
        var (first, uids) = (_entries[0].Time, Enumerable.Range(0, ChangedItems).Select(_ => SampleItems.NewUid()).ToList());
        for (var change = 0; change < Days * ChangesPerDay; change++)
        {
            var index = change < uids.Count ? change : SampleItems.Below(uids.Count);
            Change(first.AddHours(1 + (change * 24 / ChangesPerDay)), [NewPut(uids[index], isContact: index % 10 < 3)]);
        }

        return this;
    }

    /// <summary>Adds a photo that consists of some chunks.</summary>
    public void AddPhoto(DateTimeOffset time, IReadOnlyList<byte[]> chunks)
    {
        var content = new ContentReference
        {
            Sha256 = HashOf([.. chunks.SelectMany(chunk => chunk)]),
            Length = chunks.Sum(chunk => chunk.Length),
            Chunks = [.. chunks.Select(chunk => new ChunkId(HashOf(chunk)))],
        };
        var name = new ItemName($"{_entries.Count}.jpg");
        Change(time, [new PutItem { Collection = CollectionId.Photos, Name = name, ContentType = "image/jpeg", Content = content }]);
    }

    /// <summary>The state after the first entries.</summary>
    public SubscriberState StateAt(long sequence) => _entries.Take((int)sequence).Aggregate(SubscriberState.Empty, (state, entry) => state.Apply(entry));

    public byte[] ToBytes() => new SegmentRecord { Entries = { _entries.Select(entry => entry.Bytes) } }.ToByteArray();

    private static string HashOf(byte[] bytes) => Convert.ToHexStringLower(SHA256.HashData(bytes));

    private static EntryDraft DraftOf(Entry entry) => new(entry.Time, entry.Device, entry.RequestId, entry.Content.Memory);

    private static PutItem NewPut(string uid, bool isContact) => new()
    {
        Collection = isContact ? CollectionId.Contacts : CollectionId.Calendar,
        Name = new ItemName(uid + (isContact ? ".vcf" : ".ics")),
        Uid = uid,
        Component = isContact ? null : "VEVENT",
        ContentType = isContact ? "text/vcard" : "text/calendar",
        Body = Encoding.UTF8.GetBytes(isContact ? SampleItems.Contact(uid) : SampleItems.Calendar([uid])),
    };

    private void Change(DateTimeOffset time, IReadOnlyList<Change> changes)
    {
        var request = new ChangeRequest { RequestId = new RequestId(_ids.NextId()), Device = Device, Changes = changes };
        var content = ChangeDecider.Decide(State, request, time).Content ?? throw new InvalidOperationException("A change of the sample was refused.");
        Add(new EntryDraft(time, Device.Value, request.RequestId.Value, content));
    }

    private void Add(EntryDraft draft)
    {
        _entries.Add(Entry.Create(draft, _entries.Count + 1, _entries is [.., var last] ? last.Hash : default, Release));
        State = State.Apply(_entries[^1]);
    }
}
