using System.Globalization;
using Google.Protobuf;
using OrleansPim.Clustering.Membership.Wire;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Membership;

/// <summary>A cluster's membership rows and table version as one value. It implements the table operations of Orleans without any I/O.</summary>
/// <remarks>Immutable: every change returns a new table, or <see langword="null"/> if it does not apply.</remarks>
internal sealed class MembershipTable
{
    private const uint Reader = 1;

    /// <summary>A silo that has been joining for this long is assumed to have given up.</summary>
    private static readonly TimeSpan LongestStart = TimeSpan.FromHours(1);

    // The parsed message is kept, so that unknown fields from a newer version survive a change by this version.
    private readonly TableMessage _message;

    private MembershipTable(TableMessage message) => _message = message;

    /// <summary>The table before any silo has joined.</summary>
    public static MembershipTable Empty { get; } = new(new TableMessage { MinimumReader = Reader });

    /// <summary>The table's version, with the ETag that the next change must present.</summary>
    public TableVersion Version => new(_message.Version, TagOf(_message.Change));

    /// <summary>All rows, each with its ETag and the number of its heartbeat slot (place).</summary>
    public IEnumerable<(MembershipEntry Entry, string Tag, int Place)> Rows => _message.Rows.Select(row => (RowCodec.Read(row), TagOf(row.Change), row.Place));

    /// <summary>The numbers of active and expected silos, and the missing ones.</summary>
    public Attendance Attendance => Attendance.Of(_message);

    /// <summary>Reads a table.</summary>
    /// <exception cref="CorruptReplicasException">The bytes are malformed, or need a newer reader version.</exception>
    public static MembershipTable Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var message = TableMessage.Parser.ParseFrom(bytes.Span);
            return message.MinimumReader is > 0 and <= Reader
                ? new MembershipTable(message)
                : throw new CorruptReplicasException(
                    $"The membership table needs reader version {message.MinimumReader}, but this build has reader version {Reader}.");
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException("The membership table cannot be parsed.", exception);
        }
    }

    /// <summary>Serializes the table.</summary>
    public byte[] ToBytes() => _message.ToByteArray();

    /// <summary>A silo's row; <see langword="null"/> if it has none.</summary>
    public (MembershipEntry Entry, string Tag, int Place)? Find(SiloAddress silo)
    {
        var row = RowOf(_message, silo);
        return row is null ? null : (RowCodec.Read(row), TagOf(row.Change), row.Place);
    }

    /// <summary>When an active silo became active, by its own clock; <see langword="null"/> if it is not active, or its version did not record it.</summary>
    public DateTime? ActiveSince(SiloAddress silo) =>
        RowOf(_message, silo) is { Status: (int)SiloStatus.Active, ActiveAt: > 0 } row ? RowCodec.TimeOf(row.ActiveAt) : null;

    /// <summary>Adds a row.</summary>
    /// <returns>The new table; <see langword="null"/> if the silo already has a row, or the table has changed since it was read.</returns>
    public MembershipTable? Insert(MembershipEntry entry, TableVersion version)
    {
        if (version.VersionEtag != TagOf(_message.Change) || RowOf(_message, entry.SiloAddress) is not null)
            return null;
        var next = Next(version);
        var row = new RowMessage { Place = FreePlace(), Change = next.Change };
        RowCodec.Write(entry, row);
        next.Rows.Add(row);
        Attendance.Follow(next, row, SiloStatus.None);
        return new MembershipTable(next);
    }

    /// <summary>Replaces a row.</summary>
    /// <returns>The new table; <see langword="null"/> if there is no such row, or the table has changed since it was read.</returns>
    public MembershipTable? Update(MembershipEntry entry, string tag, TableVersion version)
    {
        if (version.VersionEtag != TagOf(_message.Change) || RowOf(_message, entry.SiloAddress) is not { } before || TagOf(before.Change) != tag)
            return null;
        var next = Next(version);
        var row = RowOf(next, entry.SiloAddress)!;
        RowCodec.Write(entry, row);
        row.Change = next.Change;
        if (entry.Status == SiloStatus.Active && (SiloStatus)before.Status is SiloStatus.Created or SiloStatus.Joining)
            row.ActiveAt = row.AliveAt;
        Attendance.Follow(next, row, (SiloStatus)before.Status);
        return new MembershipTable(next);
    }

    /// <summary>Removes earlier silos at a starting silo's address whose generation is higher, for example because their clock was ahead.</summary>
    /// <returns>The new table; <see langword="null"/> if there is nothing to remove.</returns>
    public MembershipTable? RemovePredecessors(SiloAddress silo)
    {
        // The version is raised, so that silos which knew a removed row notice the removal.
        var next = Next(Version.Next());
        foreach (var row in _message.Rows.Where(row => RowCodec.AddressOf(row.Silo).IsSuccessorOf(silo)))
            next.Rows.Remove(row);
        return next.Rows.Count == _message.Rows.Count ? null : new MembershipTable(next);
    }

    /// <summary>Removes all rows except those of the given silos. It raises the version, so that other silos notice the removal.</summary>
    /// <returns>The new table; <see langword="null"/> if there is nothing to remove.</returns>
    public MembershipTable? RemoveAllBut(IReadOnlySet<SiloAddress> living)
    {
        var next = Next(Version.Next());
        foreach (var row in _message.Rows.Where(row => !living.Contains(RowCodec.AddressOf(row.Silo))))
            next.Rows.Remove(row);
        return next.Rows.Count == _message.Rows.Count ? null : new MembershipTable(next);
    }

    /// <summary>Removes the rows of dead silos that were last seen before a cutoff, and of starts that were abandoned well before it.</summary>
    /// <remarks>
    /// An active silo keeps its row, however old its heartbeat is. A silo gives up joining after five minutes, and the cutoff is days ago. So the row
    /// of a start in progress is removed only if a clock is wrong by days, and that start then fails.
    /// </remarks>
    /// <returns>The new table; <see langword="null"/> if there is nothing to remove.</returns>
    public MembershipTable? RemoveDefunct(DateTimeOffset before) => Without(row => (SiloStatus)row.Status switch
    {
        SiloStatus.Dead => LastSeen(RowCodec.Read(row)) < before.UtcDateTime,
        SiloStatus.Created or SiloStatus.Joining => before.UtcDateTime - LastSeen(RowCodec.Read(row)) > LongestStart,
        _ => false,
    });

    private MembershipTable? Without(Func<RowMessage, bool> isRemoved)
    {
        var next = _message.Clone();
        foreach (var row in _message.Rows.Where(isRemoved))
            next.Rows.Remove(row);
        return next.Rows.Count == _message.Rows.Count ? null : new MembershipTable(next);
    }

    private TableMessage Next(TableVersion version)
    {
        var next = _message.Clone();
        next.MinimumReader = Reader;
        next.Version = version.Version;
        next.Expected = Attendance.ExpectedIn(_message);
        next.ExpectedAt = ++next.Change;
        return next;
    }

    private int FreePlace()
    {
        var taken = _message.Rows.Where(row => row.Status != (int)SiloStatus.Dead).Select(row => row.Place).ToHashSet();
        return Enumerable.Range(0, taken.Count + 1).First(place => !taken.Contains(place));
    }

    private static DateTime LastSeen(MembershipEntry entry) =>
        (entry.SuspectTimes ?? []).Select(suspicion => suspicion.Item2).Append(entry.StartTime).Append(entry.IAmAliveTime).Max();

    private static RowMessage? RowOf(TableMessage table, SiloAddress silo)
    {
        var name = silo.ToParsableString();
        return table.Rows.FirstOrDefault(row => row.Silo == name);
    }

    private static string TagOf(long change) => change.ToString(CultureInfo.InvariantCulture);
}
