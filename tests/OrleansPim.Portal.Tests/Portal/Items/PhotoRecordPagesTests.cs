using System.Net;
using System.Text.RegularExpressions;
using OrleansPim.Client.Photos;
using OrleansPim.Contracts.Changes;
using OrleansPim.Contracts.Identity;
using OrleansPim.Replication.Regions;
using OrleansPim.TestKit.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;
using SkiaSharp;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: records and albums are edited and undone, and a hidden photo appears on one page only. Method: a browser without scripts.</summary>
public sealed partial class PhotoRecordPagesTests : IClassFixture<GatewayHost>
{
    private readonly GatewayHost _host;

    public PhotoRecordPagesTests(GatewayHost host) => (_host, host.Cluster.Regions.Format) = (host, FormatLevel.Newest);

    [Fact]
    public async Task Date_and_caption_are_edited_found_told_in_the_history_and_undone()
    {
        using var owner = await FillAsync();
        var form = await owner.PressAsync("/photos?photo=a.jpg", "Edit…");
        var wrong = await owner.Browser.PressAsync(form, "Save", ("day", "1979-02-30"), ("caption", "Typed"));
        var saved = await owner.Browser.PressAsync(form, "Save", ("day", "1979-06-16"), ("caption", "<b>Müllers</b>\r\nEight candles"));
        var (found, history) = (await owner.Browser.GetAsync("/photos?q=muller+candles"), await owner.ReadAsync("/history"));
        var source = await owner.PressAsync("/photos?photo=a.jpg", "Edit…");
        await owner.Browser.PressAsync(saved, "Undo");

        Assert.Contains("This date is from the camera.", form.Text, StringComparison.Ordinal);
        Assert.Matches("422 .*Enter a valid date.*Typed", $"{wrong.Status} {wrong.Text}");
        Assert.Matches("16 June 1979, 12:00.*1 photo saved Undo.*<b>Müllers</b> Eight candles", saved.Text);
        Assert.Equal(["a.jpg"], NamesOn(found));
        Assert.Matches("a.jpg was changed.*Date 3 March 2021, 12:00 16 June 1979, 12:00.*Caption.*Eight candles", history);
        Assert.Contains("You entered this date.", source.Text, StringComparison.Ordinal);
        Assert.DoesNotMatch("1979|candles", await owner.ReadAsync("/photos?photo=a.jpg"));
    }

    [Fact]
    public async Task Several_photos_get_one_date_keep_their_captions_and_become_favourites_in_one_row_of_the_history()
    {
        using var owner = await FillAsync();
        await owner.Browser.PressAsync(await owner.PressAsync("/photos?photo=a.jpg", "Edit…"), "Save", ("caption", "Kept"));
        await owner.Browser.PressAsync(await owner.PressAsync("/photos", "Edit…", await SelectAsync(owner, "a.jpg", "b.jpg")), "Save", ("day", "1999-12-31"));
        var page = await owner.Browser.GetAsync("/photos");

        await owner.Browser.PressAsync(page, "Favourite", await SelectAsync(owner, "a.jpg", "b.jpg"));
        var second = await owner.Browser.PressAsync(page, "Favourite", await SelectAsync(owner, "a.jpg", "b.jpg"));
        var favourites = await owner.Browser.FollowAsync(second, "Favourites");

        Assert.Equal(["a.jpg", "b.jpg"], NamesOn(favourites));
        Assert.Matches("Friday, 31 December 1999.*alt=\"Kept\"", favourites.Html.ReplaceLineEndings(" "));
        Assert.Matches("2 photos added to favourites.*The date of 2 photos was changed.*The caption of a.jpg was changed", await owner.ReadAsync("/history"));
        await owner.Browser.PressAsync(second, "Undo");
        Assert.Empty(NamesOn(await owner.Browser.GetAsync(favourites.Address)));
    }

    [Fact]
    public async Task Album_is_created_filled_given_a_cover_renamed_deleted_and_restored()
    {
        using var owner = await FillAsync();
        var created = await owner.PressAsync("/photos?view=albums", "Create album", ("title", "Mia's <b>day"));
        var choosing = await owner.Browser.FollowAsync(created, "Add photos");
        var filled = await owner.Browser.PressAsync(choosing, "Add to Mia's", await SelectAsync(owner, "a.jpg", "b.jpg", "c.jpg"));
        var album = filled.Address.Split("&done")[0];
        var newest = NamesOn(await owner.Browser.GetAsync("/photos?view=albums"));
        await owner.PressAsync($"{album}&photo=b.jpg", "Use as cover");
        var removed = await owner.PressAsync($"{album}&photo=c.jpg", "Remove from album");
        await owner.PressAsync(album, "Rename", ("title", "Birthday"));
        var deleted = await owner.PressAsync(album, "Delete album");
        var missing = await owner.Browser.GetAsync(album);
        var restored = await owner.Browser.PressAsync(deleted, "Undo");

        Assert.Equal(("3 photos added to Mia's <b>day Undo", "a.jpg", 404), (filled.Notice, newest.Single(), missing.Status));
        Assert.Matches("b.jpg.*2 of 2.*1 photo removed from", removed.Text);
        Assert.Matches("No albums yet.*\n.*Change to “Birthday” undone.*Birthday 2 photos", $"{deleted.Text}\n{restored.Text}");
        Assert.Equal(["b.jpg"], NamesOn(restored));
        Assert.Matches(
            "album Birthday was deleted.*album Birthday was renamed.*c.jpg removed from Birthday.*has a new cover.*3 photos added to Birthday.*was created",
            await owner.ReadAsync("/history"));
    }

    [Fact]
    public async Task Deleted_photo_returns_into_its_album_and_the_undo_of_a_new_album_removes_it()
    {
        using var owner = await FillAsync();
        var added = await owner.Browser.PressAsync(await owner.PressAsync("/photos?photo=a.jpg", "Album…"), "Add 1 photo", ("title", "Rome"));
        var album = (await owner.Browser.GetAsync("/photos?view=albums")).Link("Rome");
        var deleted = await owner.Browser.PressAsync(await owner.PressAsync($"{album}&photo=a.jpg", "Delete…"), "Delete 1 photo");

        var restored = await owner.Browser.PressAsync(deleted, "Undo");
        await owner.Browser.PressAsync(added, "Undo");

        Assert.Equal((0, "a.jpg"), (NamesOn(deleted).Count, NamesOn(restored).Single()));
        Assert.Contains("No albums yet", await owner.ReadAsync("/photos?view=albums"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Hidden_live_photo_and_its_copies_appear_only_on_their_own_page()
    {
        using var owner = await Owner.NewAsync(_host);
        await owner.Phone.SendAsync("MKCOL", $"{owner.Phone.Photos}Trips/");
        await owner.PutAsync($"{owner.Phone.Photos}Trips/secret.jpg", Photo(3));
        await owner.PutAsync($"{owner.Phone.Photos}Trips/secret.mov", MediaFiles.Video(100, MediaFiles.AppleMetadata("2021-03-03T12:00:00+0100")));
        const string Viewer = "/photos?photo=Trips%2Fsecret.jpg";
        await owner.PressAsync(Viewer, "Favourite");
        await owner.Browser.PressAsync(await owner.PressAsync(Viewer, "Album…"), "Add 1 photo", ("title", "Rome"));
        var album = (await owner.Browser.GetAsync("/photos?view=albums")).Link("Rome");
        await owner.PressAsync($"{album}&photo=Trips%2Fsecret.jpg", "Use as cover");
        string[] pages = ["/", "/photos", "/photos/Trips", "/photos?view=favorites", "/photos?view=albums", "/photos?view=folders", "/photos?q=secret", album];
        foreach (var address in pages)
            Assert.Contains("secret.jpg", NamesOn(await owner.Browser.GetAsync(address)));

        var past = Image().Matches((await owner.Browser.GetAsync("/history")).Html).Select(match => WebUtility.HtmlDecode(match.Groups[1].Value)).ToList();
        await owner.PressAsync(Viewer, "Hide");
        await owner.PutAsync($"{owner.Phone.Photos}secret-again.jpg", Photo(3));
        var (subscriber, stop) = (_host.Client.Operator.Subscriber(owner.Phone.Subscriber), TestContext.Current.CancellationToken);
        await subscriber.ChangeAsync(new DeviceId("phone"), [Copy("secret-1.jpg"), Copy("secret-2.jpg")], stop);

        foreach (var address in pages.Append("/history"))
            Assert.DoesNotMatch(@"/photo/[^""]*secret", (await owner.Browser.GetAsync(address)).Html);
        Assert.NotEmpty(past);
        foreach (var address in past)
            Assert.StartsWith("<svg", (await owner.Browser.GetAsync(address)).Html, StringComparison.Ordinal);
        var hidden = await owner.Browser.FollowAsync(await owner.Browser.GetAsync("/photos?view=albums"), "Hidden photos");
        Assert.Equal((1, 404), (NamesOn(hidden).Count, (await owner.Browser.GetAsync(Viewer)).Status));
        await owner.Browser.PressAsync(await owner.Browser.FollowAsync(hidden, "Select all"), "Unhide");
        Assert.Single(NamesOn(await owner.Browser.GetAsync(album)));
        Assert.Empty((await subscriber.Photos.FindAsync(new PhotoQuery { OnlyHidden = true }, stop)).Photos);

        static PutItem Copy(string name) => new() { Collection = CollectionId.Photos, Name = new ItemName(name), ContentType = "image/jpeg", Body = Photo(3) };
    }

    [Theory, InlineData("DELETE"), InlineData("PUT")]
    public async Task History_shows_no_thumbnail_of_a_hidden_photo_that_is_deleted_or_replaced(string method)
    {
        using var owner = await Owner.NewAsync(_host);
        await owner.PutAsync($"{owner.Phone.Photos}secret.jpg", Photo(3));
        Assert.Contains("secret.jpg", NamesOn(await owner.Browser.GetAsync("/history")));
        await owner.PressAsync("/photos?photo=secret.jpg", "Hide");

        var tag = (await owner.Phone.GetAsync($"{owner.Phone.Photos}secret.jpg")).ETag!;
        byte[] edited = method == "PUT" ? [.. Photo(3), 0] : [];
        await owner.Phone.SendAsync(method, $"{owner.Phone.Photos}secret.jpg", new ByteArrayContent(edited), ("If-Match", tag));

        Assert.Empty(NamesOn(await owner.Browser.GetAsync("/history")));
    }

    [Fact]
    public async Task Photo_without_a_date_is_filed_under_the_time_that_its_app_sent()
    {
        using var owner = await Owner.NewAsync(_host);

        await owner.Phone.SendAsync("PUT", $"{owner.Phone.Photos}IMG_0042.jpg", "bytes", ("X-OC-Mtime", "1564653600"));

        Assert.Contains("Thursday, 1 August 2019", await owner.ReadAsync("/photos"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Folder_that_is_named_like_a_view_keeps_its_address_and_hiding_explains_an_unfinished_upgrade()
    {
        using var owner = await FillAsync();
        await owner.PressAsync("/photos?view=folders", "Create folder", ("name", "albums"));
        await owner.PutAsync($"{owner.Phone.Photos}albums/d.jpg", Photo(4));
        _host.Cluster.Regions.Format = FormatLevel.Version3;

        var refused = await owner.PressAsync("/photos?photo=a.jpg", "Hide");

        Assert.Equal(["d.jpg"], NamesOn(await owner.Browser.GetAsync("/photos/albums")));
        Assert.Contains("being upgraded", refused.Notice, StringComparison.Ordinal);
    }

    private static byte[] Photo(int day) =>
        Pictures.WithExif(Pictures.Quarters(120, 80, SKEncodedImageFormat.Jpeg), Pictures.Exif(taken: $"2021:03:{day:00} 12:00:00"));

    private static List<string> NamesOn(WebPage page) => [.. Image().Matches(page.Html).Select(match => match.Groups[1].Value.Split('?')[0].Split('/')[^1])];

    private static async Task<(string Name, string? Value)[]> SelectAsync(Owner owner, params string[] names)
    {
        var pages = await Task.WhenAll(names.Select(name => owner.Browser.GetAsync($"/photos?photo={name}")));
        return [.. pages.Select(page => ("photo", (string?)page.Form("Delete…").Fields.Single(field => field.Name == "photo").Value))];
    }

    [GeneratedRegex("<img src=\"(/photo/[^\"]*)\"")]
    private static partial Regex Image();

    private async Task<Owner> FillAsync()
    {
        var owner = await Owner.NewAsync(_host);
        foreach (var (name, day) in ((string, int)[])[("a", 3), ("b", 2), ("c", 1)])
            await owner.PutAsync($"{owner.Phone.Photos}{name}.jpg", Photo(day));
        return owner;
    }
}
