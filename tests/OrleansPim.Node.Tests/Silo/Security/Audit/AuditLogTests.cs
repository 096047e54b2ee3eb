using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Clustering.Documents;
using OrleansPim.Silo.Security;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Metering;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Security.Audit;

/// <summary>Goal: no order is missing or twice, and nobody changes one unseen. Method: several processes on simulated regions, and somebody who may write to them.</summary>
public sealed class AuditLogTests
{
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 7);
    private readonly DocumentPool _documents;
    private readonly AuditLog _trail;

    public AuditLogTests()
    {
        _documents = NewDocuments();
        _trail = NewTrail(_documents);
    }

    [Fact]
    public async Task Orders_of_two_processes_are_all_there_once_and_in_one_chain()
    {
        var other = NewTrail(NewDocuments());
        for (var round = 0; round < 10; round++)
        {
            await _cluster.DriveAsync(Task.WhenAll(Enumerable.Range(0, 30).Select(
                number => (number % 2 == 0 ? _trail : other).AddAsync([NewOrder($"{round}/{number}")], CancellationToken.None))));
        }

        var findings = await VerifyAsync(other);
        var found = new List<string>();
        for (var page = 1; page <= 3; page++)
            found.AddRange((await _cluster.DriveAsync(_trail.ReadAsync(page == 3 ? null : page, CancellationToken.None))).Entries.Select(entry => entry.Read()!.What));

        Assert.Empty(findings.Problems);
        Assert.Equal(300, findings.Newest.Number);
        Assert.Equal(300, found.Distinct().Count());
        Assert.Equal(300, found.Count);
    }

    /// <summary>Each finds room for one more; whoever comes too late has counted on it, and has to go on with the next page.</summary>
    [Fact]
    public async Task Order_whose_place_another_process_took_is_on_the_next_page()
    {
        await _cluster.DriveAsync(_trail.AddAsync(
            [.. Enumerable.Range(1, AuditPage.MaximumCount - 1).Select(number => NewOrder($"{number}"))], CancellationToken.None));
        AuditLog[] trails = [_trail, NewTrail(NewDocuments()), NewTrail(NewDocuments())];
        foreach (var region in _cluster.Faults)
            region.Latency = TimeSpan.FromMilliseconds(10);

        await _cluster.DriveAsync(Task.WhenAll(trails.Select((trail, number) => trail.AddAsync([NewOrder($"late {number}")], CancellationToken.None))));

        Assert.Equal(AuditPage.MaximumCount + 2, (await VerifyAsync(_trail)).Newest.Number);
    }

    /// <summary>Its first attempt filled the page, and nobody heard of that.</summary>
    [Fact]
    public async Task Order_that_is_the_last_of_a_full_page_is_noted_down_once()
    {
        var orders = Enumerable.Range(1, AuditPage.MaximumCount).Select(number => NewOrder($"{number}")).ToList();
        await _cluster.DriveAsync(_trail.AddAsync(orders, CancellationToken.None));
        await AddAsync(orders[^1]);

        Assert.Equal(AuditPage.MaximumCount, (await VerifyAsync(_trail)).Newest.Number);
    }

    [Fact]
    public async Task Order_that_was_tried_again_is_noted_down_once()
    {
        var order = NewOrder("one");
        await AddAsync(order);
        await AddAsync(order);

        Assert.Equal(1, (await VerifyAsync(_trail)).Newest.Number);
    }

    [Fact]
    public async Task Changed_order_is_noticed()
    {
        await AddAsync(NewOrder("one"));
        await AddAsync(NewOrder("two"));
        await TamperAsync(page => page with { Entries = [page.Entries[0] with { Text = page.Entries[0].Text.Replace("ann", "bob", StringComparison.Ordinal) }, page.Entries[1]] });

        Assert.Contains("Audit entry 1 was altered.", (await VerifyAsync(_trail)).Problems);
    }

    [Fact]
    public async Task History_that_was_written_anew_is_noticed_by_whoever_kept_a_mark()
    {
        await AddAsync(NewOrder("one"));
        var mark = (await VerifyAsync(_trail)).Newest;
        await TamperAsync(_ => AuditPage.Empty.Add([NewOrder("another")]).Page);

        Assert.Equal(["Audit entry 1, or an earlier one, has changed since it was last seen."], (await VerifyAsync(NewTrail(NewDocuments()), mark)).Problems);
        Assert.Single((await VerifyAsync(_trail)).Problems);
        Assert.Empty((await VerifyAsync(NewTrail(NewDocuments()))).Problems);
    }

    [Fact]
    public async Task Orders_that_were_cut_off_are_noticed()
    {
        await AddAsync(NewOrder("one"));
        await AddAsync(NewOrder("two"));
        await TamperAsync(page => page with { Entries = [page.Entries[0]] });

        Assert.Equal(["Audit entries 2 to 2 were seen before and have been truncated."], (await VerifyAsync(_trail)).Problems);
    }

    /// <summary>Longer than before, so that its length tells nothing; on the same page as the last order that was seen, and on another one.</summary>
    [Theory, InlineData(3), InlineData(AuditPage.MaximumCount)]
    public async Task History_that_was_written_anew_is_noticed_by_the_next_order(int orders)
    {
        using var meters = new TestMeters();
        var trail = new AuditLog(
            _documents, new AuditLogMemory(path: null, NullLogger<AuditLogMemory>.Instance), new AuditMeter(meters), NullLogger<AuditLog>.Instance);
        await _cluster.DriveAsync(trail.AddAsync([NewOrder("one")], CancellationToken.None));
        await TamperAsync(_ => AuditPage.Empty.Add([.. Enumerable.Range(0, orders).Select(number => NewOrder($"another {number}"))]).Page);

        foreach (var order in new[] { "two", "three" })
            await _cluster.DriveAsync(trail.AddAsync([NewOrder(order)], CancellationToken.None));

        Assert.Equal(1, meters.Read("pim.orders.cuts"));
    }

    [Theory, InlineData(1), InlineData(AuditPage.MaximumCount + 3)]
    public async Task Merge_puts_the_entries_that_only_the_backup_has_before_the_later_ones(int lost)
    {
        await AddAsync(NewOrder("common"));
        var backup = (await _cluster.DriveAsync(_trail.ReadAsync(null, CancellationToken.None))).Entries.ToList();
        for (var number = 1; number <= lost; number++)
            backup.Add(AuditEntry.After(backup[^1].Hash, backup.Count + 1, NewOrder($"lost {number}")));
        await AddAsync(NewOrder("later"));

        var copied = await _cluster.DriveAsync(AuditLogMerge.RunAsync(_documents, backup, CancellationToken.None));
        var copiedAgain = await _cluster.DriveAsync(AuditLogMerge.RunAsync(_documents, backup, CancellationToken.None));

        var findings = await VerifyAsync(NewTrail(NewDocuments()), new AuditCheckpoint(backup.Count, backup[^1].Hash));
        var newest = (await _cluster.DriveAsync(_trail.ReadAsync(null, CancellationToken.None))).Entries[^1];
        Assert.Equal(backup[1..], copied);
        Assert.Empty(copiedAgain);
        Assert.Empty(findings.Problems);
        Assert.Equal((lost + 2L, "later"), (newest.Number, newest.Read()!.What));
    }

    private static AuditRecord NewOrder(string what) => new(Guid.CreateVersion7(), default, "ann", OperatorRole.Support, what, "POST /", Why: null, For: []);

    private DocumentPool NewDocuments() =>
        new(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);

    private static AuditLog NewTrail(DocumentPool documents) =>
        new(documents, new AuditLogMemory(path: null, NullLogger<AuditLogMemory>.Instance), new AuditMeter(new TestMeters()), NullLogger<AuditLog>.Instance);

    private Task AddAsync(AuditRecord order) => _cluster.DriveAsync(_trail.AddAsync([order], CancellationToken.None));

    private Task<TrailFindings> VerifyAsync(AuditLog trail, AuditCheckpoint? known = null) =>
        _cluster.DriveAsync(trail.VerifyAsync(known, CancellationToken.None));

    private Task<AuditPage?> TamperAsync(Func<AuditPage, AuditPage> change) => _cluster.DriveAsync(
        new SharedDocument<AuditPage>(_documents, "trust/orders/newest", AuditPage.Empty).ChangeAsync(change, CancellationToken.None));
}
