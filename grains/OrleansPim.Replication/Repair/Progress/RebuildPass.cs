using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Repair.Listing;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>One pass of a rebuild over a part of the keys, before or after the store regains its vote. The numeric values are persisted.</summary>
internal enum RebuildPass
{
    /// <summary>Before the vote: fills and verifies everything, content included.</summary>
    FillAll = 1,

    /// <summary>Before the vote: compares listings, and fills what <see cref="FillAll"/> could not see yet.</summary>
    CheckAll = 2,

    /// <summary>Before the vote: fills and verifies everything except content.</summary>
    FillLedgers = 3,

    /// <summary>Before the vote: compares listings, and fills what <see cref="FillLedgers"/> could not see yet.</summary>
    CheckLedgers = 4,

    /// <summary>After the vote: fills what was created between the last listing and the admission, except content.</summary>
    CatchUp = 5,

    /// <summary>After the vote: opens each ledger, and copies the content that must not wait for photos.</summary>
    CopyBodies = 6,

    /// <summary>After the vote: copies and verifies the content, from any regions that respond.</summary>
    FillContent = 7,

    /// <summary>After the vote: compares listings that include every acknowledged blob, and copies the content that is still missing.</summary>
    CheckContent = 8,
}

/// <summary>The properties of the passes.</summary>
internal static class RebuildPasses
{
    /// <summary>The keys of all content.</summary>
    public static KeyRange Content { get; } = Under(LedgerKeys.ContentPrefix);

    /// <summary>The keys that a pass covers, in order.</summary>
    public static IReadOnlyList<KeyRange> Scope(this RebuildPass pass) => pass switch
    {
        RebuildPass.FillAll or RebuildPass.CheckAll => [KeyRange.Everything],
        RebuildPass.CopyBodies => [Under(LedgerKeys.ExistencePrefix)],
        RebuildPass.FillContent or RebuildPass.CheckContent => [Content],
        _ => [new KeyRange(null, Content.After), new KeyRange(Content.Last, null)],
    };

    /// <summary>For a pass that only compares listings, the earlier pass that filled the same keys.</summary>
    public static RebuildPass? Checked(this RebuildPass pass) => pass switch
    {
        RebuildPass.CheckAll => RebuildPass.FillAll,
        RebuildPass.CheckLedgers or RebuildPass.CatchUp => RebuildPass.FillLedgers,
        RebuildPass.CheckContent => RebuildPass.FillContent,
        _ => null,
    };

    // No key ends in a slash, so the bounds use the characters before and after it.
    private static KeyRange Under(string prefix) => new(new BlobKey($"{prefix[..^1]}.~"), new BlobKey($"{prefix[..^1]}0"));
}
