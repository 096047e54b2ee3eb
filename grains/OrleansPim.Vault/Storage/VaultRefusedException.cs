namespace OrleansPim.Vault.Storage;

/// <summary>A vault must not be used in its current state: an operator has to act.</summary>
/// <param name="message">The reason, and the next safe step.</param>
internal sealed class VaultRefusedException(string message) : Exception(message)
{
    /// <summary>Whether an independent check disagreed with a pruning. The cause is a bug.</summary>
    public bool IsFailedCheck { get; init; }
}
