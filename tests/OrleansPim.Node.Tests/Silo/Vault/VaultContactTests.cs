using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Silo.StatusPage;
using OrleansPim.Silo.Vault;
using OrleansPim.TestKit;
using OrleansPim.Tests.Stores.Azure;

namespace OrleansPim.Tests.Silo.Vault;

/// <summary>Goal: a vault that is dead or blind is seen at the silos. Method: a real process that keeps one, and an address where nobody listens.</summary>
[Collection(LoneNodeCollection.Name)]
public sealed class VaultContactTests(RunningNode node)
{
    private const string Punctual = "pim_vault_behind_seconds 1\npim_vault_interval_seconds 300\n";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Silo_hears_when_the_vault_last_had_everything_and_counts_the_time_since()
    {
        var clock = new TestClock();
        await node.Node.Services.GetRequiredService<VaultKeeper>().RunAsync();
        using var contact = new VaultContact(node.Administration, clock, NullLogger<VaultContact>.Instance);
        await contact.RunAsync(Stop);

        Assert.True(
            contact.Answer.Report is { CompleteAt: not null, Silence: null, SecondsBehind: <= 900, SecondsOfInterval: 300 }, $"{contact.Answer.Report}");
        clock.Advance(TimeSpan.FromMinutes(16));
        Assert.True(contact.Answer.Report.SecondsBehind > 900);
    }

    [Fact]
    public async Task Restart_of_the_vault_process_does_not_count_as_a_backup()
    {
        var clock = new TestClock();
        var restarted = ScriptedServer.Answer("200 OK", "", $"{Punctual}pim_vault_completed 0\n");
        var completed = ScriptedServer.Answer("200 OK", "", $"{Punctual}pim_vault_completed 1\n");
        var findings = ScriptedServer.Answer("200 OK", "", "[]");
        await using var vault = new ScriptedServer(restarted, findings, completed, findings, restarted, findings);
        using var contact = new VaultContact(vault.Address, clock, NullLogger<VaultContact>.Instance);
        var heard = new List<DateTimeOffset?>();
        var startedAt = clock.GetUtcNow();

        for (var answer = 0; answer < 3; answer++)
        {
            await contact.RunAsync(Stop);
            heard.Add(contact.Answer.Report.CompleteAt);
            clock.Advance(TimeSpan.FromSeconds(10));
        }

        Assert.Null(contact.Answer.Report.Silence);
        Assert.Equal([null, startedAt.AddSeconds(9), startedAt.AddSeconds(9)], heard);
    }

    /// <summary>Found after the vault's process was killed: all was said to be well.</summary>
    [Fact]
    public async Task Silent_vault_is_a_line_with_one_next_step()
    {
        using var contact = new VaultContact(new Uri($"http://127.0.0.1:{FreePort.Take()}"), new TestClock(), NullLogger<VaultContact>.Instance);
        await contact.RunAsync(Stop);
        using var output = new StringWriter();

        StatusTable.Print(
            new Printer(output, TextWriter.Null), new RegionsReport(3, 2, 3, true, true, []) { Findings = [.. Adviser.JudgeVaultProcess(contact.Answer)] });

        Assert.Contains("does not respond: ", output.ToString(), StringComparison.Ordinal);
        Assert.Contains("Check that the vault's process is running", output.ToString(), StringComparison.Ordinal);
        Assert.DoesNotContain("Everything is healthy", output.ToString(), StringComparison.Ordinal);
    }

    [Theory, InlineData("null"), InlineData("[null]"), InlineData("[{}]"), InlineData("[")]
    public async Task Malformed_list_of_findings_is_a_silence(string list)
    {
        await using var vault = new ScriptedServer(
            ScriptedServer.Answer("200 OK", "", Punctual), ScriptedServer.Answer("200 OK", "", list));
        using var contact = new VaultContact(vault.Address, new TestClock(), NullLogger<VaultContact>.Instance);

        await contact.RunAsync(Stop);

        Assert.Equal("process-silent", Assert.Single(Adviser.JudgeVaultProcess(contact.Answer)).Kind);
    }

    [Fact]
    public async Task Blob_format_of_the_vault_process_is_known_only_if_it_answers()
    {
        await using var older = new ScriptedServer(ScriptedServer.Answer("200 OK", "", "pim_vault_behind_seconds 1"));

        Assert.Equal(7, await AskAsync(node.Administration));
        Assert.Equal(0, await AskAsync(older.Address));
        Assert.Null(await AskAsync(new Uri($"http://127.0.0.1:{FreePort.Take()}")));

        static async Task<int?> AskAsync(Uri vault)
        {
            using var contact = new VaultContact(vault, new TestClock(), NullLogger<VaultContact>.Instance);
            return await contact.AskBlobFormatAsync(Stop);
        }
    }

    [Fact]
    public async Task Answer_that_cannot_be_read_is_a_silence()
    {
        await using var vault = new ScriptedServer(ScriptedServer.Answer("200 OK", "Content-Type: text/plain; charset=nonsense\r\n", "pim_vault_behind_seconds 1"));
        using var contact = new VaultContact(vault.Address, new TestClock(), NullLogger<VaultContact>.Instance);

        await contact.RunAsync(Stop);

        Assert.NotNull(contact.Answer.Report.Silence);
    }
}
