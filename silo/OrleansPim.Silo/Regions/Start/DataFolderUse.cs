using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Regions.Start;

/// <summary>Tells a command whether a node runs on its data folder.</summary>
internal static class DataFolderUse
{
    /// <summary>Whether another process has locked the file of high-water marks.</summary>
    public static bool IsInUse(NodeOptions node) => node.Role != NodeRole.All && IsLocked(NodeFiles.Witness(node));

    private static bool IsLocked(string path)
    {
        try
        {
            File.OpenHandle(path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite).Dispose();
            return false;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            return exception is not (FileNotFoundException or DirectoryNotFoundException or UnauthorizedAccessException);
        }
    }
}
