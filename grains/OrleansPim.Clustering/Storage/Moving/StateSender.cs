using System.Text;
using System.Text.Json;
using Newtonsoft.Json.Linq;
using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Moves a grain state to the target provider (its home) without waiting for its grain to write it.</summary>
/// <param name="former">The former provider.</param>
/// <param name="quorum">The quorum provider.</param>
/// <param name="storage">The storage that combines both.</param>
/// <param name="mayDropMembers">Whether a move may drop stored members that the state's class no longer has.</param>
/// <param name="isLast">Whether this is the last pass before the former provider is removed. It also moves cleared states.</param>
internal sealed class StateSender(IGrainStorage former, QuorumGrainStorage quorum, MovingGrainStorage storage, bool mayDropMembers, bool isLast)
{
    private const int MaximumTries = 3;

    /// <summary>Moves a state to its home, unchanged. A grain that read it before the move can still write it.</summary>
    /// <returns>Whether it had to be moved.</returns>
    /// <exception cref="InconsistentStateException">Every attempt conflicted with a write; the state was not moved.</exception>
    /// <exception cref="InvalidOperationException">The state does not survive a round trip intact, and was not moved.</exception>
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

    /// <summary>Reads a state from the former provider; a default state if there is none.</summary>
    /// <exception cref="OrleansException">It cannot be read.</exception>
    public async Task<T?> ReadFormerAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken) =>
        (await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken)).State;

    private async Task<bool?> TryBringAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken)
    {
        // In the last pass nearly all states are in their registers, and need not be deserialized again.
        var register = quorum.RegisterOf(stateName, grainId);
        if (isLast && (await register.ReadAsync(cancellationToken)).Frame.IsHere)
            return false;
        var state = new GrainState<T>();
        var tag = await storage.ReadAsync(stateName, grainId, state, cancellationToken);
        if (tag.IsHere)
            return false;
        if (!state.RecordExists)
            return isLast && tag.Version > 0 ? await TryBringClearedAsync(stateName, grainId, register, tag, state, cancellationToken) : false;

        // A state that does not survive a round trip through the serializer must stay in the former provider.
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

    // The register points to the former provider, where the state is cleared. A silo without that provider needs a tombstone to know that.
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
        // The former provider's ETag is read before the register, so that it is stale if the state moves back and changes in between.
        var away = await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken);
        var register = quorum.RegisterOf(stateName, grainId);
        var stored = await register.ReadAsync(cancellationToken);
        if (!stored.Frame.IsHere)
            return false;
        if (stored.Frame.Kind != StateKind.Cleared)
        {
            // An equal copy in the former provider is not rewritten, because that would invalidate the ETag that its grain uses.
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

        // The provider may use Newtonsoft.Json or System.Text.Json, and each reads only its own document type.
        var stored = await TryReadAsAsync<T, JToken>(stateName, grainId, tag, cancellationToken)
            ?? (await TryReadAsAsync<T, JsonElement?>(stateName, grainId, tag, cancellationToken) is { } element ? DroppedMembers.TryParse(Encoding.UTF8.GetBytes(element.GetRawText())) : null);
        return stored is null ? null : DroppedMembers.Find(stored, written);
    }

    /// <summary>Reads a state from the former provider as a different type.</summary>
    /// <returns><see langword="null"/> if the stored format cannot be read as that type, or the state has changed.</returns>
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
                // The failure may be transient. It is attributed to the format only if the state is readable as its own type after every attempt.
                await storage.ReadFormerAsync<T>(stateName, grainId, cancellationToken);
            }
        }

        return default;
    }
}
