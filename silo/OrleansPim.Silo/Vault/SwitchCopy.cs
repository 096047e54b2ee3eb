using OrleansPim.Replication.Regions;
using OrleansPim.Vault.Secrets;

namespace OrleansPim.Silo.Vault;

/// <summary>Backs up, with the secrets, the switches that the deployment's configuration holds instead of its settings.</summary>
internal static class SwitchCopy
{
    /// <summary>The name among the secrets. The file exists if invitations are on by default.</summary>
    public const string FileName = "scheduling.default";

    /// <summary>Adds the switches of a configuration to the secrets.</summary>
    public static IReadOnlyDictionary<string, byte[]> AddTo(IReadOnlyDictionary<string, byte[]> secrets, ClusterConfiguration? configuration) =>
        configuration is { IsCreatedWithKeyRing: true }
            ? new Dictionary<string, byte[]>(secrets, StringComparer.Ordinal) { [FileName] = "on\n"u8.ToArray() }
            : secrets;

    /// <summary>Whether invitations were on by default when these secrets were backed up.</summary>
    public static bool HasScheduling(ServiceSecrets? secrets) => secrets?.Files.ContainsKey(FileName) == true;
}
