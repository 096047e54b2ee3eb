using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Clustering.Reminders;
using OrleansPim.Replication.Errors;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Clustering.Reminders;

/// <summary>Goal: what Orleans asks of a reminder table, and no reminder forgotten. Method: two silos on the same simulated regions.</summary>
public sealed class QuorumReminderTableTests
{
    private static readonly DateTime Start = new(2026, 12, 1, 8, 0, 0, DateTimeKind.Utc);

    private readonly SimulatedCluster _cluster = new(3, seed: 71);
    private readonly QuorumReminderTable _silo;
    private readonly QuorumReminderTable _other;

    public QuorumReminderTableTests() => (_silo, _other) = (NewSilo("shop"), NewSilo("shop"));

    [Fact]
    public async Task A_reminder_is_found_by_another_silo_as_it_was_stored()
    {
        var tag = await _cluster.DriveAsync(_silo.UpsertRow(New("ann", "tea")));
        _cluster.Lose(1);

        var found = await _cluster.DriveAsync(_other.ReadRow(Grain("ann"), "tea"));
        Assert.Equal((Grain("ann"), "tea", Start, TimeSpan.FromHours(1), tag), (found!.GrainId, found.ReminderName, found.StartAt, found.Period, found.ETag));
        Assert.Null(await _cluster.DriveAsync(_other.ReadRow(Grain("ann"), "coffee")));
        Assert.Null(await _cluster.DriveAsync(_other.ReadRow(Grain("bob"), "tea")));
        Assert.Null(await _cluster.DriveAsync(NewSilo("office").ReadRow(Grain("ann"), "tea")));
        await _cluster.DriveAsync(_silo.UpsertRow(New("ann", "coffee")));
        Assert.Equal(["coffee", "tea"], (await _cluster.DriveAsync(_other.ReadRows(Grain("ann")))).Reminders.Select(row => row.ReminderName).Order());
    }

    [Fact]
    public async Task A_reminder_that_changed_is_removed_only_by_who_knows_that()
    {
        var old = await _cluster.DriveAsync(_silo.UpsertRow(New("ann", "tea")));
        var tag = await _cluster.DriveAsync(_other.UpsertRow(New("ann", "tea")));

        Assert.NotEqual(old, tag);
        Assert.False(await _cluster.DriveAsync(_silo.RemoveRow(Grain("ann"), "tea", old!)));
        Assert.True(await _cluster.DriveAsync(_silo.RemoveRow(Grain("ann"), "tea", tag!)));
        Assert.False(await _cluster.DriveAsync(_silo.RemoveRow(Grain("ann"), "tea", tag!)));
        Assert.Empty((await _cluster.DriveAsync(_other.ReadRows(Grain("ann")))).Reminders);
    }

    /// <summary>Goal: each silo looks after its part of the ring, and nobody is left out. Method: any two points cut it in two.</summary>
    [Fact]
    public async Task Two_parts_of_the_ring_have_every_reminder_once()
    {
        string[] grains = [.. Enumerable.Range(0, 300).Select(grain => $"{grain}")];
        await _cluster.DriveAsync(Task.WhenAll(grains.Select((grain, index) => (index % 2 == 0 ? _silo : _other).UpsertRow(New(grain, "tea")))));

        var ends = new[] { 0u, 1u, 0x00FF_FFFFu, 0x0100_0000u, 0x7F12_3456u, Grain("7").GetUniformHashCode(), uint.MaxValue };
        foreach (var (begin, end) in ends.SelectMany(begin => ends.Where(end => end != begin).Select(end => (begin, end))))
        {
            var (one, rest) = ((await _cluster.DriveAsync(_silo.ReadRows(begin, end))).Reminders, (await _cluster.DriveAsync(_other.ReadRows(end, begin))).Reminders);
            Assert.Equal(grains.Order(StringComparer.Ordinal), one.Concat(rest).Select(row => $"{row.GrainId.Key}").Order(StringComparer.Ordinal));
        }

        Assert.Equal(grains.Length, (await _cluster.DriveAsync(_silo.ReadRows(5, 5))).Reminders.Count);
        await _cluster.DriveAsync(_silo.TestOnlyClearTable());
        Assert.Empty((await _cluster.DriveAsync(_other.ReadRows(0, 0))).Reminders);
    }

    /// <summary>Goal: an application that starts may set all its reminders at once. Method: so many of one grain that all change the same register.</summary>
    [Fact]
    public async Task Many_reminders_that_are_set_at_once_are_all_stored_with_a_tag_of_their_own()
    {
        const int Reminders = 60;

        var tags = await _cluster.DriveAsync(Task.WhenAll(Enumerable.Range(0, Reminders).Select(reminder => _silo.UpsertRow(New("ann", $"{reminder}")))));

        Assert.Equal(Reminders, tags.Distinct().Count());
        Assert.Equal(tags.Order(), (await _cluster.DriveAsync(_other.ReadRows(Grain("ann")))).Reminders.Select(row => row.ETag).Order());
    }

    [Theory, InlineData(DateTimeKind.Utc), InlineData(DateTimeKind.Unspecified)]
    public async Task The_time_of_a_reminder_is_UTC_wherever_the_silo_is(DateTimeKind kind)
    {
        var reminder = New("ann", "foo/bar\\#b_a_z?");
        reminder.StartAt = DateTime.SpecifyKind(Start, kind);
        await _cluster.DriveAsync(_silo.UpsertRow(reminder));

        var found = await _cluster.DriveAsync(_other.ReadRow(Grain("ann"), reminder.ReminderName));
        Assert.Equal((Start, DateTimeKind.Utc), (found!.StartAt, found.StartAt.Kind));
    }

    [Fact]
    public async Task Without_a_quorum_no_reminder_counts_as_missing()
    {
        await _cluster.DriveAsync(_silo.UpsertRow(New("ann", "tea")));
        _cluster.Lose(0);
        _cluster.Lose(1);

        await Assert.ThrowsAnyAsync<ReplicationException>(() => _cluster.DriveAsync(_other.ReadRow(Grain("ann"), "tea")));
        await Assert.ThrowsAnyAsync<ReplicationException>(() => _cluster.DriveAsync(_other.ReadRows(0, 0)));
    }

    private static GrainId Grain(string key) => GrainId.Create("cart", key);

    private static ReminderEntry New(string grain, string name) =>
        new() { GrainId = Grain(grain), ReminderName = name, StartAt = Start, Period = TimeSpan.FromHours(1) };

    private QuorumReminderTable NewSilo(string service) =>
        new(service, new DocumentPool(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance));
}
