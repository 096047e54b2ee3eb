using Google.Protobuf;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Content;
using OrleansPim.Contracts.Feeds;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Push;
using OrleansPim.Contracts.Sharing;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Accounts;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Loss;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Ledger;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.Subscribers;

namespace OrleansPim.Tests.Grains.State;

/// <summary>Goal: no account is too large to be deleted, returned or secured. Method: fill every part of the record to its limit, and decide on that.</summary>
public sealed class AccountRecordTests
{
    /// <summary>Former epochs have no limit, but each takes a disaster and an operator.</summary>
    private const int FormerEpochs = 16;

    private const long Sequence = 1L << 34;

    private static readonly DateTimeOffset Now = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly long Time = Now.ToUnixTimeMilliseconds();

    private readonly StateWorld _world = new(seed: 15);
    private readonly SubscriberState _largest;

    public AccountRecordTests()
    {
        // A recovery code adds the own password beyond the limit.
        var devices = Enumerable.Range(0, SubscriberLimits.Devices + 1).Select(NewDevice).ToDictionary(device => device.Id);
        _largest = _world.State with { Stored = NewRecord(), Devices = SubscriberState.Empty.Devices.AddRange(devices) };
        _largest = Apply(_largest, AccessEntry.Commit(_largest, true, FillAccess));
    }

    [Fact]
    public void Largest_account_is_deleted_and_returns_with_all_its_devices()
    {
        var deleted = Apply(_largest, AccountDecider.DecideDeletion(_largest, Now));

        var halfway = Apply(deleted, AccountDecider.DecideDeviceReturn(deleted, _largest));
        var returned = Apply(halfway, AccountDecider.DecideReturn(halfway, _largest));

        Assert.NotNull(halfway.Stored.Deletion);
        Assert.Null(AccountDecider.DecideDeviceReturn(halfway, _largest).Content);
        Assert.Null(returned.Stored.Deletion);
        Assert.Equal(_largest.Devices.Keys, returned.Devices.Keys);
        Assert.Equal(_largest.Stored.ShareLinks, returned.Stored.ShareLinks);
    }

    [Fact]
    public void Largest_account_revokes_a_device_with_all_others_derived_from_it()
    {
        var decision = SignOutDecider.DecideRevocation(_largest, new RequestId(_world.Ids.NextId()), new DeviceId(Label(0)), Now);

        var revoked = Apply(_largest, decision);

        Assert.Empty(revoked.Devices);
        Assert.Equal(Label(0), revoked.Access().SignedOut[0].Device.Id);
    }

    [Fact]
    public void Largest_account_with_the_most_uploads_is_secured_in_one_entry()
    {
        var uploads = Enumerable.Range(0, UploadTable.MaximumCount).Select(number => new StoredUpload
        {
            Id = new StoredUploadId { Device = Label(number % SubscriberLimits.Devices), Key = $"{number}".PadRight(UploadId.MaximumKeyLength, 'k') },
        });
        var state = _largest with { Uploads = [.. uploads] };
        var password = DeviceDecider.Add(new DeviceId(new string('a', 64)), AppPassword.Generate(_world.Ids));

        var secured = AccountSecuring.Commit(state, true, DeviceId.Administration, Now, password, orderedAt: Now);
        var revoked = SignOutDecider.DecideRevocation(state, new RequestId(_world.Ids.NextId()), new DeviceId(Label(0)), Now);

        Assert.InRange(secured.Content!.Value.Length, 1, Entry.MaximumContentLength);
        Assert.InRange(revoked.Content!.Value.Length, 1, Entry.MaximumContentLength);
    }

    [Fact]
    public void Trusted_address_needs_no_more_space_than_the_largest_profile()
    {
        var trusted = new StoredTrustedEmail { Address = new string('a', SubscriberProfile.MaximumLength), IsProvisioned = true, ReplacedUnixMs = Time };
        var state = _largest with { Stored = new StoredSubscriber(_largest.Stored) { Profile = new StoredProfile { TrustedEmail = trusted } } };
        var (full, typed) = (AccountRecord.Copy(_largest), AccountRecord.Copy(_largest));
        typed.Profile.ClearOwnEmail();

        TrustedAddress.Keep(state, full, Now);
        TrustedAddress.Keep(state, typed, Now);

        Assert.Equal((_largest.Stored.Profile, trusted), (full.Profile, typed.Profile.TrustedEmail));
        Assert.InRange(typed.Profile.CalculateSize(), 1, full.Profile.CalculateSize());
    }

    // The longest entry with a record: it also revokes all other devices and adds one.
    [Fact]
    public void Largest_account_renews_a_device_with_all_others_derived_from_it()
    {
        var link = new OneTimeLink(SubscriberId.Parse("ann"), new string('s', OneTimeLink.SecretLength), Now.AddHours(1));
        var request = new LinkRequest(LinkPurpose.Phone, DeviceId.Administration) { Replaces = new DeviceId(Label(0)) };
        var linked = Apply(_largest, LinkDecider.Decide(_largest, request, link, Now));

        var decision = RedemptionDecider.Decide(linked, link.Secret, AppPassword.Generate(_world.Ids), Now, securesAll: true);

        var renewed = Apply(linked, decision);
        Assert.Equal([Label(0)], renewed.Devices.Keys);
        var unusedAccessBytes = AccountRecord.MaximumAccessBytes - renewed.Access().CalculateSize();
        Assert.InRange(decision.Content!.Value.Length + unusedAccessBytes, 1, Entry.MaximumContentLength);
    }

    // This record compresses well, so only many collections leave the head without a summary.
    [Theory, InlineData(0), InlineData(400)]
    public Task Largest_account_is_committed_then_polled_and_revoked_by_other_activations(int collections) => GrainScheduler.RunAsync(async () =>
    {
        var cluster = new SimulatedCluster(3, seed: 15);
        await new SubscriberWorld(cluster).ProvisionAsync();
        var creations = Enumerable.Range(0, collections).Select(number => new CreateCollection { Collection = new(CollectionKind.Calendar, $"c{number}") });
        foreach (var some in creations.Chunk(50))
            await new SubscriberWorld(cluster).ChangeAsync(some);
        await CommitAsync((_, _) => AccessEntry.Commit(true, _largest.Devices.Values.Select(DeviceDecider.Return)));
        await CommitAsync((state, _) =>
            AccessEntry.Commit(true, [AccountRecord.Replace(new StoredSubscriber(_largest.Stored) { Epoch = state.Stored.Epoch })]));

        var polled = await new SubscriberWorld(cluster).Ledger.ReadSummaryAsync(Caller.Service, ReadConsistency.Linearizable, CancellationToken.None);
        await CommitAsync((state, time) => SignOutDecider.DecideRevocation(state, new RequestId(cluster.Ids.NextId()), new DeviceId(Label(0)), time));

        Assert.Equal(collections == 0, polled.IsSummary);
        Assert.Equal(_largest.Stored.Grants, polled.Stored.Grants);
        var revoked = await new SubscriberWorld(cluster).Ledger.ReadAsync(Caller.Service, ReadConsistency.Linearizable, CancellationToken.None);
        Assert.Equal([SubscriberWorld.Device.Value], revoked.Devices.Keys);

        Task CommitAsync(Func<SubscriberState, DateTimeOffset, Decision<bool>> decide) =>
            new SubscriberWorld(cluster).Changes.RunAsync(
                Caller.Service, new RequestId(cluster.Ids.NextId()), DeviceId.Administration, decide, CancellationToken.None);
    });

    [Fact]
    public void Largest_account_begins_a_new_epoch()
    {
        var loss = LossDecider.Decide(_largest, _largest.Sequence, _world.Ids.NextId(), _world.Ids.NextId(), recovery: null, Now, isGapKnown: true);
        var next = Apply(_largest, loss);

        Assert.Equal(FormerEpochs + 2, next.Stored.FormerLives.Count);
    }

    [Fact]
    public void Links_claims_and_codes_never_give_way_and_stay_within_the_limit()
    {
        var access = _largest.Access();

        Assert.Equal((2 * LinkDecider.MaximumLinks, DeletionWindows.Maximum), (access.Links.Count, access.Claims.Count));
        Assert.InRange(access.CalculateSize(), AccountRecord.MaximumAccessBytes - 512, AccountRecord.MaximumAccessBytes);
    }

    [Fact]
    public void Remembered_browsers_give_way_in_the_largest_account_and_the_newest_stays()
    {
        var (state, device, newest) = (_largest, _largest.FindDevice(new DeviceId(Label(0)))!, default(RequestId));

        for (var count = 0; count < RememberedBrowser.MaximumCount; count++)
        {
            (newest, var name) = (new RequestId(_world.Ids.NextId()), new string('n', RememberedBrowser.MaximumNameLength));
            state = Apply(state, PortalLinks.DecideRemember(state, newest, device.Id, device.Stamp, name, Now));
        }

        Assert.Equal(newest, PortalLinks.Describe(state, Now).Browsers[^1].Id);
        Assert.Equal(2 * LinkDecider.MaximumLinks, state.Access().Links.Count(link => !link.IsOfPortal()));
        Assert.InRange(state.Access().CalculateSize(), 1, AccountRecord.MaximumAccessBytes);
    }

    [Fact]
    public void Sign_outs_of_all_devices_fit_into_the_largest_account_and_none_is_forgotten()
    {
        var (state, devices) = (_largest, _largest.Devices.Values.Select(_largest.Describe).ToList());

        foreach (var (index, device) in devices.Index())
            state = Apply(state, SessionEnds.Decide(state, device.Id, device.Stamp, Now.AddSeconds(index), Now));

        Assert.All(devices.Index(), one => Assert.True(state.FindDevice(one.Item.Id)!.SessionsValidFrom >= Now.AddSeconds(one.Index)));
        Assert.Equal(AccessViews.AllDevices, state.Access().SessionEnds[0].DeviceStamp);
        Assert.InRange(state.Access().CalculateSize(), 1, AccountRecord.MaximumAccessBytes);
    }

    private static SubscriberState Apply<T>(SubscriberState state, Decision<T> decision) =>
        EntryContent.Parser.ParseFrom(decision.Content!.Value.Span).Mutations
            .Aggregate(state, (before, mutation) => EntryTransition.Apply(before, mutation, new EntryStamp(Sequence, Time)));

    private static string Label(int number) => $"{number}".PadRight(DeviceId.MaximumLength, 'd');

    private static string Wide(int length) => new('語', length);

    private static ByteString Bytes(int length) => ByteString.CopyFrom(new byte[length]);

    private static StoredDevice NewDevice(int number) => new()
    {
        Id = Label(number),
        CreatedUnixMs = Time,
        LastChangedUnixMs = Time,
        StaffOriginUnixMs = Time,
        Salt = ByteString.CopyFromUtf8($"{number}".PadRight(16)),
        Hash = Bytes(32),
        IsByStaff = true,
        Kind = (int)DeviceKind.Phone,
        Name = Wide(LinkRequest.MaximumNameLength),
        AddedBy = Label(0),
        Returns = int.MaxValue - 1,
    };

    // As many as there may be, since each costs a tag and a length; the first takes up the rest of the bytes.
    private static List<T> Fill<T>(int count, int bytes, Func<T> create, Action<T, string> pad)
        where T : IMessage
    {
        var all = Enumerable.Range(0, count).Select(_ => create()).ToList();
        all.ForEach(one => pad(one, new string('x', 128 - Math.Min(127, one.CalculateSize()))));
        for (var length = 128; all.Sum(one => one.CalculateSize()) < bytes; length += 8)
            pad(all[0], new string('x', length));
        return all;
    }

    private ByteString NewId() => ByteString.CopyFrom(_world.Ids.NextId().ToByteArray());

    private StoredSubscriber NewRecord()
    {
        var (text, key) = (Wide(SubscriberProfile.MaximumLength), CollectionId.Calendar.ToKey());
        var record = AccountRecord.Copy(_world.State);
        (record.CreatedUnixMs, record.BornUnixMs, record.Sequence, record.Recovery, record.PushSecret) = (Time, Time, Sequence, Bytes(16), Bytes(32));
        record.Rollback = new StoredRollback { AtUnixMs = Time, SinceUnixMs = Time, Claim = Bytes(16) };
        record.Resync = new StoredResync { Sequence = Sequence, Stamp = Time, PhotoStamp = Time };
        record.AwaitsData = true;
        record.OperatorResumedUnixSeconds = Now.ToUnixTimeSeconds();
        var suspension = new StoredSuspension { SinceUnixMs = Time, By = new string('b', AccountSuspension.MaximumNameLength), IsByProgram = true };
        record.Terms = new StoredTerms { Suspension = suspension, EndedUnixMs = Time, Generation = 100, IsRecycled = true }
            .With(new AccountPlan { Name = new string('p', AccountPlan.MaximumNameLength), Quota = AccountPlan.MaximumQuota, LargestFile = 1 << 30 });
        record.Terms.Number = new string('9', PhoneNumbers.MaximumLength);
        (record.Terms.NumberSinceUnixMs, record.Terms.FormerHolder, record.Terms.AdmitsFormerHolder) = (Time, Bytes(16), true);
        record.Profile = new StoredProfile { Name = text, Email = text, OwnEmail = text, Phone = text };
        (record.Profile.IsEmailProvisioned, record.Profile.IsOwnEmailProvisioned) = (true, true);
        (record.Profile.Language, record.Profile.TimeZone) = (new string('l', 30), new string('z', text.Length));
        record.FormerLives.AddRange(Enumerable.Range(0, FormerEpochs).Select(_ => new StoredFormerLife { Epoch = Bytes(16), Sequence = Sequence }));
        record.DeletionsOnPurpose.AddRange(Enumerable.Repeat(Sequence, DeletionWindows.Maximum));

        // After the limit was checked, a grant may gain two flags of 2 bytes each, and its view sequence 4 bytes.
        record.Grants.AddRange(Fill(
            SharingInfo.MaximumGrants, AccountRecord.MaximumGrantBytes + (SharingInfo.MaximumGrants * 8),
            () => new StoredGrant { Id = NewId(), Key = key, With = "bob" }, (one, pad) => one.WithName = pad));
        record.ShareLinks.AddRange(Fill(
            SharingInfo.MaximumLinks, AccountRecord.MaximumShareLinkBytes,
            () => new StoredShareLink { Id = NewId(), Epoch = Bytes(16), Key = key, Owner = "bob" }, (one, pad) => one.Name = pad));
        record.PushEndpoints.AddRange(Fill(
            Math.Min(PushRegistration.Maximum, AccountRecord.MaximumPushBytes / 136), AccountRecord.MaximumPushBytes,
            () => new StoredPushEndpoint(), (one, pad) => one.Address = pad));

        // Times of use and readings are added after the limit was checked.
        var (links, feeds) = (CalendarLink.MaximumCount, Feed.MaximumCount + 1);
        record.CalendarLinks.AddRange(Fill(
            links + feeds, AccountRecord.MaximumFeedBytes + (links * 7) + (feeds * 27), () => new StoredCalendarLink(), (one, pad) => one.Comment = pad));
        return record;
    }

    private static void FillAccess(StoredAccess access)
    {
        (access.RecoverySalt, access.RecoveryMakerSalt, access.RecoveryMaker, access.HasOwnPassword) = (Bytes(16), Bytes(16), Label(99), true);
        (access.EmailConfirmation, access.IsWelcomeDismissed) = (Bytes(16), true);
        access.Provider = new StoredProviderLink { Issuer = -1, Subject = Bytes(16), NotBeforeUnixMs = Time, Salt = Bytes(16), LinkedUnixMs = Time };
        access.Provider.IsBlocked = true;
        access.Provider.Refused.AddRange(Enumerable.Repeat(new StoredRefusedIdentity { Key = -1, LinkedUnixMs = Time }, ProviderAccess.MaximumRefused));
        access.RecoveryCodes.AddRange(Enumerable.Repeat(Bytes(16), RecoveryCodes.Count));
        access.SessionEnds.Add(new StoredSessionEnd { DeviceStamp = -1, BeforeUnixMs = Time });
        access.Claims.AddRange(Enumerable.Repeat(new StoredClaim { BeforeSequence = Sequence, RequestId = Bytes(16) }, DeletionWindows.Maximum));
        access.Failures.AddRange(
            Enumerable.Repeat(new StoredFailures { AtUnixMs = Time, Count = int.MaxValue, Device = Label(99) }, SignInFailures.Remembered));
        access.SignedOut.AddRange(Enumerable.Range(50, SignOutDecider.Remembered)
            .Select(number => new StoredSignOut { Device = NewDevice(number), AtUnixMs = Time, By = Label(99) }));
        var link = new StoredLink
        {
            Hash = Bytes(32),
            Purpose = 1,
            UntilUnixMs = Time,
            Epoch = Bytes(16),
            By = Label(99),
            ByStamp = -1,
            Name = Wide(LinkRequest.MaximumNameLength),
            IsSeenByStaff = true,
            SeenBy = -1,
            Replaces = Label(99),
        };
        access.Links.AddRange(Enumerable.Repeat(link, 2 * LinkDecider.MaximumLinks));
    }
}
