using System.Security.Cryptography;
using System.Text;
using OrleansPim.Stores.Files;

namespace OrleansPim.Cli.Processes;

/// <summary>The record key of a local cluster, where its nodes look for one: with it the regions can be sealed, which is left to an order.</summary>
/// <remarks>Made after the regions. So releases that know no seals can serve them too, until somebody orders <c>pim region seal</c>.</remarks>
internal static class ClusterRecordKey
{
    private const string Name = "record.key";
    private const int Length = 32;

    /// <summary>Makes it, unless there is one.</summary>
    /// <param name="folder">The cluster's folder.</param>
    public static void EnsureIn(string folder)
    {
        var path = Path.Combine(folder, Name);
        if (!File.Exists(path))
            AtomicFile.CreateSecretIfAbsent(path, Encoding.ASCII.GetBytes($"{Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(Length))}\n"));
    }
}
