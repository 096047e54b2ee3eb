using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Scheduling;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Format;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Subscribers.Search;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Regions;

namespace OrleansPim.Tests.Silo.Subscribers.Scheduling;

/// <summary>Goal: a missing subscriber is no outsider and no forger. Method: the directory of a real node, with subscribers that it cannot know.</summary>
[Trait("Category", "Slow")]
public sealed class IncompleteDirectoryTests : IAsyncLifetime
{
    private const string Max = "max@example.org";

    private static readonly GuestToken Token = GuestToken.Create(SubscriberId.Parse("max"), [1], "lunch", "bob@example.net");
    private static readonly TimeSpan Old = TimeSpan.FromHours(1);

    private readonly SchedulingNode _node = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public async ValueTask InitializeAsync()
    {
        await _node.Running.InitializeAsync();
        await _node.AddAsync("ann");
    }

    public ValueTask DisposeAsync() => _node.DisposeAsync();

    [Theory, InlineData(false), InlineData(true)]
    public async Task Directory_does_not_say_nobody_until_a_full_restore_has_brought_back_all_subscribers(bool isDisplaced)
    {
        // The index learns of the restore from these regions, because the node's supervisor would overwrite it in the node's own.
        var (regions, now) = (new SimulatedCluster(3, seed: 58).Regions, TimeProvider.System.GetUtcNow());
        var restore = new ClusterRecovery(new Guid(1, 0, 0, new byte[8]), now, RecoveryCause.Restored);
        var later = new ClusterRecovery(new Guid(2, 0, 0, new byte[8]), now, RecoveryCause.Declared) { EndedAt = now };
        regions.Learn(isDisplaced ? later : restore, isDisplaced ? restore : null);
        var index = ActivatorUtilities.CreateInstance<SubscriberIndex>(_node.Running.Node.Services, regions);
        var directory = await AwaitRoundAsync(index);

        Assert.NotNull(index.View.WholeAt);
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindRecipientAsync(Max, Old, Stop));
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindByTokenAsync(Token, Old, Stop));

        regions.Learn(restore with { Cause = RecoveryCause.Returning });
        directory = await AwaitRoundAsync(index);
        Assert.Empty(await directory.FindRecipientAsync(Max, Old, Stop));
        Assert.Empty(await directory.FindByTokenAsync(Token, Old, Stop));
    }

    [Fact]
    public async Task One_unreadable_subscriber_delays_the_mails_of_the_others_only_briefly()
    {
        // As a full restore leaves a subscriber on hold: the record has no copy of the profile, and the ledger cannot supply one.
        await new LedgerExistence(_node.Service<LedgerSettings>(), new LedgerId("max")).ReachAsync(ExistenceStage.Active, Stop);

        var clock = new ClockAhead();
        var directory = await AwaitRoundAsync(ActivatorUtilities.CreateInstance<SubscriberIndex>(_node.Running.Node.Services, clock), clock);

        // An old message must not take a brief failure for a lasting one.
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindRecipientAsync(Max, Old, Stop));

        clock.Lead = TimeSpan.FromMinutes(16);
        await Eventually.HoldsAsync(
            "the mail may leave", async () => await Record.ExceptionAsync(() => directory.FindRecipientAsync("bob@example.net", Old, Stop)) is null);
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindRecipientAsync(Max, TimeSpan.FromMinutes(5), Stop));
        Assert.Empty(await directory.FindRecipientAsync("bob@example.net", Old, Stop));

        // A token names its subscriber, whose hold then makes the guest's mail wait. No other token counts as unknown either.
        Assert.Equal([SubscriberId.Parse("max")], await directory.FindByTokenAsync(Token, Old, Stop));
        await Assert.ThrowsAnyAsync<PimException>(() => _node.Service<PimClient>().FindInvitationAsync(Token, TimeSpan.Zero, Stop));
        var other = GuestToken.Create(SubscriberId.Parse("eve"), [1], "lunch", "bob@example.net");
        await Assert.ThrowsAsync<UnavailableException>(() => directory.FindByTokenAsync(other, Old, Stop));
    }

    private static async Task<EmailDirectory> AwaitRoundAsync(SubscriberIndex index, TimeProvider? time = null)
    {
        var directory = new EmailDirectory(index, time ?? TimeProvider.System);
        await Eventually.HoldsAsync("a round ends", async () => await Record.ExceptionAsync(() => directory.FindAsync("ann@example.org", Stop)) is null);
        return directory;
    }

    private sealed class ClockAhead : TimeProvider
    {
        public TimeSpan Lead { get; set; }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Lead.TotalSeconds * TimestampFrequency);
    }
}
