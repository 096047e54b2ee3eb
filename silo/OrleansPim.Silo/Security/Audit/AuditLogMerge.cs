using OrleansPim.Clustering.Documents;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Makes the audit log in the regions continue its backup again, after the regions have lost entries.</summary>
/// <remarks>
/// The result has the backup's entries, and then those that only the regions have, with new numbers and hashes. So an entry only moves towards the end.
/// Pages are written from the newest to the oldest, which stores each entry at its new place before its old place is overwritten.
/// </remarks>
internal static class AuditLogMerge
{
    /// <summary>Merges the logs, unless the regions' log is intact and continues the backup.</summary>
    /// <param name="documents">The registers.</param>
    /// <param name="backup">The unbroken chain in the vault, oldest first.</param>
    /// <param name="cancellationToken">Stops the merge, which may be repeated.</param>
    /// <returns>The entries that the regions lacked.</returns>
    /// <exception cref="ReplicationException">The merge is incomplete, and must be repeated.</exception>
    public static async Task<IReadOnlyList<AuditEntry>> RunAsync(DocumentPool documents, IReadOnlyList<AuditEntry> backup, CancellationToken cancellationToken)
    {
        var newest = await AuditLog.ReadNewestAsync(documents, cancellationToken);
        var present = new List<AuditEntry>();
        for (var number = 1L; number <= newest.Pages; number++)
            present.AddRange((await AuditLog.ReadPageAsync(documents, number, cancellationToken)).Entries);
        present.AddRange(newest.Entries);
        if (present.Take(backup.Count).SequenceEqual(backup) && present.Count == newest.Last)
            return [];
        await AuditLog.ReplaceAsync(documents, Merge(backup, present), newest, cancellationToken);
        return [.. backup.ExceptBy(present.Select(entry => entry.Text), entry => entry.Text)];
    }

    private static List<AuditEntry> Merge(IReadOnlyList<AuditEntry> backup, List<AuditEntry> present)
    {
        var merged = backup.ToList();
        foreach (var entry in present.ExceptBy(backup.Select(known => known.Text), entry => entry.Text))
            merged.Add(entry.MoveAfter(merged is [.., var last] ? last.Hash : string.Empty, merged.Count + 1));
        return merged;
    }
}
