using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Converts between blob keys and object names.</summary>
/// <remarks>
/// A dot is written <c>._</c>, because URLs drop dot segments. A slash is written <c>.~</c>, because some servers list folder by folder, and cannot store
/// <c>a</c> beside <c>a/b</c>. Dot and slash are adjacent in ASCII and <c>_</c> precedes <c>~</c>, so order and prefixes are preserved. The longest key
/// becomes at most 1,024 bytes, which is S3's limit.
/// </remarks>
internal static class S3ObjectName
{
    /// <summary>Returns the name for a key, or for a prefix of keys.</summary>
    public static string Of(string key) => key.Replace(".", "._", StringComparison.Ordinal).Replace("/", ".~", StringComparison.Ordinal);

    /// <summary>Returns the key for a name, or <see langword="null"/> if no key has this name.</summary>
    public static BlobKey? KeyOf(string name)
    {
        var text = name.Replace(".~", "/", StringComparison.Ordinal).Replace("._", ".", StringComparison.Ordinal);
        return BlobKey.IsValid(text) && Of(text) == name ? new BlobKey(text) : null;
    }
}
