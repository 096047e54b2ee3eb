using System.Globalization;
using OrleansPim.Tests.Browser;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Gateway.Photos;

namespace OrleansPim.Tests.Portal.Items;

/// <summary>Goal: the pages of contacts, days, tasks, photos and imports work by keyboard and for all eyes. Method: Chromium and axe-core, with a family's week.</summary>
[Collection(nameof(PortalTests))]
public sealed class ItemWalkTests(GatewayHost host, SharedChromium chromium) : IClassFixture<SharedChromium>
{
    [Fact, Trait("Category", "Slow")]
    public async Task Contact_is_found_edited_against_a_phone_and_put_together_by_keyboard()
    {
        using var owner = await FillAsync();
        var person = await host.SignInAsync(owner.Phone, chromium);

        await person.FollowAsync("Contacts");
        await person.InspectAsync("contacts");
        await person.TypeAsync("Name, number or address", "haddad");
        await person.FollowAsync("Search");
        await person.FollowAsync("Samira Haddad");
        await person.InspectAsync("contact");
        await person.FollowAsync("Edit");
        await person.TypeAsync("Email 2", "none");
        await person.FollowAsync("Save");
        await person.InspectAsync("contact-edit");
        var path = $"{owner.Phone.Contacts}samira.vcf";
        var changed = (await owner.Phone.GetAsync(path)).Text.Replace("04 33", "04 34", StringComparison.Ordinal);
        await owner.PutAsync(path, changed);
        await person.TypeAsync("Email 2", "s@example.org");
        await person.FollowAsync("Save");
        await person.InspectAsync("conflict");
        await person.FollowAsync("Keep my version");

        Assert.Equal(changed.Replace("ADR", "EMAIL;TYPE=HOME:s@example.org\r\nADR", StringComparison.Ordinal), (await owner.Phone.GetAsync(path)).Text);
        await person.FollowAsync("Compare and merge");
        await person.InspectAsync("merge");
        await person.FollowAsync("Merge");
        Assert.Contains("Merged two contacts", await person.ReadAsync(), StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task One_event_of_a_series_is_changed_and_a_task_is_ticked_by_keyboard()
    {
        using var owner = await FillAsync();
        var person = await host.SignInAsync(owner.Phone, chromium);

        await person.InspectAsync("today");
        await person.FollowAsync("Open calendar");
        await person.InspectAsync("agenda");
        await person.FollowAsync("List");
        await person.FollowAsync("Choir rehearsal");
        await person.InspectAsync("event");
        await person.FollowAsync("Edit");
        await person.InspectAsync("event-edit");
        await person.TypeAsync("Location", "The town hall");
        await person.FollowAsync("Save");
        Assert.Contains("The town hall", await person.ReadAsync(), StringComparison.Ordinal);
        await person.FollowAsync("Next 7 days");
        Assert.Contains("St. Clara", await person.ReadAsync(), StringComparison.Ordinal);

        await person.GoAsync(new Uri(host.Address, "/tasks"));
        await person.FollowAsync("Mark as completed: Wrap the presents");
        await person.InspectAsync("tasks");
        Assert.Contains("“Wrap the presents” completed", await person.ReadAsync(), StringComparison.Ordinal);
    }

    [Fact, Trait("Category", "Slow")]
    public async Task Photo_is_added_and_moved_and_a_file_is_imported_by_keyboard()
    {
        using var owner = await FillAsync();
        var person = await host.SignInAsync(owner.Phone, chromium);

        await person.FollowAsync("Photos");
        await person.ToggleAsync("Add");
        await person.ChooseFileAsync("Add photos", "räv \"1\".svg", "<svg xmlns='http://www.w3.org/2000/svg'/>"u8.ToArray());
        await person.FollowAsync("Upload");
        await person.InspectAsync("photos");
        await person.ToggleAsync("Select räv \"1\".svg");
        await person.FollowAsync("Move…");
        await person.TypeAsync("New subfolder", "Drawings");
        await person.InspectAsync("photos-move");
        await person.FollowAsync("Move 1 photo");
        Assert.Contains("1 photo moved to Drawings", await person.ReadAsync(), StringComparison.Ordinal);

        await person.GoAsync(new Uri(host.Address, "/import"));
        await person.ChooseFileAsync("Select a file", "google-contacts.vcf", Owner.MixedImport);
        await person.FollowAsync("Preview");
        await person.InspectAsync("import");
        await person.FollowAsync("Import 1 contact and update 1");
        Assert.Contains("Imported 1 contact", await person.ReadAsync(), StringComparison.Ordinal);
    }

    private static string In(int days) => DateTime.UtcNow.AddDays(days).ToString("yyyyMMdd", CultureInfo.InvariantCulture);

    private static string[] At(int days, string from, string to) => [$"DTSTART;TZID={Owner.Zone}:{In(days)}T{from}00", $"DTEND;TZID={Owner.Zone}:{In(days)}T{to}00"];

    private async Task<Owner> FillAsync()
    {
        var owner = await Owner.NewAsync(host);
        await owner.PutCardAsync(
            "samira", "FN:Samira Haddad", "N:Haddad;Samira;;;", "TEL;TYPE=CELL:070-174 06 58", "TEL;TYPE=WORK:08-465 004 33", "EMAIL:samira@haddad.example",
            "ADR;TYPE=HOME:;;Almvägen 14;Stockholm;;123 45;", $"BDAY:1984{In(5)[4..]}", "NOTE:Has our spare key. Allergic to nuts.", "NICKNAME:Sami");
        await owner.PutCardAsync("sami", "FN:Sami H.", "TEL;TYPE=CELL:070-174 06 58", "EMAIL:sami@choir.example");
        await owner.PutCardAsync("amira", "FN:Amira Aziz", "N:Aziz;Amira;;;", "TEL:070-174 06 09", "ORG:Maja’s school");
        await owner.PutCardAsync("erik", "FN:Erik Sand", "N:Sand;Erik;;;", "TEL:070-174 06 12");
        await owner.PutCardAsync("ingrid", "FN:Ingrid Berg", "N:Berg;Ingrid;;;", "TEL:070-174 06 40", $"BDAY:1956{In(9)[4..]}");
        await owner.PutEventAsync("choir", [.. At(-13, "1900", "2100"), "RRULE:FREQ=WEEKLY", "SUMMARY:Choir rehearsal", "LOCATION:St. Clara", "DESCRIPTION:Bring the blue folder."]);
        await owner.PutEventAsync("dentist", [.. At(0, "1030", "1100"), "SUMMARY:Dentist\\, Emil", "LOCATION:Dr. Holm"]);
        await owner.PutEventAsync("baking", [.. At(0, "1400", "1700"), "SUMMARY:Baking with Ingrid"]);
        await owner.PutEventAsync("call", $"DTSTART;TZID=Europe/Lisbon:{In(1)}T080000", "DURATION:PT45M", "SUMMARY:Call with Lisbon");
        await owner.PutEventAsync("holidays", $"DTSTART;VALUE=DATE:{In(2)}", "DURATION:P3D", "SUMMARY:School holidays");
        await owner.PutTaskAsync("fee", $"DUE;VALUE=DATE:{In(-2)}", "SUMMARY:Pay the choir’s fee");
        await owner.PutTaskAsync("presents", $"DUE;VALUE=DATE:{In(1)}", "SUMMARY:Wrap the presents");
        await owner.PutTaskAsync("folder", "SUMMARY:Find the blue folder");
        foreach (var (name, sky, land) in new[] { ("lake", 0xFF9CC8E0u, 0xFF2F6F73u), ("evening", 0xFFF2B279u, 0xFF5B3A52u), ("forest", 0xFFD5E6D0u, 0xFF35613Cu), ("night", 0xFF23305Au, 0xFFDDE4F0u) })
            await owner.PutAsync($"{owner.Phone.Photos}{name}.jpg", Pictures.Landscape(sky, land));
        return owner;
    }
}
