using System.Reflection;
using Orleans.Concurrency;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit;
using OrleansPim.Tests.Grains.State;
using static OrleansPim.Tests.Grains.Access.CredentialWorld;

namespace OrleansPim.Tests.Grains.Access;

/// <summary>Goal: a revoked device and another subscriber read nothing (rule L10). Method: every method of the grain is listed here, and called.</summary>
public sealed class ReadingCallsTests
{
    private static readonly SubscriberId BobId = SubscriberId.Parse("bob");

    // Their proof is a password or a secret, so they ignore the credential.
    private static readonly string[] BySecret = ["Authenticate", "FindLink", "OpenCalendarLink", "OpenInvitation"];

    private static readonly string[] ByGrant = ["ReadShared", "ReadChunk", "WriteChunk", "GetScheduling"];

    // A password for photos may make them. List, GetItems and Sync are called for the contacts here, and GetUploads for another device.
    private static readonly string[] AboutPhotos = ["GetInfo", "GetCollections", "ReadChunk", "WriteChunk", "FindPhotoByNumber"];

    private readonly CredentialWorld _world = new();
    private SubscriberGrain _ann = null!, _bob = null!;
    private SharePass _pass = null!;
    private ChunkId _chunk;
    private SyncRequest _poll = null!;

    public static TheoryData<string> Calls => [.. new ReadingCallsTests().Reading.Keys];

    public static MatrixTheoryData<string, bool> WarmAndColdCalls => new(new ReadingCallsTests().Reading.Keys, [false, true]);

    public static TheoryData<string> RecipientCalls => [.. ByGrant];

    private static CancellationToken Stop => CancellationToken.None;

    private UndoRequest Undo => new() { Order = _world.NewId(), Spans = [new ChangeSpan(2, 2, null)] };

    private Dictionary<string, Func<Task>> Reading => new()
    {
        ["GetInfo"] = () => _ann.GetInfoAsync(ReadConsistency.Bounded, Stop),
        ["GetAccess"] = () => _ann.GetAccessAsync(Stop),
        ["GetAccessChanges"] = () => _ann.GetAccessChangesAsync(Stop),
        ["GetPhotoBackups"] = () => _ann.GetPhotoBackupsAsync(Stop),
        ["FindPhotoByNumber"] = () => _ann.FindPhotoByNumberAsync(1, Stop),
        ["GetStanding"] = () => _ann.GetStandingAsync(Stop),
        ["PreviewLoss"] = () => _ann.PreviewLossAsync(Stop),
        ["PublishProfile"] = () => _ann.PublishProfileAsync(Stop),
        ["GetCollections"] = () => _ann.GetCollectionsAsync(Stop),
        ["List"] = () => _ann.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Stop),
        ["GetItems"] = () => _ann.GetItemsAsync(CollectionId.Contacts, [new ItemName("a")], Stop),
        ["Sync"] = () => _ann.SyncAsync(_poll, Stop),
        ["WaitForChange"] = () => _ann.WaitForChangeAsync(First, -1, 0, Stop),
        ["Hint"] = () => _ann.HintAsync(new LinkHint(CollectionId.Calendar, 1, null), Stop),
        ["ReadChunk"] = () => _ann.ReadChunkAsync(_chunk, Stop),
        ["GetUploads"] = () => _ann.GetUploadsAsync(First, null, Stop),
        ["WriteChunk"] = () => _ann.WriteChunkAsync(new Immutable<byte[]>([2]), Stop),
        ["GetHistory"] = () => _ann.GetHistoryAsync(new HistoryRequest(), Stop),
        ["GetDetails"] = () => _ann.GetDetailsAsync(new DetailsRequest(new ChangeSpan(2, 2, null), default, OnlyRemovals: false), Stop),
        ["FindSequence"] = () => _ann.FindSequenceAsync(_world.Cluster.Time.GetUtcNow(), Stop),
        ["GetReleases"] = () => _ann.GetReleasesAsync(since: null, Stop),
        ["PreviewRestore"] = () => _ann.PreviewRestoreAsync(new RestoreRequest { Sequence = 1 }, Stop),
        ["PreviewUndo"] = () => _ann.PreviewUndoAsync(Undo, Stop),
        ["ReadShared"] = () => _ann.ReadSharedAsync(new SharedRead { Pass = _pass }, Stop),
        ["GetQuestions"] = () => _ann.GetQuestionsAsync(Stop),
        ["GetScheduling"] = () => _ann.GetSchedulingAsync(Stop),
        ["GetNotices"] = () => _ann.GetNoticesAsync(Stop),
        ["GetInbox"] = () => _ann.GetInboxAsync(Stop),
        ["FindByAddress"] = () => _ann.FindByAddressAsync("bob@pim.example", Stop),
    };

    [Fact]
    public void Every_method_of_the_grain_is_checked_as_a_read_or_as_a_change() => Assert.Equal(
        typeof(ISubscriberGrain).GetInterfaces().Append(typeof(ISubscriberGrain)).SelectMany(type => type.GetMethods())
            .Select(method => method.GetCustomAttribute<AliasAttribute>()!.Alias).Order(),
        Reading.Keys.Concat(BySecret).Concat(ChangingCallsTests.Committing).Order());

    [Theory, MemberData(nameof(WarmAndColdCalls))]
    public Task Device_reads_until_it_is_revoked(string method, bool isCold) => GrainScheduler.RunAsync(async () =>
    {
        var (owner, _) = await PrepareAsync();
        Assert.Equal(method == "PreviewLoss" ? InvalidReason.NotHeld : null, await TryAsync(owner, method));

        await _ann.RevokeDeviceAsync(_world.NewId(), First, Stop);
        _ann = isCold ? _world.NewGrain(AnnId) : _ann;

        Assert.Equal(InvalidReason.CredentialRevoked, await TryAsync(owner, method));
    });

    [Theory, MemberData(nameof(Calls))]
    public Task Revocation_in_another_cluster_ends_reads_within_their_staleness(string method) => GrainScheduler.RunAsync(async () =>
    {
        var (owner, _) = await PrepareAsync();
        await _world.NewGrain(AnnId).RevokeDeviceAsync(_world.NewId(), First, Stop);

        await _world.Cluster.DriveAsync(Task.Delay(SubscriberLedger.MaximumStaleness, _world.Cluster.Time));

        Assert.Equal(InvalidReason.CredentialRevoked, await TryAsync(owner, method));
    });

    [Theory, MemberData(nameof(Calls))]
    public Task Another_subscriber_reads_only_what_a_grant_allows(string method) => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();
        var eve = _world.NewGrain(SubscriberId.Parse("eve"));
        _world.FindSubscriber = id => id == BobId ? _bob : eve;

        Assert.Equal(InvalidReason.NotAuthorized, await TryAsync(await _world.ProvisionAsync(eve), method));
        Assert.Equal(ByGrant.Contains(method) ? null : InvalidReason.NotAuthorized, await TryAsync(recipient, method));
    });

    [Theory, MemberData(nameof(WarmAndColdCalls))]
    public Task Password_for_photos_reads_nothing_else(string method, bool isCold) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();
        var app = await _world.AddAsync(LinkPurpose.Phone, DeviceScope.EditPhotos);
        _ann = isCold ? _world.NewGrain(AnnId) : _ann;

        Assert.Equal(AboutPhotos.Contains(method) ? null : InvalidReason.NotAuthorized, await TryAsync(app, method));
    });

    [Theory, MemberData(nameof(RecipientCalls))]
    public Task Password_for_photos_of_a_recipient_reads_no_share(string method) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();

        Assert.Equal(InvalidReason.NotAuthorized, await TryAsync(await _world.AddAsync(LinkPurpose.Phone, DeviceScope.EditPhotos, _bob), method));
    });

    [Theory, MemberData(nameof(RecipientCalls))]
    public Task Revoked_device_of_a_recipient_reads_nothing(string method) => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();

        await _bob.RevokeDeviceAsync(_world.NewId(), First, Stop);

        Assert.Equal(InvalidReason.CredentialRevoked, await TryAsync(recipient, method));
    });

    [Fact]
    public Task Chunks_follow_the_grant() => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();

        await _ann.ShareAsync(_world.NewId(), First, new GiveShare(CollectionId.Contacts, BobId, ShareAccess.Read), Stop);
        Assert.Equal((null, InvalidReason.NotAuthorized), (await TryAsync(recipient, "ReadChunk"), await TryAsync(recipient, "WriteChunk")));

        await _ann.ShareAsync(_world.NewId(), First, new EndShare(CollectionId.Contacts, BobId), Stop);
        Assert.Equal(InvalidReason.NotAuthorized, await TryAsync(recipient, "ReadChunk"));
    });

    [Theory, InlineData(false), InlineData(true)]
    public Task Device_that_was_added_in_another_cluster_reads_at_once(bool hasOnlySummary) => GrainScheduler.RunAsync(async () =>
    {
        await PrepareAsync();
        _ann = hasOnlySummary ? _world.NewGrain(AnnId) : _ann;
        await Reading["Sync"]();
        var (other, tablet) = (_world.NewGrain(AnnId), new DeviceId("tablet"));
        await other.AddDeviceAsync(_world.NewId(), tablet, Stop);

        Assert.Null(await TryAsync(await CredentialAsync(other, tablet), hasOnlySummary ? "Sync" : "List"));
    });

    [Fact]
    public Task Long_poll_ends_with_the_revocation() => GrainScheduler.RunAsync(async () =>
    {
        var (owner, _) = await PrepareAsync();
        var poll = RefusalAsync(owner, () => _ann.SyncAsync(_poll with { Wait = SyncRequest.MaximumWait }, Stop));

        await _ann.RevokeDeviceAsync(_world.NewId(), First, Stop);

        Assert.Equal(InvalidReason.CredentialRevoked, await poll);
    });

    [Fact]
    public Task Long_poll_of_a_share_gives_a_revoked_device_no_later_change() => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();
        var request = _poll.After((await _ann.ReadSharedAsync(new SharedRead { Pass = _pass, Sync = _poll with { Epoch = null, Since = 0 } }, Stop)).Sync!);
        var read = new SharedRead { Pass = _pass, Sync = request with { Wait = SyncRequest.MaximumWait } };
        new CallContext { WasJustChecked = true }.Enter();
        var poll = RefusalAsync(recipient, () => _ann.ReadSharedAsync(read, Stop));

        await _bob.RevokeDeviceAsync(_world.NewId(), First, Stop);
        Assert.False(poll.IsCompleted);
        await _ann.ChangeAsync(_world.NewRequest(StateWorld.NewContact("b")), Stop);

        Assert.Equal(InvalidReason.CredentialRevoked, await poll);
    });

    [Fact]
    public Task Revoked_device_learns_nothing_from_an_undo_and_is_not_told_that_its_earlier_one_failed() => GrainScheduler.RunAsync(async () =>
    {
        var (owner, _) = await PrepareAsync();
        var undo = Undo;
        await CallAsync(owner, () => _ann.UndoAsync(undo, Stop));
        await _ann.RevokeDeviceAsync(_world.NewId(), First, Stop);

        Assert.Equal(InvalidReason.CredentialRevoked, await RefusalAsync(owner, () => _ann.UndoAsync(Undo, Stop)));
        await Assert.ThrowsAsync<UnknownOutcomeException>(() => CallAsync(owner, () => _ann.UndoAsync(undo, Stop)));
    });

    /// <summary>The client library of 0.5.0 reads busy time with the credential of the person who asks.</summary>
    [Theory, InlineData("GetInfo"), InlineData("List"), InlineData("ReadChunk"), InlineData("GetScheduling")]
    public Task Reads_of_an_older_client_work_until_the_upgrade_is_finalized(string method) => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();
        await _ann.ShareAsync(_world.NewId(), First, new EndShare(CollectionId.Contacts, BobId), Stop);
        _world.Cluster.Regions.Format = FormatLevel.Version3;

        Assert.Null(await TryAsync(recipient, method));
        new CallContext { IsBound = true }.Enter();
        Assert.Equal(InvalidReason.NotAuthorized, await TryAsync(recipient, method));
    });

    [Theory, InlineData("ReadShared"), InlineData("ReadChunk"), InlineData("WriteChunk"), InlineData("GetScheduling")]
    public Task Forgotten_browser_of_an_old_client_reaches_no_share(string method) => GrainScheduler.RunAsync(async () =>
    {
        var (_, recipient) = await PrepareAsync();
        var browser = _world.NewId();
        Assert.True(await _bob.RememberBrowserAsync(browser, First, recipient.Stamp, "b", Stop));
        var credential = recipient with { Browser = browser };
        Assert.Null(await TryAsync(credential, method));

        await _bob.ForgetBrowserAsync(browser, First, Stop);
        _world.Cluster.Regions.Format = FormatLevel.Version3;

        Assert.Equal(InvalidReason.CredentialRevoked, await TryAsync(credential, method));
    });

    private async Task<InvalidReason?> TryAsync(CallerCredential credential, string method)
    {
        (CallContext.Current with { Credential = credential }).Enter();
        try
        {
            await Reading[method]();
            return null;
        }
        catch (InvalidException refusal)
        {
            return refusal.Reason;
        }
    }

    // Ann shares her contacts with Bob, for writing.
    private async Task<(CallerCredential Owner, CallerCredential Recipient)> PrepareAsync()
    {
        (_ann, _bob) = (_world.Ann, _world.NewGrain(BobId));
        var (owner, recipient) = (await _world.ProvisionAsync(_ann), await _world.ProvisionAsync(_bob));
        _world.FindSubscriber = _ => _bob;
        await _ann.ChangeAsync(_world.NewRequest(StateWorld.NewContact("a")), Stop);
        _chunk = await _ann.WriteChunkAsync(new Immutable<byte[]>([1]), Stop);
        _pass = (await _ann.ShareAsync(_world.NewId(), First, new GiveShare(CollectionId.Contacts, BobId, ShareAccess.ReadWrite), Stop)).Offer!.PassOf(BobId);
        var first = new SyncRequest { Collection = CollectionId.Contacts, Since = 0 };
        _poll = first.After((await _ann.SyncAsync(first, Stop))!);
        return (owner, recipient);
    }
}
