using Google.Protobuf;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Items;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Contracts.Sync;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.State;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;
using OrleansPim.Tests.Grains.State;

namespace OrleansPim.Tests.Grains.Capacity;

/// <summary>Goal: a poll costs one quorum read, and a summary never says anything that the ledger does not. Method: real grains on counted stores.</summary>
public sealed class HeadSummaryTests
{
    private static readonly LedgerId Ann = new("ann");
    private static readonly CancellationToken Never = CancellationToken.None;

    private readonly SimulatedCluster _cluster = new(3, seed: 41);
    private readonly SiloWorld _silo;

    public HeadSummaryTests() => _silo = new SiloWorld(_cluster);

    [Fact]
    public Task Cold_poll_reads_each_region_once_and_answers_as_the_open_ledger_does() => GrainScheduler.RunAsync(async () =>
    {
        var (password, unchanged) = await _silo.FillAsync();
        var (grain, before) = (_silo.Activate(), _silo.Reads);

        Assert.NotNull((await grain.AuthenticateAsync(password, Never)).Device);
        Assert.Null((await grain.AuthenticateAsync("wrong", Never)).Device);
        var info = await grain.GetInfoAsync(ReadConsistency.Bounded, Never);
        var page = await grain.SyncAsync(unchanged, Never);

        Assert.Equal(3, _silo.Reads - before);
        Assert.Equal(100, info.Collections.Single(one => one.Id == CollectionId.Contacts).ItemCount);
        await grain.ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Never);
        Assert.Equivalent(await grain.GetInfoAsync(ReadConsistency.Bounded, Never), info, strict: true);
        Assert.Equivalent(await grain.SyncAsync(unchanged, Never), page, strict: true);
    });

    [Fact]
    public Task Credentials_and_pending_revocations_add_no_region_request_to_a_cold_poll_or_a_hot_commit() => GrainScheduler.RunAsync(async () =>
    {
        var (password, unchanged) = await _silo.FillAsync();
        await _silo.StartHoldRegisterAsync();
        var (grain, reads, writes) = (_silo.Activate(), _silo.Reads, _silo.Writes);

        var login = await grain.AuthenticateAsync(password, Never);
        new CallerCredential(SubscriberId.Parse("ann"), login.Device!.Value, login.Stamp).Announce();
        await grain.SyncAsync(unchanged with { TokenKey = 11 }, Never);

        Assert.Equal((3, 0), (_silo.Reads - reads, _silo.Writes - writes));
        await _silo.ChangeAsync(grain, SiloWorld.NewContact(100));
        await _cluster.DriveAsync(Task.Delay(TimeSpan.FromSeconds(1), _cluster.Time));
        (reads, writes) = (_silo.Reads, _silo.Writes);
        await _silo.ChangeAsync(grain, SiloWorld.NewContact(101));
        await _cluster.DriveAsync(Task.Delay(TimeSpan.FromSeconds(1), _cluster.Time));
        Assert.Equal((0, 3), (_silo.Reads - reads, _silo.Writes - writes));
    });

    [Fact]
    public Task Older_token_and_first_sync_open_the_ledger() => GrainScheduler.RunAsync(async () =>
    {
        var (_, unchanged) = await _silo.FillAsync();

        Assert.Equal(10, (await _silo.Activate().SyncAsync(unchanged with { Since = unchanged.Since - 1 }, Never))!.Changes.Count);
        Assert.Equal(100, (await _silo.Activate().SyncAsync(new SyncRequest { Collection = CollectionId.Contacts, Since = 0 }, Never))!.Changes.Count);
    });

    [Fact]
    public Task Summary_is_read_again_after_five_seconds_and_for_a_linearizable_read() => GrainScheduler.RunAsync(async () =>
    {
        var (password, unchanged) = await _silo.FillAsync();
        var (polled, writer) = (_silo.Activate(), _silo.Activate());
        await polled.AuthenticateAsync(password, Never);

        await SiloWorld.PutAsync(writer, _cluster.Ids.NextId(), StateWorld.NewContact("new"));
        Assert.Equal(unchanged.Since + 1, (await polled.GetInfoAsync(ReadConsistency.Linearizable, Never)).Sequence);
        await writer.RevokeDeviceAsync(new RequestId(_cluster.Ids.NextId()), new DeviceId("phone"), Never);
        _cluster.Time.Advance(SubscriberLedger.MaximumStaleness);

        Assert.Null((await polled.AuthenticateAsync(password, Never)).Device);
    });

    [Fact]
    public Task Summary_that_an_older_version_carried_past_a_revocation_lets_nobody_in() => GrainScheduler.RunAsync(async () =>
    {
        var (password, _) = await _silo.FillAsync();
        HeadSummary? stale = null;
        await EditHeadAsync(head => stale = head.Summary);
        await _silo.Activate().RevokeDeviceAsync(new RequestId(_cluster.Ids.NextId()), new DeviceId("phone"), Never);
        await EditHeadAsync(head => head.Summary = stale);

        Assert.Null((await _silo.Activate().AuthenticateAsync(password, Never)).Device);

        // The same sequence in another history.
        await EditHeadAsync(head => head.Summary.Sequence = head.Sequence);
        Assert.Null((await _silo.Activate().AuthenticateAsync(password, Never)).Device);
    });

    [Theory, InlineData(null), InlineData(""), InlineData("CAE="), InlineData("////")]
    public Task Missing_or_unreadable_summary_opens_the_ledger_and_is_never_an_empty_subscriber(string? content) => GrainScheduler.RunAsync(async () =>
    {
        var (password, _) = await _silo.FillAsync();
        await EditHeadAsync(head => head.Summary = content is null ? null : new HeadSummary(head.Summary) { Content = ByteString.FromBase64(content) });
        var grain = _silo.Activate();

        Assert.NotNull((await grain.AuthenticateAsync(password, Never)).Device);
        Assert.Equal(100, (await grain.GetCollectionsAsync(Never)).Sum(one => one.ItemCount));
        Assert.Equal(1, _silo.Meters.Read("pim.poll_misses"));
    });

    [Fact]
    public Task Summary_behind_one_that_was_served_puts_the_subscriber_on_hold() => GrainScheduler.RunAsync(async () =>
    {
        var (password, _) = await _silo.FillAsync();
        HeadRecord? yesterday = null;
        await EditHeadAsync(head => yesterday = head.Clone());
        await SiloWorld.PutAsync(_silo.Activate(), _cluster.Ids.NextId(), StateWorld.NewContact("new"));
        var grain = _silo.Activate();
        await grain.AuthenticateAsync(password, Never);

        await WriteHeadAsync(_ => yesterday!);
        _cluster.Time.Advance(SubscriberLedger.MaximumStaleness);

        await Assert.ThrowsAsync<UnavailableException>(() => grain.GetCollectionsAsync(Never));
        Assert.Equal(HeldReason.RolledBack, (await grain.GetStandingAsync(Never)).Hold!.Reason);
    });

    [Fact]
    public Task Token_ahead_of_the_summary_puts_the_subscriber_on_hold() => GrainScheduler.RunAsync(async () =>
    {
        var (_, unchanged) = await _silo.FillAsync();

        await Assert.ThrowsAsync<UnavailableException>(() => _silo.Activate().SyncAsync(unchanged with { Since = unchanged.Since + 1 }, Never));
    });

    [Fact]
    public Task Change_after_a_poll_sees_what_another_silo_wrote_in_between() => GrainScheduler.RunAsync(async () =>
    {
        var (password, _) = await _silo.FillAsync();
        var (grain, other) = (_silo.Activate(), _silo.Activate());
        await grain.AuthenticateAsync(password, Never);
        for (var number = 0; number < 40; number++)
            await SiloWorld.PutAsync(other, _cluster.Ids.NextId(), StateWorld.NewContact($"other-{number}", body: new string('x', 1_000)));

        Assert.True((await SiloWorld.PutAsync(grain, _cluster.Ids.NextId(), StateWorld.NewContact("mine"))).IsCommitted);

        Assert.Equal(141, (await _silo.Activate().ListAsync(new ListRequest { Collection = CollectionId.Contacts }, Never))!.Items.Count);
    });

    [Fact]
    public void Summary_equals_the_projection_after_every_kind_of_mutation_and_has_no_items()
    {
        var (state, head) = (SubscriberState.Empty, LedgerHead.Empty(Ann));
        foreach (var entry in StateWorld.WithEveryMutation(seed: 3).Entries.Take(200))
        {
            var before = head.Summary;
            state = state.Apply(entry);
            head = head.With([entry], "1.0", state.Summarize(LedgerHead.MaximumSummaryLength));
            var summary = StateSummary.Read(head)!;

            Assert.Equivalent(StateReads.Describe(state, SubscriberId.Parse("ann"), 0), StateReads.Describe(summary, SubscriberId.Parse("ann"), 0), strict: true);
            Assert.False(StateSummary.Contradicts(head, StateWorld.Reload(state)));
            Assert.Equal(before is not null && before != head.Summary, StateSummary.Contradicts(head.With([], "1.0", before), state));
            Assert.All(summary.Collections.Values, collection => Assert.Throws<InvalidOperationException>(() => collection.Items));
            Assert.Throws<InvalidOperationException>(() => summary.Requests);
        }

        Assert.Null(state.Summarize(maximumLength: 10));
    }

    [Theory, InlineData(false), InlineData(true)]
    public Task Long_properties_do_not_cost_the_summary_and_are_never_read_as_absent(bool areDistinct) => GrainScheduler.RunAsync(async () =>
    {
        var (password, unchanged) = await _silo.FillAsync();
        var (writer, values) = (_silo.Activate(), new List<string>());
        for (var number = 0; number < 12; number++)
        {
            values.Add(Convert.ToBase64String(SiloWorld.NewContact(areDistinct ? number : 0).Body!));
            var calendar = new CollectionId(CollectionKind.Calendar, $"zone-{number:00}");
            var properties = new Dictionary<string, string> { ["{x}zone"] = values[^1] };
            await _silo.ChangeAsync(writer, new CreateCollection { Collection = calendar, Properties = properties });
        }

        await writer.OnDeactivateAsync(default, Never);
        var (grain, before) = (_silo.Activate(), _silo.Reads);

        Assert.NotNull((await grain.AuthenticateAsync(password, Never)).Device);
        Assert.Empty((await grain.SyncAsync(unchanged, Never))!.Changes);
        Assert.Equal((3, 0), (_silo.Reads - before, _silo.Meters.Read("pim.poll_misses")));

        // Equal values compress to one. Distinct ones are only in the ledger.
        Assert.Equal(values, (await grain.GetCollectionsAsync(Never)).Select(one => one.Properties.GetValueOrDefault("{x}zone")).OfType<string>());
        Assert.Equal((areDistinct, areDistinct ? 1 : 0), (_silo.Reads - before > 3, _silo.Meters.Read("pim.poll_misses")));
    });

    [Fact]
    public Task Sync_of_a_folder_reports_a_changed_subfolder_with_the_properties_that_an_outline_lacks() => GrainScheduler.RunAsync(async () =>
    {
        await _silo.FillAsync(contacts: 0);
        var (writer, values) = (_silo.Activate(), new List<string>());
        var first = (await writer.SyncAsync(new SyncRequest { Collection = CollectionId.Photos, Since = 0 }, Never))!;
        for (var number = 0; number < 12; number++)
        {
            values.Add(Convert.ToBase64String(SiloWorld.NewContact(number).Body!));
            var properties = new Dictionary<string, string> { ["{x}note"] = values[^1] };
            var folder = new CollectionId(CollectionKind.Photos, $"{number}");
            await _silo.ChangeAsync(writer, new CreateCollection { Collection = folder, Properties = properties });
        }

        await writer.OnDeactivateAsync(default, Never);
        var request = new SyncRequest { Collection = CollectionId.Photos, Epoch = first.Epoch, Since = first.Sequence };

        var page = (await _silo.Activate().SyncAsync(request, Never))!;

        Assert.Equal(values, page.Folders!.Select(folder => folder.Info!.Properties.GetValueOrDefault("{x}note")));
        var before = _silo.Reads;
        Assert.Empty((await _silo.Activate().SyncAsync(request with { Since = page.Sequence }, Never))!.Folders!);
        Assert.Equal(3, _silo.Reads - before);
    });

    [Theory, InlineData(2_000, false), InlineData(1_000, true)]
    public void Compressed_summary_and_outline_equal_their_projection(int maximumLength, bool isOutline)
    {
        var world = new StateWorld(seed: 3);
        var properties = new Dictionary<string, string> { ["{x}zone"] = Convert.ToBase64String(SiloWorld.NewContact(0).Body!) };
        foreach (var name in (string[])["a", "b", "c"])
            world.Change(new CreateCollection { Collection = new CollectionId(CollectionKind.Calendar, name), Properties = properties });
        var head = LedgerHead.Empty(Ann).With([.. world.Entries], "1.0", world.State.Summarize(maximumLength));

        Assert.Equal(isOutline, StateSummary.Read(head)!.IsOutline);
        Assert.False(StateSummary.Contradicts(head, world.State));
        world.Change(StateWorld.NewContact("new"));
        Assert.True(StateSummary.Contradicts(head, world.State));
    }

    private Task EditHeadAsync(Action<HeadRecord> edit) => WriteHeadAsync(head =>
    {
        edit(head);
        return head;
    });

    private async Task WriteHeadAsync(Func<HeadRecord, HeadRecord> replace)
    {
        await using var register = _cluster.NewRegister(new LedgerKeys(Ann).Head.Key.Value);
        var head = BlobFrame.Read(BlobKind.Head, HeadRecord.Parser, (await register.AcquireAsync(Never))!.Payload);
        await register.WriteAsync(BlobFrame.Write(BlobKind.Head, replace(head)), _cluster.Ids.NextId(), Never);
        await register.FlushAsync(TimeSpan.FromSeconds(1));
    }
}
