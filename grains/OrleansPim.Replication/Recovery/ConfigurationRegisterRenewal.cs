using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Repair.Standing;

namespace OrleansPim.Replication.Recovery;

/// <summary>Writes the newest surviving configuration unchanged to the stores of a recovery, so that its register works normally again.</summary>
/// <remarks>
/// It names only obsolete incarnations, so it gives no store a vote. Its version exceeds any that a process may remember, so it does not look like a rollback.
/// A record of the new incarnation is left alone: another process wrote it first, and may have changed it already.
/// </remarks>
internal sealed class ConfigurationRegisterRenewal(RepairContext context)
{
    /// <summary>Writes the configuration to the stores that do not have it yet.</summary>
    /// <exception cref="Errors.QuorumUnavailableException">Another process wrote there at the same time.</exception>
    /// <exception cref="Stores.RegionUnavailableException">A store does not answer.</exception>
    public async Task RunAsync(IReadOnlyList<Region> members, Survivors survivors, CancellationToken cancellationToken)
    {
        var name = ConfigurationRegister.Name;
        var found = new List<(Region Member, Stores.Blob? Blob, RegisterRecord? Record)>();
        foreach (var member in members)
        {
            var blob = await member.Store.ReadAsync(name.Key, cancellationToken);
            RegisterRecord? record = null;
            if (blob is { } there)
                RegisterRecordCodec.TryRead(there.Content, name, member.Seals, out record);
            found.Add((member, blob, record));
        }

        var known = found.Max(line => line.Record?.Promised ?? Ballot.Zero);
        var promised = Ballot.Max(Ballot.FloorOf(survivors.NextVersion), known).NextAfterLoss(new ProposerId(context.Ids.NextId()));
        var renewed = new RegisterRecord(
            name, survivors.Configuration.ConfigurationId, default, promised,
            new AcceptedAt(promised, survivors.NextVersion), context.Ids.NextId(), survivors.Configuration.ToBytes());
        foreach (var (member, blob, record) in found)
        {
            if (record?.Incarnation == member.Standing.Incarnation)
                continue;
            var bytes = RegisterRecordCodec.ToBytes(renewed with { Incarnation = member.Standing.Incarnation }, member.Seals.Sealer);
            if (await member.Store.TryWriteAsync(name.Key, bytes, blob?.Version, cancellationToken) is null)
                throw new Errors.QuorumUnavailableException($"Another process concurrently wrote the configuration in region {member.Name}.");
        }
    }
}
