using System.Buffers;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Ledger;

/// <summary>Builds the keys of one ledger's blobs, which are the same in every region store. No other code builds them.</summary>
/// <remarks>
/// The kind precedes the ledger id, so that deleting one prefix cannot remove both a subscriber's existence record and its data.
/// </remarks>
internal readonly record struct LedgerKeys(LedgerId Id)
{
    public const string HeadPrefix = "heads/";
    public const string ExistencePrefix = "existence/";
    public const string SegmentPrefix = "segments/";
    public const string IndexPrefix = "indexes/";
    public const string SnapshotPrefix = "snapshots/";
    public const string ContentPrefix = "content/";

    /// <summary>The prefix under which unreadable records are preserved. No subscriber has such an id.</summary>
    public const string UnreadablePrefix = "content/-unreadable/";

    private static readonly string[] ImmutablePrefixes = [SegmentPrefix, IndexPrefix, SnapshotPrefix, ContentPrefix];
    private static readonly SearchValues<char> HashCharacters = SearchValues.Create("0123456789abcdef");

    public RegisterName Head => new(new BlobKey(HeadPrefix + Id.Value));

    public RegisterName Existence => new(new BlobKey(ExistencePrefix + Id.Value));

    public BlobKey Segment(BlobHash hash) => Named(SegmentPrefix, hash);

    public BlobKey Index(BlobHash hash) => Named(IndexPrefix, hash);

    /// <summary>A snapshot, or one of its chunks.</summary>
    public BlobKey Snapshot(BlobHash hash) => Named(SnapshotPrefix, hash);

    public BlobKey Content(BlobHash hash) => Named(ContentPrefix, hash);

    /// <summary>Whether the key names an immutable blob: it consists of a kind, a ledger id and the content's SHA-256.</summary>
    public static bool IsImmutable(BlobKey key)
    {
        if (!Array.Exists(ImmutablePrefixes, prefix => key.Value.StartsWith(prefix, StringComparison.Ordinal)))
            return false;
        var hash = key.Value.AsSpan(key.Value.LastIndexOf('/') + 1);
        return hash.Length == BlobHash.TextLength && !hash.ContainsAnyExcept(HashCharacters)
            && (LedgerId.IsValid(FolderOf(key)) || key.Value.StartsWith(UnreadablePrefix, StringComparison.Ordinal));
    }

    /// <summary>Returns the text between a key's first and last slash. If that contains a slash, it is not a ledger id.</summary>
    public static ReadOnlySpan<char> FolderOf(BlobKey key)
    {
        var (start, end) = (key.Value.IndexOf('/') + 1, key.Value.LastIndexOf('/'));
        return end > start ? key.Value.AsSpan(start, end - start) : [];
    }

    private BlobKey Named(string prefix, BlobHash hash) => new($"{prefix}{Id.Value}/{hash}");
}
