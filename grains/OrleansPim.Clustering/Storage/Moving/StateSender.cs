using System.Text;
using System.Text.Json;
using Newtonsoft.Json.Linq;
using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Moves states to where they belong that nobody writes.</summary>
/// <param name="former">The former storage.</param>
/// <param name="quorum">The quorum of regions.</param>
/// <param name="storage">Both of them.</param>
/// <param name="mayDropMembers">Whether it may move states of which their classes do not have all members any more.</param>
/// <param name="isLast">Whether nobody knows the former storage afterwards, so that not even the trace of a cleared state may stay there.</param>
internal sealed class StateSender(IGrainStorage former, QuorumGrainStorage quorum, MovingGrainStorage storage, bool mayDropMembers, bool isLast)
{
    private const int MaximumTries = 3;

    /// <summary>Moves a state to where states belong, unchanged; who has read it before can still write it.</summary>
    /// <returns>Whether it had to be moved.</returns>
    /// <exception cref="InconsistentStateException">Somebody writes it all the time; it stays where it is.</exception>
    /// <exception cref="InvalidOperationException">What was read back is not what was written; it stays where it is.</exception>
    /// <exception cref="ReplicationException">It cannot be moved now.</exception>
    public async Task<bool> SendHomeAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken)
    {
        await quorum.Moves.BeginAsync(storage.Home, cancellationToken);
        for (var moves = 0; moves < StateMove.MaximumMoves; moves++)
        {
            try
            {
                var moved = storage.Home == GrainStateHome.Quorum
                    ? await TryBringAsync<T>(stateName, grainId, cancellationToken)
                    : await TryReturnAsync<T>(stateName, grainId, cancellationToken);
                if (moved is { } result)
                    return result;
            }
            catch (InconsistentStateException)
            {
                // Its grain wrote it meanwhile.
            }
        }

        throw QuorumGrainStorage.Inconsistent(quorum.RegisterOf(stateName, grainId).Name, stored: null, current: null);
    }

    /// <summary>Reads a state where it was before; a new one if there is none.</summary>
    /// <exception cref="OrleansException">It cannot be read.</exception>
    public async Task<T?> ReadFormerAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken) =>
        (await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken)).State;

    private async Task<bool?> TryBringAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken)
    {
        // In the end nearly all are here, and need not be read again.
        var register = quorum.RegisterOf(stateName, grainId);
        if (isLast && (await register.ReadAsync(cancellationToken)).Frame.IsHere)
            return false;
        var state = new GrainState<T>();
        var tag = await storage.ReadAsync(stateName, grainId, state, cancellationToken);
        if (tag.IsHere)
            return false;
        if (!state.RecordExists)
            return isLast && tag.Version > 0 ? await TryBringClearedAsync(stateName, grainId, register, tag, state, cancellationToken) : false;

        // What cannot be read again must not leave the place where it can be.
        var body = quorum.Serialize(state.State);
        if (!body.Span.SequenceEqual(quorum.Serialize(quorum.Deserialize<T>(stateName, grainId, body)).Span))
            throw new InvalidOperationException($"State {stateName} of {grainId.Type} differs after a round trip through the serializer.");
        Demand(stateName, grainId, mayDropMembers ? null : await FindDroppedAsync<T>(stateName, grainId, tag.Former, body, cancellationToken));
        var frame = new StateFrame(StateKind.Came, body, tag.Former);
        QuorumGrainStorage.DemandRoom(stateName, grainId, frame);
        var change = new StateChange<T>(
            state.State, RecordExists: true, frame, away => former.WriteStateAsync(stateName, grainId, away, cancellationToken));
        return await StateMove.BringAsync(register, tag, change, cancellationToken) is { IsHere: true } ? true : null;
    }

    // Its register says that it is in the former storage. Whoever does not know of that one would never learn that there is nothing.
    private async Task<bool?> TryBringClearedAsync<T>(
        string stateName, GrainId grainId, StateRegister register, StateTag tag, GrainState<T> state, CancellationToken cancellationToken)
    {
        var frame = new StateFrame(StateKind.Cleared);
        if (tag.Former is null)
            return (await register.TryWriteAsync(tag.Version!.Value, frame, cancellationToken)).IsDone ? true : null;
        var change = new StateChange<T>(state.State, RecordExists: false, frame, away => storage.ClearFormerAsync(stateName, grainId, away, cancellationToken));
        return await StateMove.BringAsync(register, tag, change, cancellationToken) is { IsHere: true } ? true : null;
    }

    private async Task<bool?> TryReturnAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken)
    {
        // First its tag there, then the register: a state that went there and changed since has another tag.
        var away = await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken);
        var register = quorum.RegisterOf(stateName, grainId);
        var stored = await register.ReadAsync(cancellationToken);
        if (!stored.Frame.IsHere)
            return false;
        if (stored.Frame.Kind != StateKind.Cleared)
        {
            // Once it is there nobody writes it again: that would make the tag worthless under which its grain finds it.
            var state = quorum.Deserialize<T>(stateName, grainId, stored.Frame.Body);
            Demand(stateName, grainId, mayDropMembers ? null : DroppedMembers.Find(stored.Frame.Body, quorum.Serialize(state)));
            if (!IsThere(away, state) && !await TryStoreThereAsync(stateName, grainId, away, state, cancellationToken))
                return null;
        }
        else if (away.RecordExists)
        {
            await former.ClearStateAsync(stateName, grainId, away, cancellationToken);
        }

        return (await register.TryWriteAsync(stored.Version, new StateFrame(StateKind.Away, FormerTag: away.ETag), cancellationToken)).IsDone ? true : null;
    }

    private bool IsThere<T>(GrainState<T> away, T? state) =>
        away.RecordExists && (quorum.Serialize(away.State).Span.SequenceEqual(quorum.Serialize(state).Span) || StateValues.AreEqual(away.State, state));

    private async Task<bool> TryStoreThereAsync<T>(string stateName, GrainId grainId, GrainState<T> away, T? state, CancellationToken cancellationToken)
    {
        away.State = state!;
        await former.WriteStateAsync(stateName, grainId, away, cancellationToken);
        var written = await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken);
        if (written.ETag != away.ETag)
            return false;
        return IsThere(written, state)
            ? true
            : throw new InvalidOperationException($"State {stateName} of {grainId.Type} differs after a round trip through the former provider.");
    }

    private static void Demand(string stateName, GrainId grainId, string? dropped)
    {
        if (dropped is not null)
        {
            throw new InvalidOperationException(
                $"State {stateName} of {grainId.Type} would lose a member that its class no longer has: {dropped}. "
                + "Pass acceptUnclear to drop it, or migrate with a version that has it.");
        }
    }

    private async Task<string?> FindDroppedAsync<T>(string stateName, GrainId grainId, string? tag, ReadOnlyMemory<byte> body, CancellationToken cancellationToken)
    {
        if (DroppedMembers.TryParse(body) is not { } written)
            return null;

        // The two libraries for JSON do not know each other's types.
        var stored = await TryReadAsAsync<T, JToken>(stateName, grainId, tag, cancellationToken)
            ?? (await TryReadAsAsync<T, JsonElement?>(stateName, grainId, tag, cancellationToken) is { } element ? DroppedMembers.TryParse(Encoding.UTF8.GetBytes(element.GetRawText())) : null);
        return stored is null ? null : DroppedMembers.Find(stored, written);
    }

    /// <summary>Reads a state as another type than its own.</summary>
    /// <returns><see langword="null"/> if the former storage has a format that cannot be read so, or the state has changed.</returns>
    private async Task<TOther?> TryReadAsAsync<T, TOther>(string stateName, GrainId grainId, string? tag, CancellationToken cancellationToken)
    {
        for (var tries = 1; tries <= MaximumTries; tries++)
        {
            try
            {
                var stored = await storage.ReadFormerAsync<TOther>(stateName, grainId, cancellationToken);
                return stored.ETag == tag ? stored.State : default;
            }
            catch (OrleansException)
            {
                // Serializers refuse in many ways, and a storage may fail in passing: it is the format if the state itself can be read before and after each time.
                await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken);
            }
        }

        return default;
    }
}
