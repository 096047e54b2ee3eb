using System.Security.Cryptography;
using System.Text;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Processes;

/// <summary>The integrity key of a local cluster, where its nodes look for one.</summary>
/// <remarks>Regions that are created before it stay unsealed until <c>pim region seal</c>, so that older versions can serve them.</remarks>
internal static class ClusterRecordKey
{
    private const string Name = "record.key";
    private const int Length = 32;

    /// <summary>Makes it, unless there is one.</summary>
    /// <param name="folder">The cluster's folder.</param>
    public static void EnsureIn(string folder)
    {
        if (OperatingSystem.IsWindows())
            Directory.CreateDirectory(folder);
        else
            Directory.CreateDirectory(folder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        var path = Path.Combine(folder, Name);
        if (!File.Exists(path))
            AtomicFile.CreateSecretIfAbsent(path, Encoding.ASCII.GetBytes($"{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(Length))}\n"));
    }
}
