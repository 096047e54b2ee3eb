using OrleansPim.Tests.Lifetimes.Scripts;

namespace OrleansPim.Tests.Lifetimes;

/// <summary>Goal: a fault that a lifetime has found stays fixed. Method: run the steps that it needs.</summary>
[Trait("Category", "Slow")]
public sealed class LifetimeRegressionTests
{
    [Theory, InlineData("History"), InlineData("Portal"), InlineData("Vault")]
    public Task A_restore_to_a_time_at_which_the_account_was_deleted_empties_no_phone(string frontEnd) => RunAsync($"""
        node
        join ann Token
        add ann Token 2
        delete-account ann
        backup
        return ann
        restore ann {frontEnd} 1
        """);

    [Fact]
    public Task Going_back_in_the_portal_removes_no_photo() => RunAsync("""
        node
        join ann Token Mirror
        add ann Token 1
        add ann Mirror 2
        restore ann Portal 2
        """);

    [Fact]
    public Task Intact_regions_are_found_after_the_system_disk_is_lost() => RunAsync("""
        node
        join ann Listing
        backup
        add ann Listing 1
        lose-system-disk
        recover Syncing
        """);

    [Fact]
    public Task An_operator_without_the_settings_recovers_from_a_lost_and_an_unmounted_region() => RunAsync("""
        node
        join ann Listing
        backup
        add ann Listing 1
        regions Intact Lost Unmounted
        recover Syncing
        """);

    private static async Task RunAsync(string script)
    {
        if (await Lifetime.RunAsync(Script.Parse(script)) is { } failure)
            Assert.Fail($"{failure.Cause}\n\nIts log:\n{failure.Log}");
    }
}
