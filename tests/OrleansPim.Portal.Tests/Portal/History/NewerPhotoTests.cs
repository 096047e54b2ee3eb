using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;

namespace OrleansPim.Tests.Portal.History;

/// <summary>Goal: going back for a lost contact costs no photo. Method: lose a contact, back up photos, and send the portal's form as it is.</summary>
public sealed class NewerPhotoTests(AccountHost host) : IClassFixture<AccountHost>
{
    private static readonly string[] Paths = ["new.jpg", "trip/beach.jpg", "kept.jpg", "moved.jpg", "lost.jpg"];

    [Fact]
    public async Task Going_back_keeps_newer_photos_and_undoes_everything_else()
    {
        var (phone, address) = await LoseContactAsync();
        using var browser = await host.Gateway.SignInAsync(phone);

        var preview = await browser.GetAsync(address);
        await browser.PressAsync(preview, "Restore");

        Assert.Contains("2 newer photos will be kept.", preview.Text, StringComparison.Ordinal);
        Assert.Equal(200, (await phone.GetAsync($"{phone.Contacts}gran.vcf")).Code);
        Assert.Equal(["new.jpg", "trip/beach.jpg", "kept.jpg", "lost.jpg"], await FindPhotosAsync(phone));
    }

    [Fact]
    public async Task The_owner_can_ask_to_delete_them_too()
    {
        var (phone, address) = await LoseContactAsync();
        using var browser = await host.Gateway.SignInAsync(phone);

        var preview = await browser.FollowAsync(await browser.GetAsync(address), "Delete newer photos too");
        await browser.PressAsync(preview, "Restore");

        Assert.DoesNotContain("will be kept", preview.Text, StringComparison.Ordinal);
        Assert.Equal(["kept.jpg", "lost.jpg"], await FindPhotosAsync(phone));
    }

    [Fact]
    public async Task A_newer_photo_with_the_name_of_a_deleted_one_stays()
    {
        var (phone, address) = await LoseContactAsync();
        (await phone.SendAsync("PUT", $"{phone.Photos}lost.jpg", "another photo")).EnsureSuccess();
        using var browser = await host.Gateway.SignInAsync(phone);

        var preview = await browser.GetAsync(address);
        await browser.PressAsync(preview, "Restore");

        Assert.Contains("3 newer photos will be kept.", preview.Text, StringComparison.Ordinal);
        Assert.Equal("another photo", (await phone.GetAsync($"{phone.Photos}lost.jpg")).Text);
    }

    [Fact]
    public async Task Neither_an_older_gateway_nor_an_older_silo_runs_an_undo_that_was_to_keep_photos()
    {
        var (phone, address) = await LoseContactAsync();
        using var browser = await host.Gateway.SignInAsync(phone);
        var preview = await browser.GetAsync(address);

        host.ChangeResult = result => result is UndoResult undo ? undo with { KeptPhotos = null } : result;
        try
        {
            Assert.Equal(503, (await browser.PressAsync(preview, "Restore")).Status);
        }
        finally
        {
            host.ChangeResult = null;
        }

        // An older gateway undoes only what this field names.
        Assert.DoesNotContain(preview.Form("Restore").Fields, field => field.Name == "changes");
        Assert.Equal(404, (await phone.GetAsync($"{phone.Contacts}gran.vcf")).Code);
    }

    private static async Task PutPhotoAsync(Phone phone, string path) =>
        (await phone.SendAsync("PUT", phone.Photos + path, $"the photo {path}")).EnsureSuccess();

    private static async Task<List<string>> FindPhotosAsync(Phone phone)
    {
        var found = new List<string>();
        foreach (var path in Paths)
        {
            if ((await phone.GetAsync(phone.Photos + path)).Code == 200)
                found.Add(path);
        }

        return found;
    }

    // Returns the address of the page that goes back to before the loss.
    private async Task<(Phone Phone, string Address)> LoseContactAsync()
    {
        var phone = await host.Gateway.NewPhoneAsync();
        (await phone.PutCardAsync("gran.vcf", Samples.Card("gran"))).EnsureSuccess();
        await PutPhotoAsync(phone, "kept.jpg");
        await PutPhotoAsync(phone, "lost.jpg");
        var before = await host.Of(phone).GetInfoAsync(ReadConsistency.Linearizable, TestContext.Current.CancellationToken);
        (await phone.SendAsync("DELETE", $"{phone.Contacts}gran.vcf")).EnsureSuccess();
        (await phone.SendAsync("DELETE", $"{phone.Photos}lost.jpg")).EnsureSuccess();
        (await phone.SendAsync("MOVE", $"{phone.Photos}kept.jpg", (string?)null, ("Destination", $"{phone.Photos}moved.jpg"))).EnsureSuccess();
        (await phone.SendAsync("MKCOL", $"{phone.Photos}trip/")).EnsureSuccess();
        await PutPhotoAsync(phone, "new.jpg");
        await PutPhotoAsync(phone, "trip/beach.jpg");
        return (phone, $"/history/before/{before.Sequence + 1}");
    }
}
