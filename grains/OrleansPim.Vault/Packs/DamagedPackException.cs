namespace OrleansPim.Vault.Packs;

/// <summary>A pack is unusable: it is damaged, missing, unreadable or not authenticated.</summary>
/// <param name="pack">The name of its file.</param>
/// <param name="reason">What is wrong with it, as the rest of a sentence.</param>
/// <param name="subscribers">The subscribers in the pack; empty if they are unknown, as when its footer is unreadable.</param>
/// <remarks>The message names no subscriber, since it may be logged.</remarks>
internal sealed class DamagedPackException(string pack, string reason, IReadOnlyList<string> subscribers)
    : Exception($"Pack {pack} cannot be used: {reason}.")
{
    /// <summary>The name of its file.</summary>
    public string Pack { get; } = pack;

    /// <summary>The subscribers in the pack; empty if they are unknown, as when its footer is unreadable.</summary>
    public IReadOnlyList<string> Subscribers { get; } = subscribers;

    /// <summary>Whether the file was listed, and is no longer there.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether the storage failed to return its bytes, so that it may well be intact.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>The length of the file, if it <see cref="IsUnreadable"/>.</summary>
    public long Length { get; init; }

    /// <summary>The untrusted footer of a pack that is readable, but was not written by the backup process.</summary>
    public PackFooter? Claims { get; init; }
}
