using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: an operator sees a wave of mass deletions and undoes it with two commands. Method: phones that wipe address books, and pim.</summary>
public sealed class MassDeletionsTests
{
    private const int Items = 21;

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Status_reports_a_wave_and_restore_takes_the_list_of_its_subscribers()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();

        // With the demo subscriber, two of 13 are spared.
        await CommandLine.AddPhoneAsync(node, "spared");
        string[] ids = [.. Enumerable.Range(10, 11).Select(number => $"wiped-{number}")];
        var phones = await Task.WhenAll(ids.Select(id => CommandLine.AddPhoneAsync(node, id)));
        await Task.WhenAll(phones.Select(FillAsync));
        var before = $"{DateTimeOffset.UtcNow.AddMilliseconds(1):O}";
        var calm = await CommandLine.RunAsync(node, "status");
        await Task.WhenAll(phones.Select(WipeAsync));

        var status = await CommandLine.RunAsync(node, "status");
        var later = await CommandLine.RunAsync(node, "subscriber", "mass-deletions", "--since", $"{DateTimeOffset.UtcNow:O}");
        var list = await CommandLine.RunAsync(node, "subscriber", "mass-deletions", "--since", before);
        var restored = await CommandLine.PipeAsync(node, list.Output, "subscriber", "restore", "--from", "-", "--to", before, "--only-missing");
        var left = await CommandLine.RunAsync(node, "subscriber", "mass-deletions");

        Assert.DoesNotContain("(mass-deletions)", calm.Output, StringComparison.Ordinal);
        Assert.Contains("(mass-deletions): Devices deleted many items of 11 subscribers", status.Output, StringComparison.Ordinal);
        Assert.Equal((1, 0, 0), (status.ExitCode, list.ExitCode, restored.ExitCode));
        Assert.Equal(ids, list.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#'));
        Assert.Contains("phone deleted 21 items from addressBook contacts", list.Output, StringComparison.Ordinal);
        Assert.All([later, left], none => Assert.Equal("# 0 of 13 subscribers have mass deletions.", none.Output.Trim()));
        foreach (var phone in phones)
            Assert.Equal(200, (await phone.GetAsync($"{phone.Contacts}0.vcf")).Code);
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Later_deletions_do_not_put_a_repaired_wipe_on_the_list_again()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var phone = await CommandLine.AddPhoneAsync(node, "ann");
        using var administration = node.NewAdministrationClient(withToken: false);
        var added = await new AdministrationClient(administration, node.Token).AddDeviceAsync("ann", "laptop", TestContext.Current.CancellationToken);
        var laptop = new Phone(node.Gateway, phone.Subscriber, added.Password);
        await FillAsync(phone);
        await WipeAsync(phone);
        (await CommandLine.RunAsync(node, "subscriber", "undelete", "ann")).Succeeded();

        for (var number = 0; number < 13; number++)
            Assert.Equal(204, (await laptop.SendAsync("DELETE", $"{laptop.Contacts}{number}.vcf")).Code);

        Assert.Equal("# 0 of 2 subscribers have mass deletions.", (await CommandLine.RunAsync(node, "subscriber", "mass-deletions")).Output.Trim());
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Wipe_whose_repair_was_undone_is_listed_and_undeleted_again()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        var (phone, stop) = (await CommandLine.AddPhoneAsync(node, "ann"), TestContext.Current.CancellationToken);
        using var http = node.NewAdministrationClient(withToken: false);
        var administration = new AdministrationClient(http, node.Token);
        await FillAsync(phone);
        var full = $"{(await administration.GetSubscriberAsync("ann", stop)).Sequence}";
        await WipeAsync(phone);
        var repair = await administration.RestoreAsync("ann", new RestoreOrder(full) { OnlyMissing = true }, stop);
        var undo = await administration.RestoreAsync("ann", new RestoreOrder($"{repair.Before}") { OnlyRestores = true }, stop);

        var list = await CommandLine.RunAsync(node, "subscriber", "mass-deletions");
        var report = await administration.UndeleteAsync("ann", since: null, stop);

        Assert.Equal((Items, Items, Items), (repair.Restored, undo.Removed, report.Restored));
        Assert.Contains("phone deleted 21 items from addressBook contacts", list.Output, StringComparison.Ordinal);
    }

    [Fact]
    public void Unreadable_subscribers_and_line_breaks_add_no_id_to_the_list()
    {
        using var output = new StringWriter();
        var deletion = new MassDeletionFigures("phone", "addressBook", "team\nbob", DateTimeOffset.UnixEpoch, 30, 30, 7);

        MassDeletionsCommand.Print(new Printer(output, TextWriter.Null), new MassDeletionList(3, [new("ann", [deletion], null)], [new("eve", [], "On hold.")]));

        Assert.Equal(["ann"], output.ToString().Split('\n', StringSplitOptions.RemoveEmptyEntries).Where(line => line[0] != '#'));
        Assert.Contains("# NOT CHECKED: eve: On hold.", output.ToString(), StringComparison.Ordinal);
    }

    private static async Task FillAsync(Phone phone)
    {
        for (var number = 0; number < Items; number++)
            Assert.Equal(201, (await phone.PutCardAsync($"{number}.vcf", Samples.Card($"u{number}"))).Code);
    }

    private static async Task WipeAsync(Phone phone)
    {
        for (var number = 0; number < Items; number++)
            Assert.Equal(204, (await phone.SendAsync("DELETE", $"{phone.Contacts}{number}.vcf")).Code);
    }
}
