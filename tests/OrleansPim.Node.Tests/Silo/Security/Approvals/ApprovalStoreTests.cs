using System.Text;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Security.Approvals;

/// <summary>Goal: one person alone cannot hurt many, once there are two owners. Method: people who try, on simulated regions with a fake clock.</summary>
public sealed class ApprovalStoreTests
{
    private readonly SimulatedCluster _cluster = new(regions: 3, seed: 7);
    private readonly OperatorStore _operators;
    private readonly ApprovalStore _approvals;

    public ApprovalStoreTests()
    {
        var documents = NewDocuments();
        _operators = new OperatorStore(documents, _cluster.Time);
        _approvals = new ApprovalStore(documents, _operators, _cluster.Ids, _cluster.Time);
    }

    [Fact]
    public async Task One_owner_needs_nobody()
    {
        await NameAsync("ann");
        Assert.Null(await AskAsync("ann", "take a vote away"));
    }

    [Fact]
    public async Task Second_owner_lets_one_order_of_another_pass_for_an_hour()
    {
        await NameAsync("ann", "bob");
        var asked = await AskAsync("ann", "take a vote away");

        Assert.Equal(asked, await AskAsync("ann", "take a vote away"));
        Assert.Null(await ApproveAsync(asked!.Id, "ann"));
        Assert.Equal("bob", (await ApproveAsync(asked.Id, "bob"))!.ApprovedBy);

        Assert.Null(await AskAsync("ann", "take a vote away"));
        Assert.NotNull(await AskAsync("ann", "take another vote away"));
        Assert.NotNull(await AskAsync("ann", "take a vote away", whom: "eve"));
        Assert.NotNull(await AskAsync("dan", "take a vote away"));

        _cluster.Time.Advance(ApprovalList.Validity);
        Assert.NotEqual(asked.Id, (await AskAsync("ann", "take a vote away"))!.Id);
    }

    /// <summary>An owner who is alone has nobody to ask, and nobody knows whether the node's own token is another's.</summary>
    [Fact]
    public async Task Single_owner_approves_that_others_help_more_than_one_person_may()
    {
        Assert.Null(await AskForMoreAsync("sue"));
        await NameAsync("ann");

        var asked = await AskForMoreAsync("sue");
        Assert.Null(await AskForMoreAsync("ann"));
        Assert.Null(await AskForMoreAsync("ann@company.example"));
        Assert.Null(await AskForMoreAsync(OperatorName.OfNodeToken));
        await ApproveAsync(asked!.Id, "ann");
        Assert.Null(await AskForMoreAsync("sue"));

        await NameAsync("bob");
        Assert.NotNull(await AskForMoreAsync("ann"));
        Assert.NotNull(await AskForMoreAsync(OperatorName.OfNodeToken));
    }

    [Fact]
    public async Task Nothing_can_be_approved_after_its_end()
    {
        await NameAsync("ann", "bob");
        var asked = await AskAsync("ann", "take a vote away");
        _cluster.Time.Advance(ApprovalList.Wait);

        Assert.Null(await ApproveAsync(asked!.Id, "bob"));
    }

    [Fact]
    public async Task Nobody_gets_around_it_by_revoking_the_others()
    {
        await NameAsync("ann", "bob");
        await _cluster.DriveAsync(_operators.RevokeAsync("bob", CancellationToken.None));
        Assert.NotNull(await AskAsync("ann", "take a vote away"));

        _cluster.Time.Advance(OperatorList.Afterglow);
        Assert.Null(await AskAsync("ann", "take a vote away"));
    }

    /// <summary>Nobody knows who has the node's token: the one who approves may be the one who gave the order.</summary>
    [Fact]
    public async Task Order_with_the_nodes_own_token_needs_two_owners()
    {
        await NameAsync("ann", "bob");
        var asked = await AskAsync(OperatorName.OfNodeToken, "take a vote away");

        Assert.Null((await ApproveAsync(asked!.Id, "ann"))!.ApprovedBy);
        Assert.Null((await ApproveAsync(asked.Id, "ann@company.example"))!.ApprovedBy);
        Assert.NotNull(await AskAsync(OperatorName.OfNodeToken, "take a vote away"));
        Assert.Equal("bob", (await ApproveAsync(asked.Id, "bob"))!.ApprovedBy);
        Assert.Null(await AskAsync(OperatorName.OfNodeToken, "take a vote away"));
    }

    [Fact]
    public async Task Nobody_who_asks_for_very_much_keeps_others_from_asking()
    {
        await NameAsync("ann", "bob");
        for (var number = 0; number <= ApprovalList.MaximumCount; number++)
            await Record.ExceptionAsync(() => AskAsync("eve", $"replace region {number}"));

        Assert.NotNull(await AskAsync("ann", "take a vote away"));
    }

    [Fact]
    public async Task Approval_for_one_list_lets_no_other_pass_and_the_next_one_says_so()
    {
        await NameAsync("ann", "bob");
        var asked = await AskAsync("ann", "accept losses", list: ["dan", "eve"]);
        await ApproveAsync(asked!.Id, "bob");

        Assert.Null(await AskAsync("ann", "accept losses", list: ["eve", "dan"]));
        Assert.Equal(asked.Id, (await AskAsync("ann", "accept losses", list: ["dan", "fay"]))!.Other);
        Assert.Equal(asked.Id, (await AskAsync("ann", "accept losses", list: ["dan"]))!.Other);
        Assert.Equal(asked.Id, (await AskAsync("ann", "accept losses", whom: "dan"))!.Other);
        Assert.Null((await AskAsync("ann", "take a vote away"))!.Other);
    }

    /// <summary>An earlier release approved an order to a list for whomever it named.</summary>
    [Fact]
    public async Task What_an_earlier_release_approved_is_still_read_and_is_for_no_list()
    {
        await NameAsync("ann", "bob");
        var now = _cluster.Time.GetUtcNow();
        string Write(string id, string what) =>
            $$"""{"id":"{{id}}","by":"ann","what":"{{what}}","whom":null,"why":null,"at":"{{now:O}}","endsAt":"{{now.AddHours(1):O}}","approvedBy":"bob","firstApprovedBy":null}""";
        var text = $$"""{"format":1,"value":{"requests":[{{Write("00000001", "take a vote away")}},{{Write("00000002", "accept losses")}}]} }""";
        await _cluster.DriveAsync(NewDocuments().TryWriteAsync(new RegisterName(new BlobKey("trust/approvals")), 0, Encoding.UTF8.GetBytes(text), CancellationToken.None));

        Assert.Null(await AskAsync("ann", "take a vote away"));
        Assert.Equal("00000002", (await AskAsync("ann", "accept losses", list: ["dan", "eve"]))!.Other);
    }

    private DocumentPool NewDocuments() => new(_cluster.NewProcess(), _cluster.Ids, _cluster.Time, _cluster.Options, NullLogger<DocumentPool>.Instance);

    private async Task NameAsync(params string[] names)
    {
        foreach (var name in names)
            await _cluster.DriveAsync(_operators.AddAsync(name, OperatorRole.Owner, "test", TimeSpan.FromDays(90), CancellationToken.None));
    }

    private Task<ApprovalRequest?> AskAsync(string by, string what, string? whom = null, string[]? list = null) => _cluster.DriveAsync(_approvals.AskAsync(
        new AuditRecord(Guid.CreateVersion7(), default, by, OperatorRole.Owner, what, "POST /", Why: null, For: []),
        whom,
        list is null ? null : new ApprovedList(ListDigest.Of(list), list),
        CancellationToken.None));

    private Task<ApprovalRequest?> AskForMoreAsync(string by) => _cluster.DriveAsync(_approvals.AskForMoreAsync(
        new AuditRecord(Guid.CreateVersion7(), default, by, OperatorRole.Owner, "help many", "POST /", Why: null, For: []),
        whom: null, list: null, CancellationToken.None));

    private Task<ApprovalRequest?> ApproveAsync(string id, string by) => _cluster.DriveAsync(_approvals.ApproveAsync(id, by, CancellationToken.None));
}
