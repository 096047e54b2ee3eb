using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using Orleans.Concurrency;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Loss;

/// <summary>Ann with one contact, whose grain a test activates as often as it likes.</summary>
internal sealed class HeldAccount
{
    private static readonly SubscriberId Id = SubscriberId.Parse("ann");
    private static readonly DeviceId Phone = new("phone");

    private readonly SimulatedCluster _cluster = new(3, seed: 29);

    public LedgerSettings Settings => new(_cluster.Regions, _cluster.Ids, _cluster.Time, _cluster.Options, new LedgerOptions(), "1.0", NullLogger.Instance);

    private static CancellationToken Stop => CancellationToken.None;

    public void Advance(TimeSpan time) => _cluster.Time.Advance(time);

    public SubscriberGrain NewGrain(HoldRegister? silo = null, MembershipWatch? silos = null) =>
        new(Id, Settings, new GrainInstruments(new TestMeters()), new NoWitness(), silos ?? new MembershipWatch(_cluster.Time), holds: silo);

    /// <summary>Returns a new activation. The calling method has the phone's credential from now on.</summary>
    public SubscriberGrain CallAsPhone()
    {
        new CallerCredential(Id, Phone, Stamp: 0).Announce();
        return NewGrain();
    }

    public ChangeRequest NewChange(Change change) => new() { RequestId = NewRequest(), Device = Phone, Changes = [change] };

    public async Task ProvisionAsync()
    {
        var grain = NewGrain();
        await grain.ProvisionAsync(new ProvisionRequest { RequestId = NewRequest(), Device = Phone }, Stop);
        await grain.ChangeAsync(NewChange(StateWorld.NewContact("bob")), Stop);
    }

    public Task<SubscriberInfo> ReadInfoAsync() => NewGrain().GetInfoAsync(ReadConsistency.Linearizable, Stop);

    public async Task PutPhotoAsync(string name, string body)
    {
        var grain = NewGrain();
        var bytes = Encoding.UTF8.GetBytes(body);
        var chunk = await grain.WriteChunkAsync(new Immutable<byte[]>(bytes), Stop);
        var content = new ContentReference { Sha256 = chunk.Value, Length = bytes.Length, Chunks = [chunk] };
        var put = new PutItem { Collection = CollectionId.Photos, Name = new ItemName(name), ContentType = "image/jpeg", Content = content };
        Assert.True((await grain.ChangeAsync(NewChange(put), Stop)).IsCommitted);
    }

    /// <summary>Syncs with a token that is nine entries ahead of the ledger.</summary>
    public async Task HoldAsync(SubscriberGrain grain)
    {
        var info = await ReadInfoAsync();
        var request = new SyncRequest { Collection = CollectionId.Contacts, Since = info.Sequence + 9, Epoch = info.Epoch, Device = Phone };
        await Assert.ThrowsAsync<UnavailableException>(() => grain.SyncAsync(request, Stop));
    }

    public void BeginRecovery() => _cluster.Regions.Learn(new ClusterRecovery(_cluster.Ids.NextId(), _cluster.Time.GetUtcNow(), RecoveryCause.Declared), null);

    private RequestId NewRequest() => new(_cluster.Ids.NextId());
}
