namespace OrleansPim.Vault.Storage;

/// <summary>A vault must not be used as it is: somebody has to decide.</summary>
/// <param name="message">Why, and the next safe step.</param>
internal sealed class VaultRefusedException(string message) : Exception(message)
{
    /// <summary>Whether an independent check disagreed with a pruning. The cause is a bug.</summary>
    public bool IsFailedCheck { get; init; }
}
