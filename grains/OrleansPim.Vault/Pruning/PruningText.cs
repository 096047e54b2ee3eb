using static System.FormattableString;

namespace OrleansPim.Vault.Pruning;

/// <summary>Describes a pruning to the operator. Pure.</summary>
internal static class PruningText
{
    /// <summary>Describes a pruning that finished, or its plan.</summary>
    public static string Describe(PruningResult result, bool isDryRun) => string.Join(' ', ((string?[])
    [
        isDryRun
            ? Invariant($"{result.Packs:N0} packs of {result.Bytes:N0} bytes would be deleted.")
            : Invariant($"{result.Packs:N0} packs of {result.Bytes:N0} bytes were deleted, and {result.Written:N0} bytes were written in their place."),
        isDryRun && result.Written > 0 ? Invariant($"{result.Written:N0} bytes of states and photos would be written in their place.") : null,
        result.Unplanned > 0 ? Invariant($"{result.Unplanned:N0} more packs are beyond the retention; a pruning plans them after those.") : null,
        .. DescribeKeys(result, isDryRun ? "would be" : "were"),
        result.Missing is var (missing, first)
            ? Invariant($"Packs that were already missing: {missing:N0}, beginning with {first}. So some points in time since ")
                + Invariant($"{result.Horizon.UtcDateTime:yyyy-MM-dd HH:mm} UTC may not be restorable. Restore those files from a copy of the vault.")
            : Invariant($"The vault keeps every point in time that it has backed up since {result.Horizon.UtcDateTime:yyyy-MM-dd HH:mm} UTC."),
        result.Protected > 0 ? Invariant($"The storage still protects {result.Protected:N0} packs; a later pruning deletes them.") : null,
        result.Kept > 0
            ? Invariant($"{result.Kept:N0} old packs stay, because a subscriber in them has an open fork, a gap, damaged data or a key that awaits erasure. ")
                + "Run 'pim vault status' to look for forks and damage."
            : null,
        result.MissingRecoveryKeys.Count > 0 ? DescribeUnfinishedErasure(result.MissingRecoveryKeys) : null,
    ]).OfType<string>());

    /// <summary>Says that deleted accounts may still be readable with former recovery keys, and how to finish their erasure.</summary>
    public static string DescribeUnfinishedErasure(IReadOnlyList<string> recoveryKeys) =>
        $"The erasure of deleted accounts is UNFINISHED: the former recovery key {string.Join(" or ", recoveryKeys)} may still open them, "
        + "because the pruning lacks that key and so kept the key files that it locks. Write the newest key and the former ones into FILE, "
        + "one on each line, and repeat pim vault prune with the same settings and --recovery-key FILE.";

    /// <summary>Describes what a pruning deleted before it failed; empty if it deleted no pack, key file or secret.</summary>
    public static string DescribeInterrupted(PruningResult result) => string.Join(' ', ((string?[])
    [
        result.Packs > 0 ? Invariant($"{result.Packs:N0} packs of {result.Bytes:N0} bytes were already deleted; their replacements are complete.") : null,
        .. DescribeKeys(result, "were already"),
        result.Unconfirmed.Count > 0 ? $"These files were due for deletion, and may be gone: {string.Join(", ", result.Unconfirmed)}." : null,
    ]).OfType<string>());

    private static IEnumerable<string> DescribeKeys(PruningResult result, string verb)
    {
        var erased = result.ErasedKeys > 0 ? Invariant($", with {result.ErasedKeys:N0} keys of permanently deleted accounts") : string.Empty;
        if (result.Sheets > 0)
            yield return Invariant($"{result.Sheets:N0} superseded key files {verb} deleted{erased}.");
        if (result.Secrets > 0)
            yield return Invariant($"{result.Secrets:N0} superseded copies of the service's secrets {verb} deleted.");
    }
}
