using OrleansPim.Vault.Files;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Seals;

/// <summary>A file that defines which vault files are trusted: those with a MAC from its secret, and the earlier ones in its inventory.</summary>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">The time of writing.</param>
/// <param name="Files">The inventory of file names. A pack's name maps to its <see cref="PackFooter.Check"/>, if its footer was readable.</param>
internal sealed record SealSheet(int Format, DateTimeOffset WrittenAt, IReadOnlyDictionary<string, string> Files)
{
    /// <summary>The folder of all seal sheets.</summary>
    public const string Folder = LockedFolders.Seals;

    /// <summary>The format that this release writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The MAC secret; <see langword="null"/> if the sheet introduces none.</summary>
    public string? Secret { get; init; }

    /// <summary>The id of the next recovery key, which is needed to read later files; <see langword="null"/> unless the sheet records a key change.</summary>
    public string? Next { get; init; }

    /// <summary>Parses a sheet. The caller must authenticate it.</summary>
    /// <returns><see langword="null"/> if the bytes are not a sheet.</returns>
    /// <exception cref="VaultRefusedException">A newer release wrote it.</exception>
    public static SealSheet? TryRead(string name, byte[] bytes)
    {
        NewerFormat.Refuse(name, bytes, CurrentFormat);
        return VaultJson.TryRead<SealSheet>(bytes);
    }
}
