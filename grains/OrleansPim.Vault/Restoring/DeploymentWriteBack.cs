using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Bases;
using OrleansPim.Vault.Index;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;

namespace OrleansPim.Vault.Restoring;

/// <summary>Runs one phase of a full restore for a range of subscribers. Doing a range twice is harmless. Thread-safe.</summary>
/// <param name="settings">The new regions.</param>
/// <param name="vault">The vault.</param>
/// <param name="attempt">The restore.</param>
/// <param name="report">Hears what the restore finds.</param>
internal sealed class DeploymentWriteBack(LedgerSettings settings, VaultReader vault, RestoreAttempt attempt, RestoreListener report)
{
    /// <summary>A subscriber with more bytes to replay or copy takes megabytes of memory, so few are restored at a time.</summary>
    private const long LightLength = 256 * 1024;

    /// <summary>The bytes of backups that are parsed at a time. They take about four times as much memory.</summary>
    private const long ParsedLength = 5 * 1024 * 1024;

    private const int MaximumLanes = 64;
    private const int MaximumAttempts = 4;
    private static readonly TimeSpan RetryDelay = TimeSpan.FromSeconds(1);

    private readonly SubscriberWriteBack _current = new(settings, vault.Packs, attempt) { Report = report.Closes };
    private readonly HistoryWriteBack _history = new(settings, vault.Packs, attempt);
    private readonly Lock _telling = new();

    /// <summary>How much of the vault a phase reads.</summary>
    public static ReadDepth DepthOf(RestorePhase phase) => phase == RestorePhase.Current ? ReadDepth.Recent : ReadDepth.Whole;

    /// <summary>Restores a range.</summary>
    /// <param name="phase">What to restore.</param>
    /// <param name="range">The subscribers, read to the phase's depth.</param>
    /// <param name="expected">The ids in the range that have a key in the vault, and so must have data unless they have ended.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">The regions failed; run it again.</exception>
    /// <exception cref="Storage.VaultUnavailableException">The vault failed; run it again.</exception>
    public async Task<RestoredRange> RunAsync(RestorePhase phase, BackupRange range, IEnumerable<string> expected, CancellationToken cancellationToken)
    {
        var (outcomes, heavy) = (new ConcurrentDictionary<string, Outcome>(StringComparer.Ordinal), new ConcurrentQueue<SubscriberBackup>());
        var lanes = (int)Math.Clamp(ParsedLength * range.Subscribers.Count / (1 + range.Subscribers.Sum(backup => backup.Length)), 2, MaximumLanes);

        // The first phase may have restored a subscriber from a base whose packs are all gone.
        var absent = phase == RestorePhase.Current ? [] : expected.Except(range.Subscribers.Select(backup => backup.Subscriber.Value), StringComparer.Ordinal)
            .Select(id => new SubscriberBackup(new LedgerId(id), IdRange.PositionOf(id), [], vault.View.Listing));
        await Parallel.ForEachAsync(range.Subscribers.Concat(absent), Among(lanes, cancellationToken), async (backup, stop) =>
        {
            if (backup.Length <= ParsedLength / 4 && await RetryAsync(phase, backup, isLight: true, stop) is { } outcome)
                outcomes[backup.Subscriber.Value] = outcome;
            else
                heavy.Enqueue(backup);
        });

        // Two ranges overlap, and the replay of a year's history takes some 20 MB.
        await Parallel.ForEachAsync(heavy, Among(phase == RestorePhase.Current ? 1 : 4, cancellationToken), async (backup, stop) =>
            outcomes[backup.Subscriber.Value] = (await RetryAsync(phase, backup, isLight: false, stop))!.Value);

        foreach (var id in phase == RestorePhase.Current ? expected.Where(id => !outcomes.ContainsKey(id)) : [])
            outcomes[id] = TellAbsent(id, isEnded: false);
        return new RestoredRange(range.Range, outcomes.Values.Count(outcome => outcome.IsRestored), outcomes.Values.Count(outcome => outcome.Lacks));
    }

    private static ParallelOptions Among(int lanes, CancellationToken cancellationToken) =>
        new() { MaxDegreeOfParallelism = lanes, CancellationToken = cancellationToken, TaskScheduler = TaskScheduler.Current };

    private static long LengthOf(VaultHistory history) => history.Pieces.Concat(history.Detached).Sum(stored => (long)stored.Piece.Length);

    // Silos, and other lanes that restore the same subscriber, may take the leadership of a register in between.
    private async Task<Outcome?> RetryAsync(RestorePhase phase, SubscriberBackup backup, bool isLight, CancellationToken cancellationToken)
    {
        for (var number = 1; ; number++)
        {
            try
            {
                return phase == RestorePhase.Current
                    ? await TryRestoreAsync(backup, isLight, cancellationToken)
                    : await TryCompleteAsync(backup.TryLoad()!, isLight, cancellationToken);
            }
            catch (ReplicationException) when (number < MaximumAttempts)
            {
                await Task.Delay(RetryDelay * number, settings.Time, cancellationToken);
            }
            catch (CorruptReplicasException exception) when (!exception.IsTooNew)
            {
                // It would stop the shard again at every resume. Silos find the same damage, and keep the subscriber on hold.
                Tell($"{backup.Subscriber.Value} is missing data, because its ledger in the new regions is damaged: {exception.Message.TrimEnd('.')}. "
                    + "Restore it with pim vault restore and its id.");
                return new Outcome(IsRestored: false, Lacks: true);
            }
        }
    }

    // Returns null if the subscriber is too heavy for a light lane.
    private async Task<Outcome?> TryRestoreAsync(SubscriberBackup backup, bool isLight, CancellationToken cancellationToken)
    {
        var history = backup.TryLoad();
        if (isLight && (history is null || LengthOf(history) > LightLength))
            return null;
        if (history is { Base: not null } && await BaseImage.TryOpenAsync(history, vault.Keys, mayBePartial: true, cancellationToken) is { } image
            && await _current.TryRunAsync(history, image, cancellationToken))
        {
            return Tell(history, []);
        }

        // Only an account that has ended needs nothing from before its base.
        if (history is null || (backup.Base is not null && !history.IsEnded))
        {
            if (isLight)
                return null;
            history = await vault.ReadWholeAsync(backup.Subscriber, cancellationToken);
        }

        if (history.HasData)
            return Tell(history, await _current.RunAsync(history, cancellationToken) is { } lack ? [await ExplainAsync(history, lack, cancellationToken)] : []);
        var hasKey = vault.Keys.IdsOf(backup.Subscriber.Value).Except(history.EndedKeys, StringComparer.Ordinal).Any();
        return hasKey ? TellAbsent(backup.Subscriber.Value, history.IsEnded) : default(Outcome);
    }

    private async Task<Outcome?> TryCompleteAsync(VaultHistory history, bool isLight, CancellationToken cancellationToken)
    {
        if (isLight && LengthOf(history) + history.Content.Values.Sum(stored => (long)stored.Piece.Length) > LightLength)
            return null;
        var lacks = await _history.RunAsync(history, cancellationToken);
        foreach (var lack in lacks)
            Tell($"{history.Subscriber.Value} is missing {lack}.");
        return new Outcome(IsRestored: history.HasData || lacks.Count > 0, lacks.Count > 0);
    }

    private async Task<string> ExplainAsync(VaultHistory history, string lack, CancellationToken cancellationToken)
    {
        foreach (var key in history.Pieces.Concat(history.Others).Select(stored => stored.Piece.Key).OfType<string>().Distinct(StringComparer.Ordinal))
        {
            if (await vault.Keys.FindAsync(history.Subscriber.Value, key, cancellationToken) is null)
                return $"{lack}: no intact key sheet has its key {key}";
        }

        return lack;
    }

    private Outcome Tell(VaultHistory history, IReadOnlyList<string> lacks)
    {
        if (history.Acceptance is not null)
            report.HasAcceptedFork?.Invoke(history.Subscriber.Value);
        foreach (var lack in lacks)
            Tell($"{history.Subscriber.Value} is missing {lack}.");
        return new Outcome(IsRestored: true, lacks.Count > 0);
    }

    private Outcome TellAbsent(string subscriber, bool isEnded)
    {
        Tell(isEnded
            ? $"{subscriber} is missing all data: a pack marks the account as deleted, but its key still exists. "
                + "If the account was not deleted, that pack is forged: move it away, and restore into new regions."
            : $"{subscriber} is missing all data: no remaining pack contains this subscriber. "
                + "Add the subscriber again, and import the data that is still on their devices.");
        return new Outcome(IsRestored: false, Lacks: true);
    }

    private void Tell(string lack)
    {
        lock (_telling)
            report.Lacks(lack);
    }

    private readonly record struct Outcome(bool IsRestored, bool Lacks);
}

/// <summary>Hears what a full restore finds. A subscriber that is restored twice is reported twice.</summary>
/// <param name="Lacks">Receives a sentence for each subscriber that is not restored whole. Called once at a time.</param>
internal sealed record RestoreListener(Action<string> Lacks)
{
    /// <summary>Receives the shares, links and accounts of one subscriber that the restore closes. Called concurrently.</summary>
    public Action<IReadOnlyList<AccessEffect>>? Closes { get; init; }

    /// <summary>Receives each subscriber whose history includes an accepted fork. Called concurrently.</summary>
    public Action<string>? HasAcceptedFork { get; init; }
}

/// <summary>A range for which a phase is done.</summary>
/// <param name="Range">The range.</param>
/// <param name="Subscribers">The number of its subscribers that were restored.</param>
/// <param name="Incomplete">The number of its subscribers that lack something.</param>
internal readonly record struct RestoredRange(IdRange Range, long Subscribers, long Incomplete);
