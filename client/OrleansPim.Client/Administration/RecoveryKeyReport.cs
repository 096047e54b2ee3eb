namespace OrleansPim.Client.Administration;

/// <summary>A recovery key, which locks the keys and secrets in a vault.</summary>
/// <param name="Id">The id by which messages refer to the key.</param>
/// <param name="Text">The key itself. Keep it on paper, and never log it.</param>
public sealed record RecoveryKeyReport(string Id, string Text)
{
    /// <summary>Gets whether the key is activated through the settings of the vault's process instead of by an admin action.</summary>
    public bool ForSettings { get; init; }
}
