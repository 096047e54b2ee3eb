using Google.Protobuf;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Register;

namespace OrleansPim.Replication.Repair.Progress;

/// <summary>Reads and changes a register that stores the progress of the scrub, or of a rebuild.</summary>
/// <remarks>An absent or unparsable value is returned as <see langword="null"/>. One call at a time.</remarks>
internal sealed class ProgressRegister<TState>(
    RegisterName name, MessageParser<TState> parser, Func<TState, byte[]> serialize, RegionSet regions, RepairContext context)
    where TState : class, IMessage<TState>
{
    private const int MaximumAttempts = 5;

    /// <summary>Whether the last change did not reach every region. The repair queues ignore the scrub's register, so its writer must repeat it.</summary>
    public bool IsLagging { get; private set; }

    /// <summary>Whether all regions respond and vote, so that a write should reach them all.</summary>
    public bool AreAllRegionsUsable { get; set; }

    /// <summary>Reads the value.</summary>
    /// <exception cref="ReplicationException">The value cannot be determined now.</exception>
    public async Task<TState?> ReadAsync(CancellationToken cancellationToken)
    {
        await using var register = NewRegister();
        return Parse(await register.ReadAsync(cancellationToken));
    }

    /// <summary>Replaces the value. <paramref name="change"/> may be called more than once, also on its own earlier result.</summary>
    /// <returns>The stored value.</returns>
    /// <exception cref="ReplicationException">The change may or may not be stored.</exception>
    public async Task<TState> ChangeAsync(Func<TState?, TState> change, CancellationToken cancellationToken)
    {
        await using var register = NewRegister();
        var update = new RegisterUpdate(register, context.Ids, new(MaximumAttempts)) { AcceptsLoss = failure => failure is CorruptReplicasException };
        var stored = await update.ChangeAsync(Apply, cancellationToken);
        IsLagging = !await register.FlushAsync(AreAllRegionsUsable ? context.Clock.ReplicaTimeout : context.Clock.Patience);
        return stored;

        // A value that remains after a loss may be old, and would hide a silo's crash. It is discarded, which makes all work due again.
        (byte[]?, TState) Apply(CurrentValue current)
        {
            var state = change(current.IsAfterLoss ? null : Parse(current.Value));
            IsLagging = true;
            return (serialize(state), state);
        }
    }

    /// <summary>Returns the regions that lack the newest value. They missed the last write of a process that stopped, or were rolled back since.</summary>
    public async Task<IReadOnlyList<Region>> FindBehindAsync(IReadOnlyList<Region> usable, CancellationToken cancellationToken)
    {
        var accepted = await Task.WhenAll(usable.Select(region => ReadAcceptedAsync(region, cancellationToken)));
        var newest = accepted.Max();
        var behind = usable.Where((_, index) => accepted[index] < newest).ToList();
        if (behind.Count == 0)
            return behind;

        // A write of another silo may have been on its way.
        await context.Clock.DelayAsync(context.Clock.Patience, cancellationToken);
        var again = await Task.WhenAll(behind.Select(region => ReadAcceptedAsync(region, cancellationToken)));
        return [.. behind.Where((_, index) => again[index] < newest)];
    }

    private async Task<AcceptedAt> ReadAcceptedAsync(Region region, CancellationToken cancellationToken) =>
        (await ReplicaReader.ReadAsync(region, name, regions.ConfigurationId, context.Clock, cancellationToken)).Record?.Accepted ?? AcceptedAt.Nothing;

    private TState? Parse(RegisterValue? value)
    {
        try
        {
            return value is null ? null : parser.ParseFrom(value.Payload.Span);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private QuorumRegister NewRegister() => new(name, regions, context.Ids, context.Time, context.Options, context.Logger);
}
