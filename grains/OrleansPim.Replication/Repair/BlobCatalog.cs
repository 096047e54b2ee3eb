using System.Buffers;
using OrleansPim.Replication.Figures;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair;

/// <summary>Knows every name that a release gives to a blob, and tells from it what lies there: the one place that does, for all who list a region.</summary>
/// <remarks>
/// A listing shows whatever somebody put into a region. What has none of these names is a <em>stray</em>: it is left alone and told of, and keeps nobody from
/// anything. But a newer release, or an application with registers of its own, may know other names, and a register proves itself by its record:
/// whoever repairs asks <see cref="Listing.StraySearch"/>, which looks.
/// </remarks>
internal static class BlobCatalog
{
    /// <summary>The prefix of the registers in which the silos share the rebuild of each region.</summary>
    public const string RebuildPrefix = "rebuilds/";

    /// <summary>The longest part of a name that an application chooses, in characters.</summary>
    private const int MaximumPartLength = 120;

    /// <summary>Where registers lie that are no ledger's, and how many parts a name has behind it at most.</summary>
    private static readonly (string Prefix, int Parts)[] Documents =
        [("states/", 4), ("moves/", 2), ("membership/", 1), ("heartbeats/", 2), ("reminders/", 2), ("trust/", 3), ("restore/", 1), (RebuildPrefix, 1)];

    private static readonly SearchValues<char> PartCharacters =
        SearchValues.Create("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789-_.@+=~");

    /// <summary>The register in which the silos of a large deployment share their census.</summary>
    public static BlobKey Census { get; } = new("cluster/census");

    /// <summary>How a blob is repaired, if it is no stray.</summary>
    public static RepairMethod MethodOf(BlobKey key) =>
        StoreBlobs.Contains(key) ? RepairMethod.OfTheStore : LedgerKeys.IsImmutable(key) ? RepairMethod.Immutable : RepairMethod.Register;

    /// <summary>Whether a release gives such a name to a blob.</summary>
    public static bool IsKnown(BlobKey key) =>
        MethodOf(key) != RepairMethod.Register
        || key == MissedWrites.ScrubProgress || key == Census
        || LedgerOf(key, LedgerKeys.HeadPrefix) is not null
        || LedgerOf(key, LedgerKeys.ExistencePrefix) is not null
        || Array.Exists(Documents, document => key.Value.StartsWith(document.Prefix, StringComparison.Ordinal) && HasParts(key.Value.AsSpan(document.Prefix.Length), document.Parts));

    /// <summary>Whether it is a register that the silos rewrite by themselves, so that a scrub may decide it from what remains.</summary>
    public static bool IsSaidAgain(BlobKey key) =>
        key.Value.StartsWith("membership/", StringComparison.Ordinal) || key.Value.StartsWith("heartbeats/", StringComparison.Ordinal) || key == Census;

    /// <summary>Whether a region may lack a blob only because its rebuild is still copying the content.</summary>
    public static bool IsAwaitedBy(Region region, BlobKey key) =>
        region.LacksContent && key.Value.StartsWith(LedgerKeys.ContentPrefix, StringComparison.Ordinal);

    /// <summary>Whose register it is.</summary>
    /// <param name="key">What a listing shows.</param>
    /// <param name="prefix"><see cref="LedgerKeys.HeadPrefix"/> or <see cref="LedgerKeys.ExistencePrefix"/>.</param>
    /// <returns><see langword="null"/> if it lies elsewhere, or no ledger has such an id.</returns>
    public static LedgerId? LedgerOf(BlobKey key, string prefix) =>
        key.Value.StartsWith(prefix, StringComparison.Ordinal) && LedgerId.IsValid(key.Value.AsSpan(prefix.Length)) ? new LedgerId(key.Value[prefix.Length..]) : null;

    /// <summary>Whose immutable blob it is.</summary>
    /// <returns><see langword="null"/> if it is none, or of no ledger.</returns>
    public static LedgerId? OwnerOf(BlobKey key) =>
        LedgerKeys.IsImmutable(key) && LedgerKeys.FolderOf(key) is var folder && LedgerId.IsValid(folder) ? new LedgerId(folder.ToString()) : null;

    /// <summary>The name for people: that of a subscriber is an alias, anything else is as somebody wrote it, so that it can be found.</summary>
    public static string Describe(BlobKey key)
    {
        var parts = key.Value.Split('/', 3);
        return parts.Length > 1 && LedgerId.IsValid(parts[1]) ? key.ToString() : key.Value;
    }

    private static bool HasParts(ReadOnlySpan<char> text, int maximum)
    {
        var parts = 0;
        foreach (var part in text.Split('/'))
        {
            if (++parts > maximum || text[part].Length is 0 or > MaximumPartLength || text[part].ContainsAnyExcept(PartCharacters))
                return false;
        }

        return true;
    }
}

/// <summary>How a blob is repaired.</summary>
internal enum RepairMethod
{
    /// <summary>The marker and the configuration: each store has its own.</summary>
    OfTheStore,

    /// <summary>A register's record: the chosen value is accepted again at a fresh ballot.</summary>
    Register,

    /// <summary>An immutable blob: copied from any store that holds it intact.</summary>
    Immutable,
}
