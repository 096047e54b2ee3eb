using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator brings back what was lost and takes nothing new away. Method: a phone, and pim.</summary>
[Collection(NodeCollection.Name)]
public sealed class RestoreAllCommandLineTests(RunningNode node)
{
    [Fact]
    public async Task Only_what_is_missing_or_only_one_item_comes_back()
    {
        var phone = await CommandLine.AddPhoneAsync(node, "cli-choice");
        foreach (var name in (string[])["gone", "changed"])
            Assert.True((await phone.PutCardAsync($"{name}.vcf", Card(name, "old"))).Code < 300);
        var before = await MomentAsync();
        Assert.True((await phone.SendAsync("DELETE", $"{phone.Contacts}gone.vcf")).Code < 300);
        foreach (var name in (string[])["changed", "new"])
            Assert.True((await phone.PutCardAsync($"{name}.vcf", Card(name, "new"))).Code < 300);

        var missing = await CommandLine.RunAsync(node, "subscriber", "restore", "cli-choice", "--to", before, "--only-missing");
        var afterMissing = await ReadAsync(phone);
        var item = await CommandLine.RunAsync(node, "subscriber", "restore", "cli-choice", "--to", before, "--collection", "addressBook/contacts", "--item", "changed.vcf");
        var afterItem = await ReadAsync(phone);

        Assert.Equal((0, 0), (missing.ExitCode, item.ExitCode));
        Assert.Equal(["old", "new", "new"], afterMissing);
        Assert.Equal(["old", "old", "new"], afterItem);
        using var orders = node.NewAdministrationClient();
        var told = await orders.GetStringAsync(new Uri("/admin/orders", UriKind.Relative), TestContext.Current.CancellationToken);
        Assert.Contains("bring back what is missing of everything since", told, StringComparison.Ordinal);
        Assert.Contains("make one item as it was at", told, StringComparison.Ordinal);
    }

    /// <summary>Found by use: a time of the clock on the wall was taken for UTC, and one that is in the future changed nothing, without a word.</summary>
    [Fact]
    public async Task The_time_that_was_used_is_said_and_one_that_has_not_come_is_refused()
    {
        await CommandLine.RunAsync(node, "subscriber", "add", "cli-time");
        var now = DateTimeOffset.Now;

        var restored = await CommandLine.RunAsync(node, "subscriber", "restore", "cli-time", "--to", $"{now:yyyy-MM-dd HH:mm:ss}");
        var future = await CommandLine.RunAsync(node, "subscriber", "restore", "cli-time", "--to", $"{now.AddHours(1):yyyy-MM-dd HH:mm:ss}");

        Assert.Contains($"--to {now:yyyy-MM-dd HH:mm:ss zzz} is {now.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC.", restored.Error, StringComparison.Ordinal);
        Assert.Equal(2, future.ExitCode);
        Assert.Contains("is in the future", future.Error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--item", "x.vcf"), InlineData("--collection", "contacts")]
    public async Task A_part_that_nobody_can_find_is_refused(params string[] options) =>
        Assert.Equal(2, (await CommandLine.RunAsync(node, ["subscriber", "restore", "demo", "--to", "1", .. options])).ExitCode);

    // Changes are noted down to the millisecond: what comes next has to be in another one.
    private static async Task<string> MomentAsync()
    {
        var moment = DateTimeOffset.Now;
        while (DateTimeOffset.Now - moment < TimeSpan.FromMilliseconds(2))
            await Task.Yield();
        return $"{moment:O}";
    }

    private static string Card(string name, string note) => $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{name}\r\nFN:{name}\r\nN:;{name};;;\r\nNOTE:{note}\r\nEND:VCARD\r\n";

    private static async Task<string[]> ReadAsync(Phone phone)
    {
        var notes = new List<string>();
        foreach (var name in (string[])["gone", "changed", "new"])
        {
            var card = await phone.GetAsync($"{phone.Contacts}{name}.vcf");
            notes.Add(card.Code == 200 && card.Text.Contains("NOTE:old", StringComparison.Ordinal) ? "old" : card.Code == 200 ? "new" : "none");
        }

        return [.. notes];
    }
}
