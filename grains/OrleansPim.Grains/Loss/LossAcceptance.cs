using System.Globalization;
using OrleansPim.Grains.Access;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Ledger.Salvage;
using OrleansPim.Replication.Recovery;

namespace OrleansPim.Grains.Loss;

/// <summary>Ends the hold of a subscriber of whom something is lost for good, when an operator says so.</summary>
/// <remarks>Not thread-safe: all calls on the grain's scheduler.</remarks>
internal sealed class LossAcceptance(SubscriberLedger subscriber, SubscriberChanges changes)
{
    private LedgerId LedgerId => new(subscriber.Id.Value);

    /// <summary>Goes on from what is left.</summary>
    /// <param name="salvages">Whether also where the ledger itself is damaged or lost.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>The hold that has ended.</returns>
    /// <exception cref="InvalidException">The subscriber is not held, or nothing is left to go on from.</exception>
    /// <exception cref="ConflictException">Somebody wrote meanwhile; nothing was done.</exception>
    /// <exception cref="ReplicationException">Its kind says whether anything was done.</exception>
    public Task<SubscriberHold> RunAsync(bool salvages, CancellationToken cancellationToken) => RunAsync(salvages, history: null, cancellationToken);

    /// <summary>The same from the history that a person has chosen, where the regions hold several; <see langword="null"/> if nobody had to.</summary>
    /// <inheritdoc cref="RunAsync(bool, CancellationToken)"/>
    public async Task<SubscriberHold> RunAsync(bool salvages, string? history, CancellationToken cancellationToken)
    {
        // What the regions cannot tell may be whether there is such a subscriber.
        if (salvages)
            await subscriber.Existence.DecideAsync(cancellationToken);
        var hold = await FindAsync(cancellationToken);
        if (IsSalvaged(hold) && !salvages)
            throw new InvalidException(
                InvalidReason.NotHeld,
                "Data is missing from the regions themselves and may still be recoverable. To give it up, run pim subscriber accept-loss.");
        if (history is null)
            await EnsureClearAsync(hold, cancellationToken);

        // A recovery has done so for everybody.
        if (hold.Reason != HeldReason.Recovering)
            await VersionAfterLoss.ChooseAsync(subscriber.Settings, cancellationToken);
        return IsSalvaged(hold) ? await SalvageAsync(hold, history, cancellationToken) : await ContinueAsync(hold, cancellationToken);
    }

    /// <summary>The hold that <see cref="RunAsync(bool, CancellationToken)"/> would end, with what would be given up.</summary>
    /// <exception cref="InvalidException">The subscriber is not held, or nothing is left to go on from.</exception>
    public async Task<SubscriberHold> PreviewAsync(CancellationToken cancellationToken)
    {
        var hold = await FindAsync(cancellationToken);
        if (!IsSalvaged(hold))
            return hold.ToContract();
        await EnsureClearAsync(hold, cancellationToken);
        return Describe(hold, await UnderstandAsync(
            () => LedgerSalvage.FindAsync(subscriber.Settings, LedgerId, NewNewborn(), cancellationToken)) ?? throw NothingLeft());
    }

    private static InvalidException NothingLeft() => new(InvalidReason.NotHeld, "No data is left to recover from.");

    private async Task<Hold> FindAsync(CancellationToken cancellationToken)
    {
        if (!(await subscriber.ExamineAsync(cancellationToken)).Exists)
            throw new InvalidException(InvalidReason.UnknownSubscriber, "No such subscriber was ever provisioned.");
        if (subscriber.Hold is not { } hold)
            throw new InvalidException(InvalidReason.NotHeld, "The subscriber is not on hold, so there is no loss to accept.");

        if (hold is { Reason: HeldReason.Recovering, Sequence: null })
            throw new InvalidException(
                InvalidReason.NotHeld,
                "The subscriber is being restored from the vault. Wait, or resume an interrupted restore with `pim vault restore --all`.");

        // A ledger without an entry has no epoch that could be left.
        return IsSalvaged(hold) || hold.Sequence > 0 ? hold : throw NothingLeft();
    }

    // What the regions lack themselves, and not only what somebody has seen and they have not.
    private static bool IsSalvaged(Hold hold) => hold.Reason is HeldReason.Corrupt or HeldReason.Lost;

    // Without a head nothing says which history is the true one. What a quorum holds alike can be believed, unless another leads further: that may be the work of
    // somebody who may write one region, or all that is left of what was acknowledged last.
    private async Task EnsureClearAsync(Hold hold, CancellationToken cancellationToken)
    {
        if (!IsSalvaged(hold))
            return;
        var left = await UnderstandAsync(() => LedgerSalvage.ListAsync<SubscriberState>(subscriber.Settings, LedgerId, cancellationToken));
        if (left is not ([] or [{ History.IsShared: true }, ..]))
            throw new InvalidException(InvalidReason.NotHeld, LeftChoices.Describe(subscriber.Id, left));
    }

    private async Task<SubscriberHold> ContinueAsync(Hold hold, CancellationToken cancellationToken)
    {
        var ledger = await Ledger<SubscriberState>.OpenAsync(subscriber.Settings, LedgerId, cancellationToken) ?? throw NothingLeft();
        await CommitAsync(ledger, hold.Sequence, hold.Epoch, lastCommon: null, cancellationToken);
        if (hold.IsProven)
            SubscriberLog.LossAccepted(subscriber.Settings.Logger, LedgerId, hold.Sequence ?? 0, hold.Witnessed);
        return hold.ToContract();
    }

    private async Task<SubscriberHold> SalvageAsync(Hold hold, string? history, CancellationToken cancellationToken)
    {
        var (ledger, left) = await UnderstandAsync(
            () => LedgerSalvage.OpenAsync(subscriber.Settings, LedgerId, NewNewborn(), history, cancellationToken)) ?? throw NothingLeft();
        var accepted = Describe(hold, left);
        await CommitAsync(ledger, left.State.Sequence, hold.Epoch, left.LastCommon, cancellationToken);
        SubscriberLog.LossAccepted(subscriber.Settings.Logger, LedgerId, left.LastCommon, left.State.Sequence);
        return accepted;
    }

    private async Task CommitAsync(Ledger<SubscriberState> ledger, long? left, Guid? witnessed, long? lastCommon, CancellationToken cancellationToken)
    {
        var ids = subscriber.Settings.Ids;
        try
        {
            await changes.RunAsync(
                ledger, new RequestId(ids.NextId()), DeviceId.Administration,
                (state, time) => LossDecider.Decide(state, left, witnessed, ids.NextId(), subscriber.Settings.Regions.Recovery, time, lastCommon),
                cancellationToken);
        }
        catch
        {
            await ledger.DisposeAsync();
            throw;
        }

        await subscriber.ResumeAsync(ledger);
    }

    // What a newer release wrote is not lost, and what contradicts itself proves nothing.
    private static async Task<T> UnderstandAsync<T>(Func<Task<T>> read)
    {
        try
        {
            return await read();
        }
        catch (CorruptReplicasException exception)
        {
            throw new InvalidException(InvalidReason.NotHeld, $"The remaining data cannot be used for recovery: {exception.Message}");
        }
    }

    private SubscriberHold Describe(Hold hold, SalvagedState<SubscriberState> left)
    {
        if (left.Missing == 0)
            throw new InvalidException(InvalidReason.NotHeld, "All data is readable again, so there is no loss to accept.");
        var lost = left switch
        {
            { IsHeadLost: true } => $"Lost in every region: the head, all entries after {left.LastCommon}, and the ability to restore earlier states.",
            { IsHeadUndecided: true, Lost: [] } => $"The regions cannot determine whether any entry followed {left.LastCommon}, the newest remaining one.",
            _ => $"Lost in every region: entries {string.Join(", ", left.Lost)}.",
        };
        var skipped = left.Skipped > 0 ? $" Later entries skipped because they depend on lost ones: {left.Skipped}." : string.Empty;
        var locked = left.State.Devices.IsEmpty ? $" All app passwords are lost: pim device add {subscriber.Id} LABEL" : string.Empty;
        return hold.ToContract() with { Sequence = left.LastCommon, Missing = left.Missing, Detail = lost + skipped + locked };
    }

    // For who lost even the first entry: the collections that everybody has, so that what came later finds its place.
    private SubscriberState NewNewborn()
    {
        var ids = subscriber.Settings.Ids;
        var content = new EntryContent();
        content.Mutations.AddRange(DeviceDecider.Found(ids.NextId(), subscriber.Settings.Regions.Recovery));
        var draft = new EntryDraft(subscriber.Settings.Time.GetUtcNow(), DeviceId.Administration.Value, ids.NextId(), Google.Protobuf.MessageExtensions.ToByteArray(content));
        return SubscriberState.Empty.Apply(Entry.Create(draft, 1, Entry.Origin(LedgerId), subscriber.Settings.WriterRelease));
    }
}

/// <summary>Tells a person which histories are left of a subscriber whose head is lost, and how to choose one.</summary>
internal static class LeftChoices
{
    /// <summary>Says it.</summary>
    /// <param name="id">Whose they are.</param>
    /// <param name="left">At least one, the one that leads furthest first.</param>
    public static string Describe(SubscriberId id, IReadOnlyList<(LeftHistory History, SubscriberState State)> left) =>
        "The head is lost in every region, and some regions hold a longer history than a quorum does. "
        + "That history may be the newest stored data, or it may be forged. "
        + $"{string.Join("; ", left.Select(choice => Describe(choice.History, choice.State)))}. "
        + $"If there is a vault, `pim vault restore {id}` restores the verified data. "
        + $"Otherwise choose one of these histories: pim subscriber accept-loss {id} --history NAME";

    private static string Describe(LeftHistory history, SubscriberState state)
    {
        var changed = state.Devices.Values.Select(device => Math.Max(device.LastChangedUnixMs, device.CreatedUnixMs)).DefaultIfEmpty().Max();
        var when = changed == 0 ? "time of last change unknown" : $"last changed about {DateTimeOffset.FromUnixTimeMilliseconds(changed):u}";
        var where = history.Regions.Count == 0 ? "not complete in any single region" : $"in {string.Join(", ", history.Regions)}";
        return string.Create(CultureInfo.InvariantCulture, $"{history.Name} has {history.End.Sequence:N0} entries and {state.ItemCount:N0} items, {when}, {where}");
    }
}
