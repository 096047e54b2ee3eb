using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Settings;

/// <summary>Makes the data folder, for the node's own user only.</summary>
internal static class DataFolder
{
    private const UnixFileMode OwnerOnly = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;

    /// <summary>Makes the folder; an existing one is left as it is.</summary>
    /// <exception cref="StartRefusedException">It cannot be made, read or written.</exception>
    public static void Create(string path)
    {
        try
        {
            if (OperatingSystem.IsWindows())
                Directory.CreateDirectory(path);
            else
                Directory.CreateDirectory(path, OwnerOnly);

            // One that belongs to another user: its files would look as if they were not there.
            using var probe = new FileStream(
                Path.Combine(path, Path.GetRandomFileName()), FileMode.CreateNew, FileAccess.Write, FileShare.None, bufferSize: 0, FileOptions.DeleteOnClose);
            _ = Directory.EnumerateFileSystemEntries(path).Any();
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new StartRefusedException(NodeExitCode.WrongSetting, $"Pim:DataPath: {exception.Message}", exception);
        }
    }
}
