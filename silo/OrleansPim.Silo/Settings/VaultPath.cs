using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings;

/// <summary>Where a node's vault lies.</summary>
internal static class VaultPath
{
    /// <summary>The folder, as an absolute path.</summary>
    /// <exception cref="StartRefusedException">It lies inside the data folder, and would be lost with it.</exception>
    public static string Of(NodeOptions node, VaultOptions vault)
    {
        var data = Path.TrimEndingDirectorySeparator(Path.GetFullPath(node.DataPath));
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(vault.Path.Length > 0 ? vault.Path : Beside(data)));
        return !IsInside(path, data) ? path : throw new StartRefusedException(
            NodeExitCode.WrongSetting,
            $"Pim:Vault:Path: {path} is inside the data folder {data}, and would be lost with it. Choose a folder outside it, preferably on another disk.");
    }

    /// <summary>Whether a path is a folder, or lies in it.</summary>
    public static bool IsInside(string path, string folder) =>
        $"{path}{Path.DirectorySeparatorChar}".StartsWith($"{folder}{Path.DirectorySeparatorChar}", StringComparison.Ordinal);

    // A data folder that is a whole disk, as in a container, has nothing beside it but the root.
    private static string Beside(string data) =>
        Path.Combine(Path.GetDirectoryName(data) ?? data, Path.GetFileName(data) is "data" ? "vault" : $"{Path.GetFileName(data)}-vault");
}
