using OrleansPim.Client;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Portal.Items;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: a repaired mass deletion stays closed until the repair is undone. Method: a phone wipes 24 contacts, and more are deleted later.</summary>
[Collection(nameof(PortalTests))]
public sealed class RepairedWipeTests(GatewayHost host)
{
    private const int Wiped = 24;

    [Theory]
    [InlineData("restored", "laptop", 13)]
    [InlineData("uploaded under other names", "laptop", 13)]
    [InlineData("restored", "phone and laptop", 13)]
    [InlineData("restored", "collection", 0)]
    public async Task Later_deletions_do_not_reopen_it(string repair, string by, int count)
    {
        using var owner = await Owner.NewAsync(host);
        var book = await WipeAsync(owner);
        var prefix = repair == "restored" ? string.Empty : "new-";
        await (repair == "restored" ? owner.PressAsync("/", "Restore 24") : FillAsync(owner, book, prefix));
        var laptop = await host.NewDeviceAsync(owner.Phone, "laptop");

        for (var number = 0; number < count; number++)
            await (number == 0 && by != "laptop" ? owner.Phone : laptop).SendAsync("DELETE", $"{book}{prefix}{number}.vcf");
        if (by == "collection")
            Assert.Equal(204, (await laptop.SendAsync("DELETE", book)).Code);

        // The deleted collection is the laptop's own incident.
        var page = await owner.Browser.GetAsync("/history");
        page = by == "collection" ? await owner.Browser.PressAsync(page, "Keep deleted") : page;
        Assert.DoesNotContain("initial password deleted", page.Text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Second_wipe_by_the_same_phone_is_reported_with_its_own_count()
    {
        using var owner = await Owner.NewAsync(host);
        var book = await WipeAsync(owner);
        await owner.PressAsync("/", "Restore 24");
        await (await host.NewDeviceAsync(owner.Phone, "laptop")).SendAsync("DELETE", $"{book}0.vcf");

        for (var number = 1; number < Wiped; number++)
            await owner.Phone.SendAsync("DELETE", $"{book}{number}.vcf");

        Assert.StartsWith("23 contacts restored", (await owner.PressAsync("/", "Restore 23")).Notice, StringComparison.Ordinal);
    }

    [Theory, InlineData("portal"), InlineData("library"), InlineData("JSON API")]
    public async Task Undo_of_the_repair_reopens_it(string frontEnd)
    {
        using var owner = await Owner.NewAsync(host);
        await WipeAsync(owner);
        var (subscriber, stop) = (host.Client.Operator.Subscriber(owner.Phone.Subscriber), TestContext.Current.CancellationToken);
        var wipe = (await subscriber.GetInfoAsync(ReadConsistency.Linearizable, stop)).MassDeletions.Single();
        var repair = await subscriber.RestoreAsync(new RestoreRequest { Sequence = wipe.Before, OnlyMissing = true }, stop);
        await subscriber.RestoreAsync(new RestoreRequest { Sequence = repair.Before, OnlyRestores = true }, stop);

        await (frontEnd switch
        {
            "portal" => (Task)owner.PressAsync("/", "Restore 24"),
            "library" => subscriber.History.UndoMassDeletionAsync([wipe], new RequestIdSource().Next(), DeviceId.Administration, stop),
            _ => owner.Phone.SendAsync(
                "POST", $"/api/v1/subscribers/{owner.Phone.Segment}/restore", $$"""{"to":"{{wipe.Before}}","onlyMissing":true}""",
                ("Content-Type", "application/json")),
        });

        Assert.Equal(Wiped, (await subscriber.GetCollectionsAsync(stop)).Single(collection => collection.Id == wipe.Collection).ItemCount);
    }

    [Fact]
    public async Task Wipes_by_two_devices_are_both_offered()
    {
        using var owner = await Owner.NewAsync(host);
        await WipeAsync(owner);
        await FillAsync(owner, owner.Phone.Contacts, string.Empty);
        var laptop = await host.NewDeviceAsync(owner.Phone, "laptop");
        for (var number = 0; number < 22; number++)
            await laptop.SendAsync("DELETE", $"{owner.Phone.Contacts}{number}.vcf");

        var page = await owner.PressAsync("/", "Restore 24");

        Assert.Equal((false, true), (page.HasButton("Restore 24"), page.HasButton("Restore 22")));
    }

    private static async Task<string> WipeAsync(Owner owner)
    {
        var book = $"/dav/addressbooks/{owner.Phone.Segment}/club/";
        Assert.Equal(201, (await owner.Phone.SendAsync("MKCOL", book)).Code);
        await FillAsync(owner, book, string.Empty);
        for (var number = 0; number < Wiped; number++)
            await owner.Phone.SendAsync("DELETE", $"{book}{number}.vcf");
        Assert.Contains("initial password deleted 24 contacts", await owner.ReadAsync("/"), StringComparison.Ordinal);
        return book;
    }

    private static async Task FillAsync(Owner owner, string book, string prefix)
    {
        for (var number = 0; number < Wiped; number++)
            await owner.PutAsync($"{book}{prefix}{number}.vcf", Owner.Card($"{number}", $"FN:Person {number}"));
    }
}
