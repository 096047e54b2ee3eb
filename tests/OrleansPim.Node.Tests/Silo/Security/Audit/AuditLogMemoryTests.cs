using Microsoft.Extensions.Logging;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Tests.Cli;
using OrleansPim.Tests.Silo.Diagnoses;

namespace OrleansPim.Tests.Silo.Security.Audit;

/// <summary>Goal: a damaged <c>orders.seen</c> is never taken for an absent one. Method: real files.</summary>
public sealed class AuditLogMemoryTests : IDisposable
{
    private static readonly AuditCheckpoint Mark = new(7, new string('a', 64));

    private readonly TemporaryFolder _folder = new();
    private readonly RecordedLog _log = new("OrleansPim");

    private string Seen => Path.Combine(_folder.Path, "orders.seen");

    public void Dispose() => _folder.Dispose();

    [Fact]
    public void Absent_file_is_no_problem_and_a_checkpoint_survives_a_restart()
    {
        var memory = New();
        Assert.Equal((null, null), (memory.Read(), memory.Problem));

        memory.Write(Mark);

        Assert.Equal(Mark, New().Read());
        Assert.Empty(_log.Lines);
    }

    [Theory, InlineData(""), InlineData("7:aaaa"), InlineData("\0\0\0\0")]
    public void Damaged_file_is_logged_once_and_kept_until_an_operator_removes_it(string content)
    {
        File.WriteAllText(Seen, content);
        var memory = New();

        memory.Read();
        memory.Write(Mark);

        Assert.Equal((Mark, content), (memory.Read(), File.ReadAllText(Seen)));
        Assert.Equal(memory.Problem, Assert.Single(_log.Lines));
        File.Delete(Seen);
        memory.Write(memory.Read()!);
        Assert.Equal((Mark, null), (New().Read(), memory.Problem));
    }

    [Fact]
    public void Restoring_an_older_file_does_not_lower_the_checkpoint()
    {
        File.WriteAllText(Seen, "damaged");
        var memory = New();
        memory.Read();
        memory.Write(Mark);

        File.WriteAllText(Seen, $"{Mark with { Number = 3 }}\n");

        Assert.Equal((Mark, null), (memory.Read(), memory.Problem));
    }

    [Fact]
    [Trait("Category", "Slow")]
    public async Task Damaged_file_fails_the_verification_and_blocks_no_admin_action()
    {
        await using var node = new RunningNode();
        await node.InitializeAsync();
        await node.StopAsync();
        var seen = Path.Combine(node.DataPath, "orders.seen");
        await File.WriteAllTextAsync(seen, "12:ab", TestContext.Current.CancellationToken);
        await node.StartAsync();
        await node.AwaitHealthyAsync();

        var added = await CommandLine.RunAsync(node, "subscriber", "add", "ann");
        var damaged = await CommandLine.RunAsync(node, "audit", "verify");
        File.Delete(seen);
        var removed = await CommandLine.RunAsync(node, "audit", "verify");

        Assert.Equal((0, 1, 0), (added.ExitCode, damaged.ExitCode, removed.ExitCode));
        Assert.Contains(seen, damaged.Output, StringComparison.Ordinal);
    }

    private AuditLogMemory New() => new(Seen, new Logger<AuditLogMemory>(new LoggerFactory([_log])));
}
