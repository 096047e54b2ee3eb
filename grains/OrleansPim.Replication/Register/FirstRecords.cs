using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Register;

/// <summary>Gives registers their first values in regions that nobody else uses yet: one write for each region, where a proposer needs promises before.</summary>
/// <param name="regions">Formed a moment ago, all of them voting.</param>
/// <param name="proposer">The same whenever the same work is begun again.</param>
/// <remarks>
/// Only before anybody is served: a must-not-exist write of a whole record is otherwise unsafe (rule B4). Every region has to take the record, and whoever begins
/// again writes the same bytes, so in the end all hold what a leader under the first ballot would have left.
/// </remarks>
internal sealed class FirstRecords(RegionSet regions, ProposerId proposer)
{
    private readonly Ballot _ballot = Ballot.Zero.Next(proposer);

    /// <summary>Writes one register.</summary>
    /// <param name="name">Which register.</param>
    /// <param name="writeId">The same whenever the same value is written again.</param>
    /// <param name="payload">Its first value.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="CorruptReplicasException">Something else lies there.</exception>
    /// <exception cref="RegionUnavailableException">A region did not take it.</exception>
    public Task WriteAsync(RegisterName name, Guid writeId, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken) =>
        Task.WhenAll(regions.Regions.Select(region => WriteAsync(region, name, writeId, payload, cancellationToken)));

    private async Task WriteAsync(Region region, RegisterName name, Guid writeId, ReadOnlyMemory<byte> payload, CancellationToken cancellationToken)
    {
        if (!region.Standing.HasVote)
            throw new RegionUnavailableException(RegionFailure.Unreachable, $"Region {region.Name} has no vote: {region.Standing.Reason}");
        var record = new RegisterRecord(
            name, regions.ConfigurationId, region.Standing.Incarnation, _ballot, new AcceptedAt(_ballot, 1), writeId, payload);
        var bytes = RegisterRecordCodec.ToBytes(record, region.Seals.Sealer);
        if (await region.Store.TryWriteAsync(name.Key, bytes, expected: null, cancellationToken) is not null)
            return;
        var existing = await region.Store.ReadAsync(name.Key, cancellationToken);
        if (existing is not { } blob || !blob.Content.Span.SequenceEqual(bytes))
            throw new CorruptReplicasException($"Region {region.Name} already has a record of {name} that differs from the initial record being written.");
    }
}
