using OrleansPim.Stores.Sqlite.Native;
using OrleansPim.TestKit;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Regions;

/// <summary>Goal: compactions never keep a quorum from writing. Method: a real node, and a reader that holds up the first region's compaction.</summary>
[Trait("Category", "Slow")]
public sealed class CompactionTests : IAsyncLifetime
{
    private readonly RunningNode _node = new();
    private SqliteConnection _reader = null!;
    private Task<CommandLine> _first = null!;

    public async ValueTask InitializeAsync()
    {
        await _node.InitializeAsync();
        _reader = OpenAlpha();
        _reader.Execute("BEGIN");
        var before = _reader.Query("PRAGMA schema_version");
        _first = CommandLine.RunAsync(_node, "region", "compact");
        using var watcher = OpenAlpha();
        await Eventually.HoldsAsync("alpha is being compacted", () => watcher.Query("PRAGMA schema_version") != before);
    }

    public async ValueTask DisposeAsync()
    {
        _reader.Dispose();
        await _first;
        await _node.DisposeAsync();
    }

    [Fact]
    public async Task Second_compaction_is_refused_while_the_first_runs()
    {
        var second = await CommandLine.RunAsync(_node, "region", "compact");

        Assert.Contains("Another compaction is running", second.Error, StringComparison.Ordinal);
        _reader.RollBack();
        (await _first).Succeeded();
        await Eventually.HoldsAsync("the next one runs", async () => (await CommandLine.RunAsync(_node, "region", "compact")).ExitCode == 0);
    }

    [Fact]
    public async Task Compaction_stops_when_another_region_fails()
    {
        var beta = _node.RegionPath("beta");
        Directory.Move(beta, $"{beta}.away");
        await File.WriteAllTextAsync(beta, "A file in the folder's place keeps the region from being recreated.", TestContext.Current.CancellationToken);

        var stopped = await _first;

        Assert.Equal(1, stopped.ExitCode);
        Assert.Matches(@"Region alpha was not compacted.*region beta.*\s+pim status", stopped.Error);
    }

    private SqliteConnection OpenAlpha() => new(Path.Combine(_node.RegionPath("alpha"), "region.db"), create: false, cacheKibibytes: 100);
}
