using OrleansPim.Clustering.Membership.Wire;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Membership;

/// <summary>Converts between a membership entry of Orleans and its stored row.</summary>
internal static class RowCodec
{
    /// <summary>Copies an entry's fields into a row, and keeps the row's other fields.</summary>
    public static void Write(MembershipEntry entry, RowMessage row)
    {
        row.Silo = entry.SiloAddress.ToParsableString();
        row.Status = (int)entry.Status;
        row.ProxyPort = entry.ProxyPort;
        row.HostName = entry.HostName ?? string.Empty;
        row.SiloName = entry.SiloName ?? string.Empty;
        row.RoleName = entry.RoleName ?? string.Empty;
        row.UpdateZone = entry.UpdateZone;
        row.FaultZone = entry.FaultZone;
        row.StartedAt = entry.StartTime.Ticks;
        row.AliveAt = entry.IAmAliveTime.Ticks;
        row.Suspicions.Clear();
        foreach (var (silo, at) in entry.SuspectTimes ?? [])
            row.Suspicions.Add(new SuspicionMessage { Silo = silo.ToParsableString(), At = at.Ticks });
    }

    /// <summary>Converts a row to an entry.</summary>
    /// <exception cref="CorruptReplicasException">The row has an invalid status, address or timestamp.</exception>
    public static MembershipEntry Read(RowMessage row) => new()
    {
        SiloAddress = AddressOf(row.Silo),
        Status = Enum.IsDefined((SiloStatus)row.Status)
            ? (SiloStatus)row.Status
            : throw new CorruptReplicasException($"The membership table contains the invalid silo status {row.Status}."),
        ProxyPort = row.ProxyPort,
        HostName = row.HostName,
        SiloName = row.SiloName,
        RoleName = row.RoleName,
        UpdateZone = row.UpdateZone,
        FaultZone = row.FaultZone,
        StartTime = TimeOf(row.StartedAt),
        IAmAliveTime = TimeOf(row.AliveAt),
        SuspectTimes = [.. row.Suspicions.Select(suspicion => Tuple.Create(AddressOf(suspicion.Silo), TimeOf(suspicion.At)))],
    };

    /// <summary>Parses a silo address.</summary>
    /// <exception cref="CorruptReplicasException">The text is not a valid address.</exception>
    public static SiloAddress AddressOf(string text)
    {
        try
        {
            return SiloAddress.FromParsableString(text);
        }
        catch (Exception exception) when (exception is FormatException or ArgumentException or OverflowException or IndexOutOfRangeException)
        {
            throw new CorruptReplicasException($"The membership table contains the invalid silo address '{text}'.", exception);
        }
    }

    /// <summary>Converts ticks to a UTC time.</summary>
    /// <exception cref="CorruptReplicasException">The value is out of range.</exception>
    public static DateTime TimeOf(long ticks) => ticks >= DateTime.MinValue.Ticks && ticks <= DateTime.MaxValue.Ticks
        ? new DateTime(ticks, DateTimeKind.Utc)
        : throw new CorruptReplicasException($"The membership table contains the invalid timestamp {ticks}.");
}
