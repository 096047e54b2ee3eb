using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Security.Approvals;

/// <summary>Goal: an order that waits is seen by the other owners without anybody asking. Method: two silos on simulated regions with a fake clock.</summary>
public sealed class ApprovalWatchTests : IDisposable
{
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 8);
    private readonly TestMeters _meters = new();

    public void Dispose() => _meters.Dispose();

    [Fact]
    public async Task An_order_that_waits_is_shown_at_another_silo_until_it_is_approved()
    {
        var ((operators, approvals), (otherOperators, otherApprovals)) = (NewSilo(), NewSilo());
        var watch = new ApprovalWatch(otherApprovals, otherOperators, _meters, _cluster.Time, NullLogger<ApprovalWatch>.Instance);
        await NameAsync(operators, "ann");
        await _cluster.DriveAsync(watch.RunAsync(CancellationToken.None));
        Assert.False(watch.Notice!.NeedsTwo);

        await NameAsync(operators, "bob");
        var order = new AuditRecord(Guid.CreateVersion7(), default, "ann", OperatorRole.Owner, "take a vote away", "POST /", Why: null, For: []);
        var asked = await _cluster.DriveAsync(approvals.AskAsync(order, whom: null, list: null, CancellationToken.None));
        _cluster.Time.Advance(OperatorStore.Freshness);
        await _cluster.DriveAsync(watch.RunAsync(CancellationToken.None));

        Assert.True(watch.Notice!.NeedsTwo);
        Assert.Equal(asked, Assert.Single(watch.Notice.Waiting));
        Assert.Equal(1, _meters.Read("pim.orders.unapproved"));

        await _cluster.DriveAsync(approvals.ApproveAsync(asked!.Id, "bob", CancellationToken.None));
        await _cluster.DriveAsync(watch.RunAsync(CancellationToken.None));
        Assert.Equal(0, _meters.Read("pim.orders.unapproved"));
    }

    private (OperatorStore Operators, ApprovalStore Approvals) NewSilo()
    {
        var documents = new DocumentPool(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);
        var operators = new OperatorStore(documents, _cluster.Time);
        return (operators, new ApprovalStore(documents, operators, _cluster.Ids, _cluster.Time));
    }

    private Task<string?> NameAsync(OperatorStore operators, string name) =>
        _cluster.DriveAsync(operators.AddAsync(name, OperatorRole.Owner, "test", TimeSpan.FromDays(90), CancellationToken.None));
}
