using System.ComponentModel.DataAnnotations;
using OrleansPim.Stores.Sqlite.Native;

namespace OrleansPim.Stores.Sqlite;

/// <summary>Configures where an embedded region store keeps its data.</summary>
public sealed class SqliteRegionStoreOptions
{
    /// <summary>Gets or sets the folder, which only this region may use. The store is the file <c>region.db</c> in it.</summary>
    /// <value>A path of 1 to 4096 characters. On a network file system, the store is slower, and only one process at a time can use it. No default.</value>
    [Required, StringLength(4096, MinimumLength = 1)]
    public string Folder { get; set; } = string.Empty;

    /// <summary>Gets or sets the file size above which the store reports that it is full. The write-ahead log does not count.</summary>
    /// <value>The size in bytes, at least 1 MiB. By default, only the disk limits it.</value>
    [Range(1024 * 1024, long.MaxValue)]
    public long MaximumBytes { get; set; } = long.MaxValue;

    /// <summary>Returns the type of a folder's network file system; <see langword="null"/> for a local folder.</summary>
    internal Func<string, string?> NetworkOf { get; init; } = NetworkFolder.SystemOf;

    /// <summary>The free bytes on the disk of a folder.</summary>
    internal Func<string, long> FreeBytesOf { get; init; } = static folder => new DriveInfo(folder).AvailableFreeSpace;

    /// <summary>Returns why a missing store must not be created now; <see langword="null"/> if it may be.</summary>
    internal Func<string?> FindObstacle { get; init; } = static () => null;
}
