using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Files;

/// <summary>Refuses vault files in a newer format. Skipping them would make their data look lost.</summary>
internal static class NewerFormat
{
    /// <summary>Checks the member <c>format</c> of a JSON object.</summary>
    /// <param name="file">The file's name.</param>
    /// <param name="json">The object, which must already be authenticated.</param>
    /// <param name="known">The newest format that this version reads.</param>
    /// <exception cref="VaultRefusedException">It is newer.</exception>
    public static void Refuse(string file, byte[] json, int known)
    {
        if (VaultJson.TryRead<Prelude>(json) is { } prelude)
            Refuse(file, prelude.Format, known);
    }

    /// <summary>Compares the format of a file.</summary>
    /// <inheritdoc cref="Refuse(string, byte[], int)"/>
    public static void Refuse(string file, int format, int known)
    {
        if (format > known)
            throw new VaultRefusedException(
                $"{file} in the vault has format {format}, but this version only reads formats up to {known}. Nothing was changed. "
                + "Install the newer version that wrote it.");
    }

    private sealed record Prelude(int Format);
}
