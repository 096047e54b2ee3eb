using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Security.Audit;

/// <summary>Goal: one person alone touches few accounts an hour. Method: orders on simulated regions, with a fake clock.</summary>
public sealed class AccountLimitTests
{
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 7);
    private readonly AuditLog _trail;
    private readonly AccountLimit _limit;

    public AccountLimitTests()
    {
        var documents = new DocumentPool(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);
        _trail = new AuditLog(
            documents, new AuditLogMemory(path: null, NullLogger<AuditLogMemory>.Instance), new AuditMeter(new TestMeters()), NullLogger<AuditLog>.Instance);
        _limit = new AccountLimit(_trail, Options.Create(new AdministrationOptions { AccountsPerHour = 3 }));
    }

    [Fact]
    public async Task Support_helps_so_many_an_hour_whatever_it_does()
    {
        await AddAsync(NewOrder("ann", "add", "s1"), NewOrder("ann", "revoke", "s2"), NewOrder("bob", "add", "s4", "s5"), NewOrder("ann", "add", "s3"));

        Assert.False(await IsExceededAsync(NewOrder("ann", "undelete", "s2")));
        Assert.True(await IsExceededAsync(NewOrder("ann", "undelete", "s4")));
        Assert.False(await IsExceededAsync(NewOrder("bob", "undelete", "s1")));

        _cluster.Time.Advance(AccountLimit.Window);
        Assert.False(await IsExceededAsync(NewOrder("ann", "undelete", "s4")));
    }

    [Fact]
    public async Task Others_are_stopped_when_they_do_the_same_to_many()
    {
        await AddAsync(NewOrder("ann", "add", "s1", "s2", "s3") with { Role = OperatorRole.Owner });

        Assert.False(await IsExceededAsync(NewOrder("ann", "revert", "s4") with { Role = OperatorRole.Owner }));
        Assert.True(await IsExceededAsync(NewOrder("ann", "add", "s4") with { Role = OperatorRole.Owner }));
        Assert.True(await IsExceededAsync(NewOrder("ann", "revert", "s1", "s2", "s3", "s4") with { Role = OperatorRole.Owner }));
    }

    [Fact]
    public async Task Earlier_pages_count_as_well()
    {
        await AddAsync(NewOrder("ann", "add", "s1", "s2", "s3"));
        await AddAsync([.. Enumerable.Range(0, AuditPage.MaximumCount + 1).Select(number => NewOrder("bob", "add", $"b{number}"))]);

        Assert.True(await IsExceededAsync(NewOrder("ann", "add", "s4")));
    }

    [Fact]
    public async Task Order_that_was_noted_down_late_hides_none_before_it()
    {
        await AddAsync(NewOrder("ann", "add", "s1", "s2", "s3"));
        await AddAsync([.. Enumerable.Range(0, AuditPage.MaximumCount).Select(number => NewOrder("bob", "add", $"b{number}"))]);
        await AddAsync(NewOrder("bob", "add", "b0") with { At = _cluster.Time.GetUtcNow() - AccountLimit.Window, IsLate = true }, NewOrder("bob", "add", "b1"));

        Assert.True(await IsExceededAsync(NewOrder("ann", "add", "s4")));
    }

    /// <summary>A restore to another second is the same harm.</summary>
    [Fact]
    public async Task Nobody_gets_around_it_by_other_words()
    {
        await AddAsync([.. Enumerable.Range(1, 3).Select(number => NewOrder("ann", $"restore to {number}", $"s{number}") with { Role = OperatorRole.Owner, HurtsMany = true })]);

        Assert.True(await IsExceededAsync(NewOrder("ann", "restore to 4", "s4") with { Role = OperatorRole.Owner, HurtsMany = true }));
    }

    /// <summary>Looking after regions needs nobody's account, and a password for it opens each.</summary>
    [Fact]
    public async Task Operators_help_as_many_as_support_does()
    {
        await AddAsync(NewOrder("ann", "add", "s1", "s2", "s3") with { Role = OperatorRole.Operator });

        Assert.True(await IsExceededAsync(NewOrder("ann", "revoke", "s4") with { Role = OperatorRole.Operator }));
    }

    /// <summary>Each is noted down before it counts, so none can miss all others.</summary>
    [Fact]
    public async Task Of_many_claims_at_once_as_many_pass_as_one_person_may_have()
    {
        var orders = Enumerable.Range(0, 30).Select(number => NewOrder("ann", "add", $"s{number}")).ToList();

        var exceeded = await _cluster.DriveAsync(Task.WhenAll(orders.Select(async order =>
        {
            await _trail.AddAsync([order], CancellationToken.None);
            return await _limit.IsExceededAsync(order, _limit.Maximum, isClaimed: true, CancellationToken.None);
        })));

        Assert.Equal(3, exceeded.Count(one => !one));
    }

    [Fact]
    public async Task Claim_that_was_not_done_counts_no_more_and_one_that_nobody_noted_down_is_refused()
    {
        var undone = NewOrder("ann", "add", "s4", "s5", "s6", "s7");
        await AddAsync(NewOrder("ann", "add", "s1", "s2"), undone);
        Assert.True(await IsExceededAsync(NewOrder("ann", "add", "s3")));

        await AddAsync(NewOrder("ann", "ask for a second person") with { IsTold = false, Undone = undone.Id });

        Assert.False(await IsExceededAsync(NewOrder("ann", "add", "s3")));
        Assert.True(await _cluster.DriveAsync(_limit.IsExceededAsync(NewOrder("ann", "add", "s3"), 3, isClaimed: true, CancellationToken.None)));
    }

    [Fact]
    public async Task Program_is_limited_for_a_day_in_the_accounts_that_it_locks_out()
    {
        const int Share = 2 * AuditPage.MaximumCount;
        await AddAsync([.. Enumerable.Range(0, Share).SelectMany(number => new[] { OfProgram($"s{number}"), OfProgram($"r{number}", hurts: false) })]);
        _cluster.Time.Advance(TimeSpan.FromHours(23));

        Assert.True(await IsExceededAsync(OfProgram("new"), Share));
        Assert.False(await IsExceededAsync(OfProgram("s0"), Share));
        Assert.False(await IsExceededAsync(OfProgram("new"), Share + 1));
        _cluster.Time.Advance(TimeSpan.FromHours(1));
        Assert.False(await IsExceededAsync(OfProgram("new"), 1));

        AuditRecord OfProgram(string id, bool hurts = true) => NewOrder("billing", $"{hurts}", id) with { Role = OperatorRole.Program, HurtsMany = hurts };
    }

    private AuditRecord NewOrder(string by, string what, params string[] subscribers) =>
        new(Guid.CreateVersion7(), _cluster.Time.GetUtcNow(), by, OperatorRole.Support, what, "POST /", Why: null, subscribers) { IsTold = true };

    private Task AddAsync(params AuditRecord[] orders) => _cluster.DriveAsync(_trail.AddAsync(orders, CancellationToken.None));

    private Task<bool> IsExceededAsync(AuditRecord order, int maximum = 3) =>
        _cluster.DriveAsync(_limit.IsExceededAsync(order, maximum, isClaimed: false, CancellationToken.None));
}
