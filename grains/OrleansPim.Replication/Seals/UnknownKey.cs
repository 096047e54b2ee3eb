using OrleansPim.Replication.Seals.Encryption;

namespace OrleansPim.Replication.Seals;

/// <summary>An integrity key that a store names and that this process cannot verify with. This is the only place that classifies and describes one.</summary>
/// <param name="Id">The key.</param>
/// <param name="Kind">What it is.</param>
/// <param name="MayBeNewer">Whether the store may have acknowledged changes that the other stores lack (rule V3a).</param>
/// <param name="Own">The keys with which the process can verify.</param>
internal sealed record UnknownKey(RecordKeyId Id, UnknownKeyKind Kind, bool MayBeNewer, IReadOnlyList<RecordKeyId> Own)
{
    /// <summary>Whether the store is a copy from before a rotation, or a forgery of one. It is rebuilt, and the process needs no further key.</summary>
    public bool IsOldCopy => Kind is UnknownKeyKind.Retired or UnknownKeyKind.Earlier;

    /// <summary>Classifies a key.</summary>
    /// <param name="seals">The process's keys.</param>
    /// <param name="id">The key that the store names.</param>
    /// <param name="known">From the configuration that was known before the store was read; <see langword="null"/> if none was.</param>
    /// <param name="claimedVersion">The configuration version that the store claims. A later one may have returned to an earlier key.</param>
    public static UnknownKey Classify(RecordSeals seals, RecordKeyId id, DeploymentKeys? known = null, long? claimedVersion = null)
    {
        var (kind, mayBeNewer) = known switch
        {
            _ when seals.Keys.Retired.Contains(id) => (UnknownKeyKind.Retired, false),
            null => (UnknownKeyKind.Missing, true),
            { Ring: { } ring } when ring.Active == id => (UnknownKeyKind.Missing, true),
            { Ring: { } ring } when ring.HasUsed(id) && !(claimedVersion > known.Version) =>
                (ring.IsRotating ? UnknownKeyKind.Missing : UnknownKeyKind.Earlier, false),
            _ => (UnknownKeyKind.Other, true),
        };
        return new UnknownKey(id, kind, mayBeNewer, seals.KeyIds);
    }

    /// <summary>Whether the deployment is known to have encrypted with a key, so that an envelope under it is no forgery.</summary>
    public static bool HasEncrypted(RecordSeals seals, RecordKeyId id) => seals.DataKeys.Ring?.HasUsed(id) == true || seals.IsLost(id);

    /// <summary>Says which data key is missing, and how to get it.</summary>
    public static string DescribeDataKey(RecordKeyId id) =>
        $"The data is encrypted with the data key of integrity key {id}, which this process cannot obtain. Restore that integrity key (record.key, or "
        + "Pim:Replication:RecordKeys), or bring two intact regions online (docs/recover/keys.md, \"Lost integrity key\"). "
        + "If neither is possible, run a full restore from the vault.";

    /// <summary>Names the key and the way out, for a store or a record that the text before has named.</summary>
    public string Describe() => Kind switch
    {
        UnknownKeyKind.Retired => $"It is an old copy under integrity key {Id}, which a rotation has retired.",
        UnknownKeyKind.Earlier => $"It is an old copy under integrity key {Id}, which a rotation has replaced.",
        _ => $"It is authenticated with integrity key {Id}, but this process has {(Own.Count == 0 ? "none" : string.Join(", ", Own))}. "
            + $"Nothing was changed. {DescribeRemedy()}",
    };

    /// <summary>Names the key and the ways out, for a region beside others that the process can verify.</summary>
    public string Describe(string region) => Kind != UnknownKeyKind.Other
        ? $"Region {region}: {Describe()}"
        : $"Region {region} is authenticated with integrity key {Id}, which this process does not have, so it may have newer data than the other regions. "
            + "If the key was rotated, add that key to Pim:Replication:RecordKeys beside the former one, or restore it from the vault with "
            + "`pim vault restore --keys`, and restart. "
            + $"If the region was tampered with, or to accept the loss of the changes that only it has, run `pim region quarantine {region}` "
            + "(docs/recover/keys.md, \"Region under an unknown key\").";

    /// <summary>Says how data under the key becomes usable.</summary>
    public string DescribeRemedy() => Kind == UnknownKeyKind.Retired
        ? $"To continue from copies under the retired key {Id}, restart the process with only such copies. To merge them with a newer region, "
            + $"and only if no outsider could write to them, set Pim:Replication:LostRecordKeys:0 to {Id}."
        : "Restore that key (record.key in the data folder of the node that created it, Pim:Replication:RecordKeys, or `pim vault restore --keys`), "
            + $"and restart. Only if the key is permanently lost, set Pim:Replication:LostRecordKeys:0 to {Id} "
            + "(docs/recover/keys.md, \"Lost integrity key\").";
}

/// <summary>The kinds of <see cref="UnknownKey"/>.</summary>
internal enum UnknownKeyKind
{
    /// <summary>A rotation has retired the key. The process may have it, but accepts nothing under it.</summary>
    Retired,

    /// <summary>The ring lists the key as an earlier one, and the rotation that replaced it has finished.</summary>
    Earlier,

    /// <summary>The deployment needs the key, or the process cannot read the configuration: the process is at fault, not the store.</summary>
    Missing,

    /// <summary>The known configuration does not explain the key. The store is newer than that configuration, or forged.</summary>
    Other,
}
