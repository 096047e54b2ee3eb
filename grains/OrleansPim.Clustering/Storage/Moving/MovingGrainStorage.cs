using Microsoft.Extensions.Logging;
using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>Keeps each state in one of two storages, a quorum of regions or a former storage, and moves it between them while grains use it.</summary>
/// <remarks><see cref="StateMove"/> says why nothing is lost between them. Thread-safe.</remarks>
internal sealed partial class MovingGrainStorage : IGrainStorage
{
    private readonly IGrainStorage _former;
    private readonly QuorumGrainStorage _quorum;
    private readonly ILogger<MovingGrainStorage> _logger;

    /// <summary>Makes one of the two.</summary>
    /// <param name="former">Where states come from.</param>
    /// <param name="quorum">Where they go.</param>
    /// <param name="home">Where they belong.</param>
    /// <param name="logger">Is told what keeps a state from going back.</param>
    public MovingGrainStorage(IGrainStorage former, QuorumGrainStorage quorum, GrainStateHome home, ILogger<MovingGrainStorage> logger)
    {
        (_former, _quorum, Home, _logger) = (former, quorum, home, logger);
        Sender = NewSender(mayDropMembers: false);
    }

    /// <summary>Where states belong.</summary>
    public GrainStateHome Home { get; }

    /// <summary>Moves states that nobody writes.</summary>
    public StateSender Sender { get; }

    /// <summary>Makes what moves states that nobody writes.</summary>
    /// <inheritdoc cref="StateSender(IGrainStorage, QuorumGrainStorage, MovingGrainStorage, bool, bool)"/>
    public StateSender NewSender(bool mayDropMembers, bool isLast = false) => new(_former, _quorum, this, mayDropMembers, isLast);

    /// <summary>Keeps a later start without the former storage from taking states for missing.</summary>
    public MoveRecord Moves => _quorum.Moves;

    /// <inheritdoc/>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    /// <exception cref="ReplicationException">It cannot be told now what the state is; nothing was changed.</exception>
    /// <exception cref="OrleansException">The state cannot be read where it is; nothing was changed.</exception>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken) =>
        ReadAsync(stateName, grainId, grainState, cancellationToken);

    /// <summary>Reads a state, and tells where it is.</summary>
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
    /// <exception cref="InconsistentStateException">Somebody else wrote since the state was read; nothing was done.</exception>
    /// <exception cref="ReplicationException">May or may not be done; read the state again.</exception>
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
    /// <exception cref="InconsistentStateException">Somebody else wrote since the state was read; nothing was done.</exception>
    /// <exception cref="ReplicationException">May or may not be done; read the state again.</exception>
    public async Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        if (StateTag.Parse(grainState.ETag) is { IsHere: false, Former: null })
        {
            // Nothing was there when it was read. If that still holds, there is nothing to clear.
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

    /// <summary>Reads what the former storage has.</summary>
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
            // Whatever that storage or its serializer throws: few of them say which state it was.
            throw QuorumGrainStorage.Unreadable(stateName, grainId, "former provider", exception);
        }
    }

    /// <summary>Clears what the former storage has, if it has the given tag there.</summary>
    /// <exception cref="InconsistentStateException">It has another one; nothing was done.</exception>
    internal Task ClearFormerAsync<T>(string stateName, GrainId grainId, IGrainState<T> away, CancellationToken cancellationToken)
    {
        // For whoever knows of no record, Orleans' storage in relational databases clears what is there now, whatever its tag is.
        away.RecordExists |= away.ETag is not null;
        return _former.ClearStateAsync(stateName, grainId, away, cancellationToken);
    }

    /// <summary>Sends a state home that its grain has just written: a grain that writes all the time leaves nobody else the time to.</summary>
    /// <returns>Where it is.</returns>
    private async Task<StateTag> SendHomeAsync<T>(string stateName, GrainId grainId, StateTag written, CancellationToken cancellationToken)
    {
        try
        {
            await Sender.SendHomeAsync<T>(stateName, grainId, cancellationToken);
            return await StateMove.FollowAsync(_quorum.RegisterOf(stateName, grainId), written, isRefused: false, cancellationToken) ?? written;
        }
        catch (Exception exception)
        {
            // Whatever the former storage has against it: the state is written, stays here, and the next write tries again.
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

    /// <summary>Tells where a state is that was read under an ETag.</summary>
    /// <returns><see langword="null"/> if it has changed since.</returns>
    private async Task<StateTag?> TellAsync<T>(string stateName, GrainId grainId, StateRegister register, string? etag, CancellationToken cancellationToken)
    {
        var tag = StateTag.Parse(etag);
        if (tag.Former is not { } text)
            return tag;

        // Whoever has written it last need not ask: that number is a version.
        if (StateTag.NumberIn(text) is >= StateRegister.FirstOfMoved and var version && register.LeadsAt(version))
            return StateTag.Here(version);

        // The former storage may have tags of that form itself.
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

        // The former storage may allow longer states: they stay there.
        if (Home == GrainStateHome.Quorum && QuorumGrainStorage.HasRoom(change.Frame))
            return await StateMove.BringAsync(register, tag, change, cancellationToken);

        // What begins there is marked here, or a silo that does not know of the former storage would take it for missing.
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
