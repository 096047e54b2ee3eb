using System.Globalization;

namespace OrleansPim.Silo.Vault;

/// <summary>The warning about files that a restore skips because the vault process did not authenticate them.</summary>
internal static class UnsealedFiles
{
    private const int MaximumNamed = 20;

    /// <summary>Lists the files and the recommended action.</summary>
    /// <returns><see langword="null"/> if there are none.</returns>
    public static string? Describe(IReadOnlyList<string> files) => files.Count == 0 ? null : string.Create(
        CultureInfo.InvariantCulture,
        $"Skipped because not authenticated (sealed) by the vault process: "
        + $"{string.Join(", ", files.Take(MaximumNamed))}{(files.Count > MaximumNamed ? $" and {files.Count - MaximumNamed:N0} more files" : string.Empty)}. "
        + $"Find out who can write to the vault. Only if an older version wrote these files after a newer version had used the vault: "
        + $"restore again with Pim__Vault__IncludeUnsealed=true.");
}
