using Orleans.Storage;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Clustering.Storage.Moving;

/// <summary>The protocol that moves a grain state from the former provider into its register, while one or two activations write it.</summary>
/// <remarks>
/// The register decides where the state is: "here" in the register, or "away" in the former provider. A write to the former provider checks only that
/// provider's ETag, not the register. So a move has three steps: it marks the register as <see cref="StateKind.Coming"/>, rewrites the state in the
/// former provider to invalidate all older ETags, and only then writes the state to the register.
/// An ETag of the former provider is used only if the register was seen at rest (with no move in progress) after that ETag was read.
/// A reader that finds <see cref="StateKind.Coming"/> waits, and aborts the move if it does not finish.
/// </remarks>
internal static class StateMove
{
    /// <summary>How many concurrent moves of a state an operation follows before it fails.</summary>
    public const int MaximumMoves = 10;

    /// <summary>The number of polls, with doubling delays, after which a move in progress counts as abandoned: 1.3 s in total.</summary>
    private const int MaximumLooks = 6;

    private static readonly TimeSpan FirstWait = TimeSpan.FromMilliseconds(20);

    /// <summary>Changes a state in the former provider, and moves it into its register.</summary>
    /// <returns>The state's new location; <see langword="null"/> if nothing was written, because the register had changed.</returns>
    /// <exception cref="InconsistentStateException">Nothing was done, because the state had changed.</exception>
    public static async Task<StateTag?> BringAsync<T>(StateRegister register, StateTag tag, StateChange<T> change, CancellationToken cancellationToken)
    {
        var coming = await register.TryWriteAsync(tag.Version!.Value, new StateFrame(StateKind.Coming), cancellationToken);
        if (!coming.IsDone)
            return null;
        var former = await change.DoThereAsync(tag.Former);
        try
        {
            // If a reader has aborted this move meanwhile, the state stays in the former provider, which already has the change.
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
    /// <returns>The state's new ETag in the former provider.</returns>
    /// <exception cref="InconsistentStateException">Nothing was done, because the state had changed.</exception>
    public static async Task<string?> ChangeThereAsync<T>(StateRegister register, StateTag tag, StateChange<T> change)
    {
        var former = await change.DoThereAsync(tag.Former);
        await DemandAwayAsync(register, tag, former);
        return former;
    }

    /// <summary>Locates a state that has moved since it was read, or that was read on a silo with only one of the two providers.</summary>
    /// <returns><see langword="null"/> if the state has changed.</returns>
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

    /// <summary>Verifies that a state which was just created in the former provider is visible to readers.</summary>
    /// <remarks>
    /// Every other write has an ETag, which a move or a deletion invalidates. A creation has none. It also succeeds after other writers have created
    /// the state, cleared it and moved it into the register, and then no reader would ever see it.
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

    /// <summary>Reads a register once no move is in progress. An abandoned move is aborted, and the state stays in the former provider.</summary>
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

/// <summary>One write or clear of a state, in the forms that the two providers need.</summary>
/// <param name="State">The new state.</param>
/// <param name="RecordExists">Whether the state existed before.</param>
/// <param name="Frame">The value for the register.</param>
/// <param name="ChangeThere">Applies the change in the former provider, if the state has the given ETag there.</param>
internal sealed record StateChange<T>(T? State, bool RecordExists, StateFrame Frame, Func<IGrainState<T>, Task> ChangeThere)
{
    /// <summary>Applies the change in the former provider.</summary>
    /// <returns>The state's new ETag in that provider.</returns>
    /// <exception cref="InconsistentStateException">The ETag differs; nothing was written.</exception>
    public async Task<string?> DoThereAsync(string? tag)
    {
        // The provider gets a copy, so that the grain's own ETag stays unchanged until the whole operation has succeeded.
        var there = new GrainState<T>(State!, tag) { RecordExists = RecordExists };
        await ChangeThere(there);
        return there.ETag;
    }
}
