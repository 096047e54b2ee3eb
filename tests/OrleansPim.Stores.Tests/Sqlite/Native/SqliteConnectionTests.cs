using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

/// <summary>Goal: a commit reaches the drive on every system. Method: the settings of a real connection.</summary>
public sealed class SqliteConnectionTests
{
    [Fact]
    public void Commits_are_synced_fully_also_on_macOS()
    {
        using var connection = new SqliteConnection(":memory:", create: true, cacheKibibytes: 64);

        Assert.Equal(("2", "1"), (connection.Query("PRAGMA synchronous"), connection.Query("PRAGMA fullfsync")));
    }
}
