using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Tests.Stores.Sqlite.Native;

public sealed class SqliteFileMethodsTests
{
    [Fact]
    public void Copy_of_a_later_SQLite_says_that_it_has_only_the_functions_that_it_has() =>
        Assert.Equal(SqliteFileMethods.CompleteVersion, new SqliteFileMethods { Version = SqliteFileMethods.CompleteVersion + 1 }.Copy().Version);
}
