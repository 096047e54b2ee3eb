using Microsoft.Extensions.Logging;
using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>The grain storage during a live migration. Each state is in the regions ("here") or in the former provider ("away", "there").</summary>
/// <remarks><see cref="StateMove"/> explains why a move loses no write. Thread-safe.</remarks>
internal sealed partial class MovingGrainStorage : IGrainStorage
{
    private readonly IGrainStorage _former;
    private readonly QuorumGrainStorage _quorum;
    private readonly ILogger<MovingGrainStorage> _logger;

    /// <summary>Combines the two providers.</summary>
    /// <param name="former">The former provider.</param>
    /// <param name="quorum">The quorum provider.</param>
    /// <param name="home">The target of the migration.</param>
    /// <param name="logger">Logs why a state cannot move back to the former provider.</param>
    public MovingGrainStorage(IGrainStorage former, QuorumGrainStorage quorum, GrainStateHome home, ILogger<MovingGrainStorage> logger)
    {
        (_former, _quorum, Home, _logger) = (former, quorum, home, logger);
        Sender = NewSender(mayDropMembers: false);
    }

    /// <summary>The target of the migration: the regions, or the former provider in a rollback.</summary>
    public GrainStateHome Home { get; }

    /// <summary>Moves states without changing them.</summary>
    public StateSender Sender { get; }

    /// <summary>Creates a sender, which moves states without changing them.</summary>
    /// <inheritdoc cref="StateSender(IGrainStorage, QuorumGrainStorage, MovingGrainStorage, bool, bool)"/>
    public StateSender NewSender(bool mayDropMembers, bool isLast = false) => new(_former, _quorum, this, mayDropMembers, isLast);

    /// <summary>Records the migration, so that a silo that starts without the former provider does not treat unmigrated states as missing.</summary>
    public MoveRecord Moves => _quorum.Moves;

    /// <inheritdoc/>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">The state cannot be determined now; nothing was changed.</exception>
    /// <exception cref="OrleansException">The state cannot be read from its provider; nothing was changed.</exception>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken) =>
        ReadAsync(stateName, grainId, grainState, cancellationToken);

    /// <summary>Reads a state, and returns its location and version.</summary>
    /// <inheritdoc cref="ReadStateAsync{T}(string, GrainId, IGrainState{T}, CancellationToken)"/>
    internal async Task<StateTag> ReadAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        await Moves.BeginAsync(Home, cancellationToken);
        var register = _quorum.RegisterOf(stateName, grainId);
        for (var moves = 0; moves < StateMove.MaximumMoves; moves++)
        {
            var stored = await StateMove.RestAsync(register, cancellationToken);
            if (stored.Frame.IsHere)
            {
                _quorum.Show(stateName, grainId, stored, grainState);
                return StateTag.Here(stored.Version);
            }

            var away = await ReadFormerAsync<T>(stateName, grainId, cancellationToken);
            if (away.RecordExists && string.IsNullOrEmpty(away.ETag))
                throw new OrleansConfigurationException("The former provider returns no ETags, which are required to migrate a state that is in use.");
            if ((await register.ReadAsync(cancellationToken)).Version != stored.Version)
                continue;
            var tag = StateTag.Away(stored.Version, away.ETag);
            if (away.RecordExists)
                (grainState.State, grainState.ETag, grainState.RecordExists) = (away.State, tag.ToETag(), true);
            else
                _quorum.Reset(grainState, tag.ToETag());
            return tag;
        }

        throw new QuorumUnavailableException($"The state in register {register.Name} moved {StateMove.MaximumMoves} times while it was read.");
    }

    /// <inheritdoc/>
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="InconsistentStateException">Another writer has changed the state since it was read; nothing was written.</exception>
    /// <exception cref="ReplicationException">The outcome is unknown; read the state again.</exception>
    public async Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var change = new StateChange<T>(
            grainState.State,
            grainState.RecordExists,
            _quorum.NewFrame(stateName, grainId, grainState.State),
            state => _former.WriteStateAsync(stateName, grainId, state, cancellationToken));
        var tag = await ChangeAsync(stateName, grainId, grainState.ETag, change, cancellationToken);
        if (tag.IsHere && Home == GrainStateHome.Former)
            tag = await SendHomeAsync<T>(stateName, grainId, tag, cancellationToken);
        grainState.ETag = tag.ToETag();
        grainState.RecordExists = true;
    }

    /// <inheritdoc/>
    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="InconsistentStateException">Another writer has changed the state since it was read; nothing was cleared.</exception>
    /// <exception cref="ReplicationException">The outcome is unknown; read the state again.</exception>
    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        if (StateTag.Parse(grainState.ETag) is { IsHere: false, Former: null })
        {
            // The state did not exist when the grain read it. If that is still true, there is nothing to clear.
            var now = new GrainState<T>();
            if (await ReadAsync(stateName, grainId, now, cancellationToken) is not { IsHere: false, Former: null })
                throw QuorumGrainStorage.Inconsistent(_quorum.RegisterOf(stateName, grainId).Name, now.ETag, grainState.ETag);
            _quorum.Reset(grainState, now.ETag);
            return;
        }

        var change = new StateChange<T>(
            grainState.State,
            grainState.RecordExists,
            new StateFrame(StateKind.Cleared),
            state => ClearFormerAsync(stateName, grainId, state, cancellationToken));
        var tag = await ChangeAsync(stateName, grainId, grainState.ETag, change, cancellationToken);
        _quorum.Reset(grainState, tag.ToETag());
    }

    /// <summary>Reads a state from the former provider.</summary>
    /// <exception cref="OrleansException">It cannot be read.</exception>
    internal async Task<GrainState<T>> ReadFormerAsync<T>(string stateName, GrainId grainId, CancellationToken cancellationToken)
    {
        var away = new GrainState<T>();
        try
        {
            await _former.ReadStateAsync(stateName, grainId, away, cancellationToken);
            return away;
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            // Every exception is wrapped, because few providers and serializers name the affected state.
            throw QuorumGrainStorage.Unreadable(stateName, grainId, "former provider", exception);
        }
    }

    /// <summary>Clears a state in the former provider, if it has the given ETag.</summary>
    /// <exception cref="InconsistentStateException">The ETag differs; nothing was cleared.</exception>
    internal Task ClearFormerAsync<T>(string stateName, GrainId grainId, IGrainState<T> away, CancellationToken cancellationToken)
    {
        // If RecordExists is false, Orleans' ADO.NET provider clears the current state without checking its ETag.
        away.RecordExists |= away.ETag is not null;
        return _former.ClearStateAsync(stateName, grainId, away, cancellationToken);
    }

    /// <summary>Moves a state back right after its grain wrote it, because a background move would always lose the race against a busy grain.</summary>
    /// <returns>The state's location and version.</returns>
    private async Task<StateTag> SendHomeAsync<T>(string stateName, GrainId grainId, StateTag written, CancellationToken cancellationToken)
    {
        try
        {
            await Sender.SendHomeAsync<T>(stateName, grainId, cancellationToken);
            return await StateMove.FollowAsync(_quorum.RegisterOf(stateName, grainId), written, isRefused: false, cancellationToken) ?? written;
        }
        catch (Exception exception)
        {
            // The write has succeeded, so a failed move is only logged. The state stays in the regions, and the next write tries again.
            LogStays(stateName, grainId.Type, exception.Message);
            return written;
        }
    }

    private async Task<StateTag> ChangeAsync<T>(
        string stateName, GrainId grainId, string? etag, StateChange<T> change, CancellationToken cancellationToken)
    {
        await Moves.BeginAsync(Home, cancellationToken);
        var register = _quorum.RegisterOf(stateName, grainId);
        var read = await TellAsync<T>(stateName, grainId, register, etag, cancellationToken);

        // A state that moved unchanged since it was read is changed where it is now.
        for (var moves = 0; moves < StateMove.MaximumMoves && read is { } tag; moves++)
        {
            var isRefused = false;
            try
            {
                if (tag.IsHere)
                    QuorumGrainStorage.DemandRoom(stateName, grainId, change.Frame);
                if (tag.IsHere || (Home == GrainStateHome.Quorum && QuorumGrainStorage.HasRoom(change.Frame)))
                    _quorum.DemandReadable<T>(stateName, grainId, change.Frame);
                if (await TryChangeAsync(register, tag, change, cancellationToken) is { } done)
                    return done;
            }
            catch (InconsistentStateException)
            {
                isRefused = true;
            }

            read = await StateMove.FollowAsync(register, tag, isRefused, cancellationToken);
        }

        throw QuorumGrainStorage.Inconsistent(register.Name, stored: null, etag);
    }

    /// <summary>Resolves a grain's ETag to the state's current location and version.</summary>
    /// <returns><see langword="null"/> if the state is known to have changed since that ETag.</returns>
    private async Task<StateTag?> TellAsync<T>(string stateName, GrainId grainId, StateRegister register, string? etag, CancellationToken cancellationToken)
    {
        var tag = StateTag.Parse(etag);
        if (tag.Former is not { } text)
            return tag;

        // If this silo leads the register at that number, the ETag is a register version, and no read is needed.
        if (StateTag.NumberIn(text) is >= StateRegister.FirstOfMoved and var version && register.LeadsAt(version))
            return StateTag.Here(version);

        // The former provider's own ETags may also have the form "7:TAG".
        if (StateTag.CutVersion(text) is { } cut && (await ReadFormerAsync<T>(stateName, grainId, cancellationToken)).ETag != text)
            tag = StateTag.Away(0, cut);
        return await StateMove.FollowAsync(register, tag, isRefused: false, cancellationToken);
    }

    private async Task<StateTag?> TryChangeAsync<T>(StateRegister register, StateTag tag, StateChange<T> change, CancellationToken cancellationToken)
    {
        if (tag.IsHere)
        {
            var here = await register.TryWriteAsync(tag.Version!.Value, change.Frame, cancellationToken);
            return here.IsDone ? StateTag.Here(here.Version) : null;
        }

        // A state that is too large for a register stays in the former provider, which may allow larger ones.
        if (Home == GrainStateHome.Quorum && QuorumGrainStorage.HasRoom(change.Frame))
            return await StateMove.BringAsync(register, tag, change, cancellationToken);

        // A new state in the former provider is marked in its register, so that a silo without that provider does not treat it as missing.
        var version = tag.Version!.Value;
        if (version == 0 && tag.Former is null)
        {
            var marked = await register.TryWriteAsync(0, new StateFrame(StateKind.Away), cancellationToken);
            if (!marked.IsDone)
                return null;
            version = marked.Version;
        }

        return StateTag.Away(version, await StateMove.ChangeThereAsync(register, tag, change));
    }

    [LoggerMessage(7004, LogLevel.Warning,
        "State {State} of a grain of type {GrainType} was written, but cannot be moved back to the former provider yet: {Reason}")]
    private partial void LogStays(string state, GrainType grainType, string reason);
}
