namespace OrleansPim.Vault.Packs;

/// <summary>A pack is not what its name says.</summary>
/// <param name="pack">The name of its file.</param>
/// <param name="reason">What is wrong with it, as the rest of a sentence.</param>
/// <param name="subscribers">Who is in it; empty if its end cannot be read either.</param>
/// <remarks>The message names nobody, since it may be logged.</remarks>
internal sealed class DamagedPackException(string pack, string reason, IReadOnlyList<string> subscribers)
    : Exception($"Pack {pack} cannot be used: {reason}.")
{
    /// <summary>The name of its file.</summary>
    public string Pack { get; } = pack;

    /// <summary>Who is in it; empty if its end cannot be read either.</summary>
    public IReadOnlyList<string> Subscribers { get; } = subscribers;

    /// <summary>Whether the file was listed, and is no longer there.</summary>
    public bool IsGone { get; init; }

    /// <summary>Whether the storage failed to return its bytes, so that it may well be intact.</summary>
    public bool IsUnreadable { get; init; }

    /// <summary>The length of the file, if it <see cref="IsUnreadable"/>.</summary>
    public long Length { get; init; }

    /// <summary>What it says of itself if it is whole, and the vault's own process did not write it.</summary>
    public PackFooter? Claims { get; init; }
}
