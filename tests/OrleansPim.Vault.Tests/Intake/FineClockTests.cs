using OrleansPim.TestKit;

namespace OrleansPim.Tests.Vault.Intake;

/// <summary>Goal: the vault process knows its own packs in a listing. Method: a clock that is finer than their names, as a real one is.</summary>
public sealed class FineClockTests
{
    [Fact]
    public Task The_daily_listing_of_an_intact_vault_causes_no_thorough_run() => GrainScheduler.RunAsync(async () =>
    {
        using var aged = new AgedVault();
        await aged.LiveAsync();
        aged.Cluster.Time.Advance(TimeSpan.FromMicroseconds(123));

        await aged.PassAsync(days: 2);

        Assert.False(await aged.Kept.AskAsync(writer => writer.VerifyAsync(TestContext.Current.CancellationToken)));
    });
}
