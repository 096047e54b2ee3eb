using System.IO.Compression;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using OrleansPim.Client.Administration;
using OrleansPim.Replication.Seals;
using OrleansPim.Silo.AdminApi.Debugging;
using OrleansPim.Silo.Monitoring.Logs;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.AdminApi.Debugging;

/// <summary>Goal: <c>pim debug</c> is audited, refuses bad input, and reveals nothing. Method: the command line against a real node.</summary>
[Collection(NodeCollection.Name)]
public sealed class DebugCommandTests(RunningNode node)
{
    private const string Category = "OrleansPim.Silo.AdminApi.Debugging";

    [Fact]
    public async Task Bundle_and_log_level_take_effect_and_are_in_the_audit_log()
    {
        var logger = node.Node.Services.GetRequiredService<ILoggerFactory>().CreateLogger(Category);
        (await CommandLine.RunAsync(node, "debug", "log-level", "debug", "--category", Category, "--minutes", "7")).Succeeded();
        Assert.True(logger.IsEnabled(LogLevel.Debug));
        (await CommandLine.RunAsync(node, "debug", "bundle", "--output", "audited.zip")).Succeeded();
        (await CommandLine.RunAsync(node, "debug", "log-level", "reset")).Succeeded();
        Assert.False(logger.IsEnabled(LogLevel.Debug));

        await using var zip = await ZipFile.OpenReadAsync(Path.Combine(node.Folder, "audited.zip"), TestContext.Current.CancellationToken);
        Assert.Equal(["summary.txt", "process.txt", "status.json", "settings.txt", "metrics.txt", "log.txt"], zip.Entries.Select(entry => entry.Name));
        foreach (var entry in zip.Entries)
        {
            using var reader = new StreamReader(await entry.OpenAsync(TestContext.Current.CancellationToken));
            var text = await reader.ReadToEndAsync(TestContext.Current.CancellationToken);
            Assert.DoesNotContain("# Not available", text, StringComparison.Ordinal);
            Assert.DoesNotContain(node.Token, text, StringComparison.Ordinal);
        }

        var audit = (await CommandLine.RunAsync(node, "audit", "list", "--json")).Output;
        Assert.Contains($"set the log level of {Category} to debug for 7 minutes in all processes", audit, StringComparison.Ordinal);
        Assert.Contains("collect a debug bundle of all processes", audit, StringComparison.Ordinal);
        Assert.Contains("reset the log levels of all processes", audit, StringComparison.Ordinal);
        Assert.Equal(6, (await CommandLine.RunAsync(node, "debug", "bundle", "--output", "audited.zip")).ExitCode);
    }

    [Fact]
    public async Task Metrics_that_the_exporter_does_not_deliver_are_replaced_by_the_reason()
    {
        var text = await node.Node.Services.GetRequiredService<IAdminListener>().ReadMetricsAsync(new CancellationToken(canceled: true));

        Assert.StartsWith("# Not available. The metrics exporter answered with status", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(2, "log-level none")]
    [InlineData(2, "log-level debug --minutes 0")]
    [InlineData(2, "log-level debug --minutes 1441")]
    [InlineData(2, "log-level debug --category *")]
    [InlineData(3, "log-level debug --process nobody")]
    [InlineData(2, "bundle --output missing/bundle.zip")]
    [InlineData(2, "bundle --include nonsense")]
    [InlineData(5, "bundle --token wrong")]
    public async Task Bad_input_is_refused_and_changes_nothing(int exitCode, string arguments)
    {
        var result = await CommandLine.RunAsync(node, ["debug", .. arguments.Split(' ')]);

        Assert.True(result.ExitCode == exitCode, result.Error);
        Assert.Null(node.Node.Services.GetRequiredService<LogLevelSwitch>().Current);
        Assert.Empty(Directory.GetFiles(node.Folder, "pim-debug-*"));
    }

    [Fact]
    public void Status_names_no_subscriber_in_a_list_a_key_or_a_message()
    {
        var id = new string("zaphod".AsSpan());
        var vault = new VaultReport(id, null, 1, 2, 3, 4, $"{id} failed", [id], [id], new Dictionary<string, string> { [id] = id });

        var json = BundleFiles.Serialize(new RegionsReport(3, 2, 1, false, false, []) { Vault = vault }, new TextRedactor([]));

        Assert.Contains("\"hasQuorum\": false", json, StringComparison.Ordinal);
        Assert.DoesNotContain(id, json, StringComparison.Ordinal);
    }

    [Fact]
    public void Vault_accepts_only_a_recent_unchanged_ticket_from_a_silo_with_one_of_its_keys()
    {
        var (old, current, now) = (new RecordKey(new string('a', 32)), new RecordKey(new string('b', 32)), DateTimeOffset.UnixEpoch.AddYears(60));
        var request = new DebugRequest(DebugOperation.Collect);
        var ticket = DebugTicket.Sign(request, [current, old], now);
        var other = DebugTicket.Sign(new DebugRequest(DebugOperation.ResetLogLevel), [], now);

        Assert.Equal(request, DebugTicket.Verify(ticket, [old], now));
        Assert.Null(DebugTicket.Verify(ticket, [old], now + DebugTicket.Validity + TimeSpan.FromSeconds(1)));
        Assert.Null(DebugTicket.Verify(ticket, [new RecordKey(new string('c', 32))], now));
        Assert.Null(DebugTicket.Verify(other, [], now));
        Assert.Null(DebugTicket.Verify($"{other}.{ticket.Split('.')[^1]}", [old], now));
        Assert.Null(DebugTicket.Verify("", [old], now));
    }
}
