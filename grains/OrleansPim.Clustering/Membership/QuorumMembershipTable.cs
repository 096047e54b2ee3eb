using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Membership;

/// <summary>Orleans' membership table on the quorum register: a cluster needs nothing but its regions.</summary>
/// <remarks>
/// Thread-safe. Once this silo is active, every method throws what the register throws when too few regions answer, and Orleans tries
/// again; until then what a start needs waits for the regions.
/// </remarks>
/// <param name="self">This silo.</param>
/// <param name="register">Holds the table.</param>
/// <param name="patience">Knows whether this silo has joined.</param>
/// <param name="grace">Protects other silos while they warm up.</param>
/// <param name="time">Tells which heartbeats are of the future.</param>
/// <param name="logger">Is told of what Orleans would not tell.</param>
/// <param name="regions">Has the keys that the heartbeats report.</param>
internal sealed partial class QuorumMembershipTable(
    SiloAddress self, MembershipRegister register, JoinPatience patience, WarmUpGrace grace, TimeProvider time, ILogger<QuorumMembershipTable> logger,
    RegionSet? regions = null) : IMembershipTable
{
    /// <inheritdoc/>
    public Task InitializeMembershipTable(bool tryInitTableVersion) => InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>
    /// Nothing has to be made. But whoever had this address before is gone, since this silo listens there now. Orleans tells the two apart by
    /// the time of their starts: if the clock was ahead then, it takes this one for the older, and ends it until that time has come.
    /// </remarks>
    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken) =>
        patience.RunAsync(token => register.TryChangeAsync(table => table.RemovePredecessors(self), token), cancellationToken);

    /// <inheritdoc/>
    public Task DeleteMembershipTableEntries(string clusterId) => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>Whoever was heard of lately is never removed: such a silo would be missing from every view.</remarks>
    public async Task DeleteMembershipTableEntriesAsync(string clusterId, CancellationToken cancellationToken)
    {
        var deleted = register.Of(clusterId);
        var alive = time.GetUtcNow().UtcDateTime - OlderSilos.LongestSilence;
        var living = (await deleted.ReadAllAsync(cancellationToken)).Members.Select(row => row.Item1)
            .Where(entry => entry.Status != SiloStatus.Dead && entry.IAmAliveTime > alive).Select(entry => entry.SiloAddress).ToHashSet();
        await deleted.TryChangeAsync(table => table.RemoveAllBut(living), cancellationToken);
    }

    /// <inheritdoc/>
    public Task CleanupDefunctSiloEntries(DateTimeOffset beforeDate) => CleanupDefunctSiloEntriesAsync(beforeDate, CancellationToken.None);

    /// <inheritdoc/>
    public Task CleanupDefunctSiloEntriesAsync(DateTimeOffset beforeDate, CancellationToken cancellationToken) =>
        register.TryChangeAsync(table => table.RemoveDefunct(beforeDate), cancellationToken);

    /// <inheritdoc/>
    public Task<MembershipTableData> ReadRow(SiloAddress key) => ReadRowAsync(key, CancellationToken.None);

    /// <inheritdoc/>
    public Task<MembershipTableData> ReadRowAsync(SiloAddress key, CancellationToken cancellationToken) =>
        patience.RunAsync(token => register.ReadRowAsync(key, token), cancellationToken);

    /// <inheritdoc/>
    public Task<MembershipTableData> ReadAll() => ReadAllAsync(CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>
    /// A silo that joins waits for an answer of everybody who is active, and finds out itself only whether those are dead whose heartbeat is old.
    /// So it is told that a clock which is ahead says as little as one that is behind: otherwise a silo that died with all others, and whose
    /// clock was an hour ahead, would keep everybody out for an hour.
    /// </remarks>
    public async Task<MembershipTableData> ReadAllAsync(CancellationToken cancellationToken)
    {
        var table = await patience.RunAsync(register.ReadAllAsync, cancellationToken);
        if (patience.HasJoined)
            return table;
        var now = time.GetUtcNow().UtcDateTime;
        foreach (var (entry, _) in table.Members.Where(row => row.Item1.Status == SiloStatus.Active))
            (entry.StartTime, entry.IAmAliveTime) = (AsFarBehind(entry.StartTime, now), AsFarBehind(entry.IAmAliveTime, now));
        return table;
    }

    /// <inheritdoc/>
    public Task<bool> InsertRow(MembershipEntry entry, TableVersion tableVersion) => InsertRowAsync(entry, tableVersion, CancellationToken.None);

    /// <inheritdoc/>
    public Task<bool> InsertRowAsync(MembershipEntry entry, TableVersion tableVersion, CancellationToken cancellationToken) =>
        JoinAsync(entry, table => table.Insert(entry, tableVersion), cancellationToken);

    /// <inheritdoc/>
    public Task<bool> UpdateRow(MembershipEntry entry, string etag, TableVersion tableVersion) =>
        UpdateRowAsync(entry, etag, tableVersion, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>Orleans treats a withheld vote like one that lost a race.</remarks>
    public Task<bool> UpdateRowAsync(MembershipEntry entry, string etag, TableVersion tableVersion, CancellationToken cancellationToken) =>
        JoinAsync(entry, table => IsVote(entry) && grace.Protects(entry, table) ? null : table.Update(entry, etag, tableVersion), cancellationToken);

    /// <inheritdoc/>
    public Task UpdateIAmAlive(MembershipEntry entry) => UpdateIAmAliveAsync(entry, CancellationToken.None);

    /// <inheritdoc/>
    public async Task UpdateIAmAliveAsync(MembershipEntry entry, CancellationToken cancellationToken)
    {
        if (!await register.BeatAsync(new Heartbeat(entry.SiloAddress, entry.IAmAliveTime) { FirstKey = regions?.Seals.Keys.FirstId }, cancellationToken))
            LogNoRow(entry.SiloAddress);
    }

    // A silo that joins writes nothing but its own row, and a change that may have been done already is refused by its tag. One that
    // leaves, or gives its vote against another, must not be held up.
    private async Task<bool> JoinAsync(MembershipEntry entry, Func<MembershipTable, MembershipTable?> change, CancellationToken cancellationToken)
    {
        if (entry.Status is not (SiloStatus.Created or SiloStatus.Joining or SiloStatus.Active))
            return await register.TryChangeAsync(change, cancellationToken);
        var isDone = await patience.RunAsync(token => register.TryChangeAsync(change, token), cancellationToken);
        if (isDone && entry.Status == SiloStatus.Active)
            patience.End();
        return isDone;
    }

    // A silo also names itself as the suspector when it leaves, and when it removes its predecessor at the same address.
    private bool IsVote(MembershipEntry entry) =>
        !entry.SiloAddress.Endpoint.Equals(self.Endpoint) && (entry.SuspectTimes ?? []).Any(vote => vote.Item1.Equals(self));

    private static DateTime AsFarBehind(DateTime told, DateTime now) =>
        told <= now ? told : new DateTime(Math.Max(DateTime.MinValue.Ticks, 2 * now.Ticks - told.Ticks), DateTimeKind.Utc);

    [LoggerMessage(7010, LogLevel.Warning, "Silo {Silo} sent a heartbeat, but the cluster has declared it dead or removed it.")]
    private partial void LogNoRow(SiloAddress silo);
}
