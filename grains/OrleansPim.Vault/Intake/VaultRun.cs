namespace OrleansPim.Vault.Intake;

/// <summary>The result of one backup run.</summary>
/// <param name="StartedAt">The start time. After a complete run, the vault has every change that was acknowledged before it.</param>
/// <param name="Changed">How many ledgers had changed.</param>
/// <param name="Packs">How many packs were written.</param>
/// <param name="Postponed">The subscribers whose ledgers could not be read, with the reason. The next run retries them.</param>
internal sealed record VaultRun(DateTimeOffset StartedAt, int Changed, int Packs, IReadOnlyDictionary<string, string> Postponed)
{
    /// <summary>Whether the time ended before the photos or the <see cref="Unexamined"/> ledgers did, so that the next run should follow at once.</summary>
    public bool HasMore { get; init; }

    /// <summary>The number of subscribers who are still to be compared with the vault, after a start, a pruning or the rebuild of a region.</summary>
    public int Unexamined { get; init; }

    /// <summary>The number of subscribers whose newer changes wait for their own photos.</summary>
    public int Waiting { get; init; }

    /// <summary>The number of subscribers whose earlier content is still to be checked, after a pruning or a loss of packs.</summary>
    public int Unchecked { get; init; }

    /// <summary>The vault has every change that was acknowledged before this time; <see langword="null"/> if no such time is known.</summary>
    public DateTimeOffset? CompleteAt { get; init; }

    /// <summary>Whether no subscriber was postponed or left in the backlog.</summary>
    public bool IsComplete => Postponed.Count == 0 && !HasMore;
}
