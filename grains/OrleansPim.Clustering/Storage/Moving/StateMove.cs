using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>How a state goes from a former storage into its register while its grain, or two activations of it, write it.</summary>
/// <remarks>
/// The register decides where the state is. In the former storage a state is written under the tag that it has there, without a look at the register. So whoever
/// brings a state here says so in the register (<see cref="StateKind.Coming"/>), then writes it in the former storage, which makes every older tag
/// worthless, and only then writes it here. A tag of the former storage is used only if the register was seen at rest after that tag was read;
/// whoever finds it at <see cref="StateKind.Coming"/> waits, and ends that move if it does not end by itself.
/// </remarks>
internal static class StateMove
{
    /// <summary>How often a state is followed from one storage to the other before the caller has to try again.</summary>
    public const int MaximumMoves = 10;

    /// <summary>How often a move that is under way is looked at, each time after twice the wait, before it counts as broken off: after 1.3 s.</summary>
    private const int MaximumLooks = 6;

    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(20);

    /// <summary>Changes a state that is in the former storage, and brings it here.</summary>
    /// <returns>Where it is; <see langword="null"/> if nothing was done, because the register had changed.</returns>
    /// <exception cref="InconsistentStateException">Nothing was done, because the state had changed.</exception>
    public static async Task<StateTag?> BringAsync<T>(StateRegister register, StateTag tag, StateChange<T> change, CancellationToken cancellationToken)
    {
        var coming = await register.TryWriteAsync(tag.Version!.Value, new StateFrame(StateKind.Coming), cancellationToken);
        if (!coming.IsDone)
            return null;
        var former = await change.DoThereAsync(tag.Former);
        try
        {
            // If somebody has ended this move meanwhile, the state stays in the former storage, where it is changed.
            var here = await register.TryWriteAsync(coming.Version, change.Frame, CancellationToken.None);
            if (here.IsDone)
                return StateTag.Here(here.Version);
            await DemandAwayAsync(register, tag, former);
            return StateTag.Away(coming.Version, former);
        }
        catch (QuorumUnavailableException exception)
        {
            throw new OutcomeUnknownException($"The state in register {register.Name} was changed in the former provider only. {exception.Message}", exception);
        }
    }

    /// <summary>Changes a state that is in the former storage, and leaves it there.</summary>
    /// <returns>The tag that it has there now.</returns>
    /// <exception cref="InconsistentStateException">Nothing was done, because the state had changed.</exception>
    public static async Task<string?> ChangeThereAsync<T>(StateRegister register, StateTag tag, StateChange<T> change)
    {
        var former = await change.DoThereAsync(tag.Former);
        await DemandAwayAsync(register, tag, former);
        return former;
    }

    /// <summary>Finds a state again that moved since it was read, or was read on a silo that knows of one storage only.</summary>
    /// <returns><see langword="null"/> if it changed.</returns>
    public static async Task<StateTag?> FollowAsync(StateRegister register, StateTag tag, bool isRefused, CancellationToken cancellationToken)
    {
        var stored = await RestAsync(register, cancellationToken);
        if (tag.Version is null && StateTag.VersionIn(stored, tag.Former) is { } version)
            tag = StateTag.Here(version);
        if (tag.IsHere && stored.Frame.IsHere)
            return stored.Version == tag.Version ? tag : null;
        if (tag.IsHere)
            return stored.Frame.Kind == StateKind.Away && stored.Version == tag.Version + 1 ? StateTag.Away(stored.Version, stored.Frame.FormerTag) : null;
        if (stored.Frame.IsHere)
            return stored.Frame.Kind == StateKind.Came && stored.Frame.FormerTag == tag.Former ? StateTag.Here(stored.Version) : null;
        return isRefused ? null : StateTag.Away(stored.Version, tag.Former);
    }

    /// <summary>Makes sure that a first write in the former storage can be seen.</summary>
    /// <remarks>
    /// Every other write there has a tag, which is worthless once somebody has moved or deleted the state. A first one has none: it also succeeds after
    /// others have created the state, cleared it and brought it here, and then nobody ever reads it.
    /// </remarks>
    private static async Task DemandAwayAsync(StateRegister register, StateTag tag, string? former)
    {
        if (tag.Former is not null || former is null)
            return;
        try
        {
            var stored = await RestAsync(register, CancellationToken.None);
            if (stored.Frame.IsHere && (stored.Frame.Kind != StateKind.Came || stored.Frame.FormerTag != former))
                throw new OutcomeUnknownException(
                    $"The state in register {register.Name} was created in the former provider while another writer changed or cleared it in the regions.");
        }
        catch (QuorumUnavailableException exception)
        {
            throw new OutcomeUnknownException(
                $"The state in register {register.Name} was created in the former provider, but whether it is still there cannot be determined now. "
                + $"{exception.Message}", exception);
        }
    }

    /// <summary>Reads a register once no move is under way; ends one that broke off, so that the state stays where it is.</summary>
    public static async Task<StoredState> RestAsync(StateRegister register, CancellationToken cancellationToken)
    {
        long coming = 0;
        for (int moves = 0, looks = 0; moves <= MaximumMoves; looks++)
        {
            var stored = await register.ReadAsync(cancellationToken);
            if (stored.Frame.Kind != StateKind.Coming)
                return stored;
            if (stored.Version != coming)
                (coming, looks, moves) = (stored.Version, 0, moves + 1);
            if (looks < MaximumLooks)
            {
                await Task.Delay(FirstWait * (1 << looks), register.Time, cancellationToken);
                continue;
            }

            var rest = new StateFrame(StateKind.Away);
            var written = await register.TryWriteAsync(stored.Version, rest, cancellationToken);
            if (written.IsDone)
                return new StoredState(written.Version, rest);
        }

        throw new QuorumUnavailableException($"The state in register {register.Name} is unavailable: its migration started {MaximumMoves} times.");
    }
}

/// <summary>One change of a state, as either storage would do it.</summary>
/// <param name="State">The state from now on.</param>
/// <param name="RecordExists">Whether there was one before.</param>
/// <param name="Frame">What its register would hold.</param>
/// <param name="ChangeThere">Does it in the former storage, if the state has the given tag there.</param>
internal sealed record StateChange<T>(T? State, bool RecordExists, StateFrame Frame, Func<IGrainState<T>, Task> ChangeThere)
{
    /// <summary>Does it in the former storage.</summary>
    /// <returns>The tag that the state has there now.</returns>
    /// <exception cref="InconsistentStateException">It had another tag; nothing was done.</exception>
    public async Task<string?> DoThereAsync(string? tag)
    {
        // The grain's own state keeps its tag until all is done.
        var there = new GrainState<T>(State!, tag) { RecordExists = RecordExists };
        await ChangeThere(there);
        return there.ETag;
    }
}
