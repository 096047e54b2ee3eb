using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings;

/// <summary>Resolves the folder of a node's vault.</summary>
internal static class VaultPath
{
    /// <summary>The folder, as an absolute path.</summary>
    /// <exception cref="StartRefusedException">The folder is inside the data folder, and would be lost with it.</exception>
    public static string Of(NodeOptions node, VaultOptions vault)
    {
        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(node.DataPath));
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(vault.Path.Length > 0 ? vault.Path : Beside(data)));
        return !IsInside(path, data) ? path : throw new StartRefusedException(
            NodeExitCode.WrongSetting,
            $"Pim:Vault:Path: {path} is inside the data folder {data}, and would be lost with it. Choose a folder outside it, preferably on another disk.");
    }

    /// <summary>Whether a path equals a folder or is inside it.</summary>
    public static bool IsInside(string path, string folder) =>
        $"{path}{Path.DirectorySeparatorChar}".StartsWith($"{folder}{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    // If the data folder is a top-level mount, as in a container, its sibling is in the root directory.
    private static string Beside(string data) =>
        Path.Combine(Path.GetDirectoryName(data) ?? data, Path.GetFileName(data) is "data" ? "vault" : $"{Path.GetFileName(data)}-vault");
}
