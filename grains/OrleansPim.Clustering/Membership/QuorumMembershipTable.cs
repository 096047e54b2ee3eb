using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Membership;

/// <summary>Stores the membership table of Orleans in a quorum register, so that a cluster needs no storage other than its regions.</summary>
/// <remarks>
/// Thread-safe. Until this silo is active, the operations that its start needs wait for a quorum. After that, every method throws the register's
/// exception when too few regions respond, and Orleans retries.
/// </remarks>
/// <param name="self">This silo.</param>
/// <param name="register">Holds the table.</param>
/// <param name="patience">Retries operations until this silo has joined.</param>
/// <param name="grace">Protects other silos while they warm up.</param>
/// <param name="time">The clock against which heartbeats are compared.</param>
/// <param name="logger">Logs problems that Orleans does not report.</param>
/// <param name="regions">Has the keys that the heartbeats report.</param>
internal sealed partial class QuorumMembershipTable(
    SiloAddress self, MembershipRegister register, JoinPatience patience, WarmUpGrace grace, TimeProvider time, ILogger<QuorumMembershipTable> logger,
    RegionSet? regions = null) : IMembershipTable
{
    /// <inheritdoc/>
    public Task InitializeMembershipTable(bool tryInitTableVersion) => InitializeMembershipTableAsync(tryInitTableVersion, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>
    /// The table needs no creation. But any earlier silo at this address is gone, because this silo listens there now. Orleans orders the two by start
    /// time: if the earlier silo's clock was ahead, Orleans would stop this silo as the older one until that time. So such rows are removed.
    /// </remarks>
    public Task InitializeMembershipTableAsync(bool tryInitTableVersion, CancellationToken cancellationToken) =>
        patience.RunAsync(token => register.TryChangeAsync(table => table.RemovePredecessors(self), token), cancellationToken);

    /// <inheritdoc/>
    public Task DeleteMembershipTableEntries(string clusterId) => DeleteMembershipTableEntriesAsync(clusterId, CancellationToken.None);

    /// <inheritdoc/>
    /// <remarks>A silo with a recent heartbeat keeps its row. Otherwise a running silo would be missing from every membership view.</remarks>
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
    /// A joining silo waits for a response from every active silo, and checks for itself only whether those with stale heartbeats are dead. So until it
    /// has joined, future timestamps are mirrored into the past. Otherwise, after all silos have crashed, one whose clock was an hour ahead would block
    /// every join for an hour.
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

    // Retries are safe while joining: the silo writes only its own row, and the ETag rejects a change that has already committed.
    // A silo that leaves, or votes against another, must not be delayed by retries.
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
