using System.Text;
using System.Text.Json;
using OrleansPim.Client.Administration;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Gateway.EndToEnd;
using OrleansPim.Tests.Silo;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: one command helps thousands, says whom it could not help, and can be given again. Method: a node, lists as people write them, and pim.</summary>
[Collection(NodeCollection.Name)]
public sealed class SubscriberListTests(RunningNode node)
{
    [Fact]
    public async Task Restore_takes_a_list_tells_who_could_not_be_helped_and_spares_later_changes_when_repeated()
    {
        string[] ids = ["cli-many-1", "cli-many-2"];
        var phones = new List<Phone>();
        foreach (var id in ids)
        {
            phones.Add(await CommandLine.AddPhoneAsync(node, id));
            Assert.Equal(201, (await phones[^1].PutCardAsync("a.vcf", Samples.Card("a"))).Code);
            Assert.Equal(204, (await phones[^1].SendAsync("DELETE", phones[^1].Contacts + "a.vcf")).Code);
        }

        // As a spreadsheet on Windows saves it.
        await File.WriteAllTextAsync(Path.Combine(node.Folder, "list.txt"), $"# lost on Monday\r\n\r\n{ids[0]}\r\n{ids[1]}\r\nNobody Here\r\ncli-nobody\r\n", new UTF8Encoding(true), TestContext.Current.CancellationToken);
        var preview = await CommandLine.RunAsync(node, "subscriber", "restore", "--from", "list.txt", "--to", "2", "--dry-run", "--json");
        var missing = await phones[0].GetAsync(phones[0].Contacts + "a.vcf");
        var restored = await CommandLine.RunAsync(node, "subscriber", "restore", "--from", "list.txt", "--to", "2");
        Assert.Equal(204, (await phones[0].SendAsync("DELETE", phones[0].Contacts + "a.vcf")).Code);
        var again = await CommandLine.RunAsync(node, "subscriber", "restore", "--from", "list.txt", "--to", "2", "--json");

        Assert.Equal((1, 1, 1, 404), (preview.ExitCode, restored.ExitCode, again.ExitCode, missing.Code));
        Assert.Equal((2, 0, 2), Counts(preview.Output));
        Assert.Contains(
            "cli-many-2: to entry 2, 1 item restored, 0 removed. To undo it: pim subscriber restore cli-many-2 --to 3 --only-restores",
            restored.Output,
            StringComparison.Ordinal);
        Assert.Contains("NOT DONE: Nobody Here: A subscriber id has", restored.Output, StringComparison.Ordinal);
        Assert.Contains("NOT DONE: cli-nobody: No such subscriber", restored.Output, StringComparison.Ordinal);
        Assert.Equal((0, 2, 2), Counts(again.Output));
        Assert.Equal((404, 200), ((await phones[0].GetAsync(phones[0].Contacts + "a.vcf")).Code, (await phones[1].GetAsync(phones[1].Contacts + "a.vcf")).Code));
    }

    /// <summary>A revert takes all accounts that the release wrote to, so a failure for a deleted one would repeat until its erasure.</summary>
    [Fact]
    public async Task Revert_skips_a_deleted_account()
    {
        await CommandLine.RunAsync(node, "subscriber", "add", "cli-left");
        Assert.Equal(0, (await CommandLine.RunAsync(node, "subscriber", "delete", "cli-left")).ExitCode);
        using var http = node.NewAdministrationClient(withToken: false);

        var outcomes = await new AdministrationClient(http, node.Token)
            .RevertAsync(["cli-left"], "0.0.1", since: null, until: null, TestContext.Current.CancellationToken);

        Assert.Equal(new SubscriberOutcome<RevertReport>("cli-left", Report: null, Failure: null), Assert.Single(outcomes));
    }

    [Fact]
    public async Task Who_is_not_held_needs_no_acceptance_and_a_list_may_be_piped_in()
    {
        await CommandLine.RunAsync(node, "subscriber", "add", "cli-piped");

        var piped = await CommandLine.PipeAsync(node, "\uFEFFcli-piped\r\n# nobody else\r\n", "subscriber", "accept-loss", "-", "--json");
        var single = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "cli-piped");

        Assert.Equal((0, (0, 1, 0)), (piped.ExitCode, Counts(piped.Output)));
        Assert.Equal(1, single.ExitCode);
        Assert.Contains("not on hold", single.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_is_no_list_of_ids_is_refused_before_anything_is_done()
    {
        await File.WriteAllBytesAsync(Path.Combine(node.Folder, "photo.jpg"), [0xFF, 0xD8, 0, 1, 2, 3, 10, 0], TestContext.Current.CancellationToken);

        var photo = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "--from", "photo.jpg");
        var missing = await CommandLine.RunAsync(node, "subscriber", "accept-loss", "--from", "missing.txt");
        var nobody = await CommandLine.RunAsync(node, "subscriber", "accept-loss");

        Assert.Equal((2, 2, 2), (photo.ExitCode, missing.ExitCode, nobody.ExitCode));
        Assert.Contains("Line 1 of photo.jpg", photo.Error, StringComparison.Ordinal);
        Assert.Contains("missing.txt", missing.Error, StringComparison.Ordinal);
    }

    private static (int Done, int Unneeded, int Failures) Counts(string json)
    {
        using var run = JsonDocument.Parse(json);
        return (run.RootElement.GetProperty("done").GetArrayLength(), run.RootElement.GetProperty("unneeded").GetInt32(), run.RootElement.GetProperty("failures").GetArrayLength());
    }
}
