namespace OrleansPim.Vault.Intake;

/// <summary>The result of one backup run.</summary>
/// <param name="StartedAt">The start time. After a complete run, the vault has every change that was acknowledged before it.</param>
/// <param name="Changed">How many ledgers had changed.</param>
/// <param name="Packs">How many packs were written.</param>
/// <param name="Postponed">The subscribers whose ledgers could not be read, with the reason. The next run retries them.</param>
internal sealed record VaultRun(DateTimeOffset StartedAt, int Changed, int Packs, IReadOnlyDictionary<string, string> Postponed)
{
    /// <summary>Whether no subscriber was postponed.</summary>
    public bool IsComplete => Postponed.Count == 0;
}
