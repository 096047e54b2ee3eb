using OrleansPim.Replication.Errors;

namespace OrleansPim.Replication.Register;

/// <summary>Changes a register as its leader, in an <see cref="UpdateLoop"/>. One call at a time.</summary>
internal sealed class RegisterUpdate(QuorumRegister register, IIdSource ids, UpdateLoop loop)
{
    /// <summary>Selects the failures after which an undecided register continues from its remaining records (rule V2e). By default, none does.</summary>
    public Predicate<ReplicationException> AcceptsLoss { get; init; } = static _ => false;

    /// <summary>How often this instance has tried to become the leader.</summary>
    public int Acquisitions { get; private set; }

    /// <summary>Reads the value linearizably. If that fails and the loss is accepted, continues from the newest remaining record.</summary>
    /// <exception cref="ReplicationException">The value cannot be determined now.</exception>
    public async Task<CurrentValue> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            return new(await register.ReadAsync(cancellationToken), IsAfterLoss: false);
        }
        catch (ReplicationException failure) when (AcceptsLoss(failure))
        {
            return await AcquireAsync(cancellationToken);
        }
    }

    /// <summary>Applies a change to the current value, and returns its result once a quorum has its payload. A null payload writes nothing.</summary>
    /// <exception cref="ReplicationException">The change may or may not be stored.</exception>
    public Task<T> ChangeAsync<T>(Func<CurrentValue, (byte[]? Payload, T Result)> change, CancellationToken cancellationToken) => loop.RunAsync(
        async _ =>
        {
            var (payload, result) = change(await LeadAsync(cancellationToken));
            if (payload is not null)
                await register.WriteAsync(payload, ids.NextId(), cancellationToken);
            return result;
        },
        cancellationToken);

    // A leader may have been idle for days. It continues only after a read of all regions has shown no higher promise (rules V2d and B5).
    private async Task<CurrentValue> LeadAsync(CancellationToken cancellationToken) =>
        register.IsLeader && await ReadAsync(cancellationToken) is var current && register.IsLeader ? current : await AcquireAsync(cancellationToken);

    private async Task<CurrentValue> AcquireAsync(CancellationToken cancellationToken)
    {
        Acquisitions++;
        try
        {
            return new(await register.AcquireAsync(cancellationToken), IsAfterLoss: false);
        }
        catch (ReplicationException failure) when (AcceptsLoss(failure))
        {
            return new(await register.AcquireAfterLossAsync(cancellationToken), IsAfterLoss: true);
        }
    }
}

/// <summary>The value from which a change starts.</summary>
/// <param name="Value">The value; <see langword="null"/> if there is none.</param>
/// <param name="IsAfterLoss">Whether a loss was accepted, so that the value may lack acknowledged changes.</param>
internal readonly record struct CurrentValue(RegisterValue? Value, bool IsAfterLoss);
