using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Security.Audit;

/// <summary>Goal: no order goes by unseen, and none is prevented, whatever the regions do. Method: simulated regions that are lost and come back, and a real file.</summary>
public sealed class AuditWriterTests : IDisposable
{
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 7);
    private readonly TemporaryFolder _folder = new();
    private readonly AuditLog _trail;
    private readonly AccountAuditLog _accounts;

    public AuditWriterTests()
    {
        var documents = new DocumentPool(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);
        _trail = new AuditLog(
            documents, new AuditLogMemory(path: null, NullLogger<AuditLogMemory>.Instance), new AuditMeter(new TestMeters()), NullLogger<AuditLog>.Instance);
        _accounts = new AccountAuditLog(documents);
    }

    private string Waiting => Path.Combine(_folder.Path, "orders.waiting");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Without_a_quorum_orders_wait_in_a_file_and_are_taken_over_in_their_order()
    {
        var notes = NewNotes(Waiting);
        _cluster.Lose(0);
        _cluster.Lose(1);
        await _cluster.DriveAsync(notes.AddAsync(NewOrder("first"), CancellationToken.None));
        await File.AppendAllTextAsync(Waiting, "{\"id\":", TestContext.Current.CancellationToken);
        await _cluster.DriveAsync(notes.AddAsync(NewOrder("second"), CancellationToken.None));

        _cluster.Heal(0);
        _cluster.Heal(1);
        await _cluster.DriveAsync(notes.TakeOverAsync(CancellationToken.None));
        await _cluster.DriveAsync(notes.TakeOverAsync(CancellationToken.None));

        var orders = (await _cluster.DriveAsync(_trail.ReadAsync(page: null, CancellationToken.None))).Entries.Select(entry => entry.Read()!).ToList();
        Assert.Equal(["first", "second"], orders.Select(order => order.What));
        Assert.All(orders, order => Assert.True(order.IsLate));
        Assert.False(File.Exists(Waiting));
    }

    [Fact]
    public async Task Nobody_is_kept_from_a_repair_where_no_file_can_be_written_either()
    {
        var notes = NewNotes(path: null);
        _cluster.Lose(0);
        _cluster.Lose(1);

        await _cluster.DriveAsync(notes.AddAsync(NewOrder("repair"), CancellationToken.None));
    }

    [Fact]
    public async Task Subscribers_hear_of_what_was_done_to_them_without_the_name()
    {
        var notes = NewNotes(path: null);
        await _cluster.DriveAsync(notes.AddAsync(NewOrder("revoke the device phone"), CancellationToken.None));

        var told = Assert.Single(await _cluster.DriveAsync(_accounts.ReadAsync("eve", CancellationToken.None)));

        Assert.Equal(("revoke the device phone", OperatorRole.Support, null), (told.What, told.Role, told.Why));
        Assert.Empty(await _cluster.DriveAsync(_accounts.ReadAsync("dan", CancellationToken.None)));
    }

    [Fact]
    public async Task Subscribers_read_a_reason_that_was_given_for_them()
    {
        var notes = NewNotes(path: null);
        var order = NewOrder("revoke the device phone") with { Why = "She lost it", IsReasonTold = true, Kind = "revoke-device", Device = "phone" };
        await _cluster.DriveAsync(notes.AddAsync(order, CancellationToken.None));

        var told = Assert.Single(await _cluster.DriveAsync(_accounts.ReadAsync("eve", CancellationToken.None)));

        Assert.Equal(("She lost it", "revoke-device", "phone"), (told.Why, told.Kind, told.Device));
    }

    /// <summary>What somebody appends to a request must not fill the list, so that nobody could be helped any more.</summary>
    [Fact]
    public async Task Very_long_orders_leave_room_for_others()
    {
        var notes = NewNotes(path: null);
        for (var number = 0; number < 5; number++)
            await _cluster.DriveAsync(notes.AddAsync(NewOrder(new string('ü', 50_000)), CancellationToken.None));

        Assert.Equal(5, (await _cluster.DriveAsync(_accounts.ReadAsync("eve", CancellationToken.None))).Count);
    }

    [Fact]
    public async Task What_was_done_first_to_an_account_is_pushed_out_by_nothing()
    {
        for (var number = 0; number <= AccountAuditLog.MaximumCount; number++)
            await _cluster.DriveAsync(_accounts.AddAsync(NewOrder($"{number}"), CancellationToken.None));

        var told = await _cluster.DriveAsync(_accounts.ReadAsync("eve", CancellationToken.None));

        Assert.Equal((AccountAuditLog.MaximumCount, "0", $"{AccountAuditLog.MaximumCount}"), (told.Count, told[0].What, told[^1].What));
    }

    private static AuditRecord NewOrder(string what) =>
        new(Guid.CreateVersion7(), default, "ann", OperatorRole.Support, what, "POST /", "a call", ["eve"]) { IsTold = true };

    private AuditWriter NewNotes(string? path) => new(_trail, _accounts, new WaitingOrders(path), _cluster.Time, NullLogger<AuditWriter>.Instance);
}
