using OrleansPim.Grains.Accounts;
using OrleansPim.Vault.History;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Pruning;

/// <summary>What the vault process knows about the prunings, which other processes may run.</summary>
/// <param name="Since">When the last successful pruning began, or else when the vault was created.</param>
/// <param name="IsRecorded">Whether a successful pruning is recorded.</param>
/// <param name="OverdueErasures">The number of ended accounts whose keys are still in the vault after the <see cref="ErasureDeadline"/>.</param>
internal sealed record PruningStatus(DateTimeOffset Since, bool IsRecorded, int OverdueErasures)
{
    /// <summary>
    /// The time from an account's deletion by which its key must be gone: 31 days until it ends, 7 until the key files are renewed, 35 until the old files
    /// expire, 31 until the next monthly pruning, and a margin.
    /// </summary>
    public static readonly TimeSpan ErasureDeadline = TimeSpan.FromDays(110);

    /// <summary>Whether a check has stopped a pruning, and none has succeeded since.</summary>
    public bool HasFailedCheck { get; init; }

    /// <summary>The ids of the former recovery keys with which ended accounts may still be readable, as of the last pruning.</summary>
    public IReadOnlyList<string> MissingRecoveryKeys { get; init; } = [];

    /// <summary>Reads the newest note, and compares it with the ended accounts. An unreadable note counts as none, so it raises an alert.</summary>
    public static async Task<PruningStatus> ReadAsync(
        IVaultStore store, VaultSeals seals, VaultIndex index, DateTimeOffset now, CancellationToken cancellationToken)
    {
        var (note, hasFailedCheck) = ((PruningNote?)null, false);
        try
        {
            (note, hasFailedCheck) = await PruningNote.ReadAsync(store, seals, now, cancellationToken);
        }
        catch (VaultUnavailableException)
        {
            // No backup depends on the note.
        }

        var kept = (note?.KeptKeys ?? []).ToHashSet(StringComparer.Ordinal);
        return new PruningStatus(note?.StartedAt ?? index.Identity.CreatedAt, note is not null, index.Tips.Subscribers.Values.Count(IsOverdue))
        {
            HasFailedCheck = hasFailedCheck,
            MissingRecoveryKeys = note?.MissingRecoveryKeys ?? [],
        };

        // The time of a deletion is forgotten with its packs. A pruning deletes them long after the deadline, but damage may take them at any time.
        bool IsPastDeadline(SubscriberTip tip) =>
            tip.DeletedAt is { } deletedAt ? now - deletedAt > ErasureDeadline : index is { Damaged.Count: 0, Missing.Count: 0 };

        // A pruning before the key could expire says nothing about it.
        bool IsOverdue(SubscriberTip tip) => tip is { IsEnded: true, EndedKeys.Count: > 0 } && IsPastDeadline(tip)
            && (note is null || note.StartedAt - tip.DeletedAt < AccountRemoval.Grace + SheetExpiry.Patience || tip.EndedKeys.Any(kept.Contains));
    }
}
