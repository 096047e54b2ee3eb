namespace OrleansPim.Vault.Intake;

/// <summary>What one poll of the regions brought.</summary>
/// <param name="StartedAt">What the clock said when it began: the vault has everything that was acknowledged before, if it is complete.</param>
/// <param name="Changed">How many ledgers had changed.</param>
/// <param name="Packs">How many packs were written.</param>
/// <param name="Postponed">Whose ledgers could not be read, with the reason: the next poll tries them again.</param>
internal sealed record VaultRun(DateTimeOffset StartedAt, int Changed, int Packs, IReadOnlyDictionary<string, string> Postponed)
{
    /// <summary>Whether nothing was left for the next one.</summary>
    public bool IsComplete => Postponed.Count == 0;
}
