using System.Runtime.CompilerServices;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>One process's share of a full restore: both phases for one range of subscribers, with waiting phones first.</summary>
/// <param name="vault">The vault.</param>
/// <param name="writeBack">Restores the subscribers.</param>
/// <param name="board">The shared progress, from which an interrupted restore resumes.</param>
/// <param name="shard">The subscribers of this process.</param>
/// <param name="time">The clock.</param>
internal sealed class ShardRestore(VaultReader vault, DeploymentWriteBack writeBack, IRestoreBoard board, IdRange shard, TimeProvider time)
{
    /// <summary>Progress is recorded in ranges of at most about this many subscribers.</summary>
    private const int StepSize = 256;

    /// <summary>This many waiting subscribers are restored at a time, beside the others.</summary>
    private const int WaitingLanes = 8;

    /// <summary>This many subscribers are remembered as restored out of turn. Forgetting one only repeats its restore.</summary>
    private const int MaximumRemembered = 16 * 1024;

    private static readonly TimeSpan SaveInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan WaitingInterval = TimeSpan.FromSeconds(1);

    private volatile RestoreState _state = RestoreState.Empty;
    private List<(long Position, string Id)> _expected = [];
    private RestoredRange? _unsaved;
    private long _savedAt;

    /// <summary>The shared progress as this process last saw it, with its own since.</summary>
    public RestoreState State => _state;

    /// <summary>Restores what the shard still lacks.</summary>
    /// <param name="onServed">Called when all subscribers of the shard are served, before the second phase.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">The regions failed; run it again.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed; run it again.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> onServed, CancellationToken cancellationToken)
    {
        var keyed = await vault.Keys.ListAsync(cancellationToken);
        _expected = [.. keyed.Select(id => (Position: IdRange.PositionOf(id), Id: id)).Where(one => shard.Contains(one.Position)).OrderBy(one => one.Position)];
        _state = await board.ChangeAsync(state => state.Expected >= keyed.Count ? state : state with { Expected = keyed.Count }, cancellationToken);
        await RunAsync(RestorePhase.Current, cancellationToken);
        await onServed(cancellationToken);
        await RunAsync(RestorePhase.History, cancellationToken);
    }

    private static IEnumerable<BackupRange> Split(BackupRange whole)
    {
        var (from, first, all) = (whole.Range.From, 0, whole.Subscribers);
        for (var next = 1; next < all.Count; next++)
        {
            if (next - first < StepSize || all[next].Position == all[next - 1].Position)
                continue;
            yield return new BackupRange(new IdRange(from, all[next].Position), [.. all.Skip(first).Take(next - first)]);
            (from, first) = (all[next].Position, next);
        }

        yield return new BackupRange(whole.Range with { From = from }, [.. all.Skip(first)]);
    }

    private async Task RunAsync(RestorePhase phase, CancellationToken cancellationToken)
    {
        List<IdRange> gaps = [.. shard.Except(_state.Of(phase).Done)];
        if (gaps.Count == 0)
            return;
        var now = time.GetUtcNow();
        (_state, _savedAt) = (await board.ChangeAsync(state => state.Begin(phase, now), cancellationToken), time.GetTimestamp());

        using var stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using var done = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
        var waiting = ServeWaitingAsync(phase, done, stop.Token);
        var running = new Queue<Task<RestoredRange>>();
        try
        {
            foreach (var gap in gaps)
                await RunAsync(phase, gap, running, stop.Token);
            done.CancelHere();
            await waiting;
        }
        finally
        {
            stop.CancelHere();
            await Task.WhenAll([waiting, .. running]).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        }
    }

    // Two steps overlap, so that the lanes stay busy while one step ends and the next range is read.
    private async Task RunAsync(RestorePhase phase, IdRange gap, Queue<Task<RestoredRange>> running, CancellationToken cancellationToken)
    {
        await foreach (var step in ReadStepsAsync(phase, gap, cancellationToken))
        {
            running.Enqueue(writeBack.RunAsync(phase, step, ExpectedIn(step.Range), cancellationToken));
            if (running.Count > 1)
                await RecordAsync(phase, await running.Dequeue(), isLast: false, cancellationToken);
        }

        await RecordAsync(phase, await running.Dequeue(), isLast: true, cancellationToken);
    }

    private async IAsyncEnumerable<BackupRange> ReadStepsAsync(RestorePhase phase, IdRange gap, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var range in vault.ReadAsync(gap, DeploymentWriteBack.DepthOf(phase), cancellationToken))
        {
            foreach (var step in Split(range))
                yield return step;
        }
    }

    private IEnumerable<string> ExpectedIn(IdRange range)
    {
        // No id is empty, so the search always returns the place of an insertion.
        var first = ~_expected.BinarySearch((range.From, string.Empty), Comparer<(long Position, string Id)>.Create(
            static (one, probe) => one.Position < probe.Position ? -1 : 1));
        return _expected.Skip(first).TakeWhile(one => one.Position < range.To).Select(one => one.Id);
    }

    private async Task RecordAsync(RestorePhase phase, RestoredRange done, bool isLast, CancellationToken cancellationToken)
    {
        _state = _state.Add(phase, done);
        var all = _unsaved is { } before
            ? new RestoredRange(before.Range with { To = done.Range.To }, before.Subscribers + done.Subscribers, before.Incomplete + done.Incomplete)
            : done;
        _unsaved = all;
        if (!isLast && time.GetElapsedTime(_savedAt) < SaveInterval)
            return;
        _state = await board.ChangeAsync(state => state.Add(phase, all).Skip(vault.SkippedPacks), cancellationToken);
        (_unsaved, _savedAt) = (null, time.GetTimestamp());
    }

    // A subscriber that is restored here is done again in its turn, which finds the head and only reports.
    private async Task ServeWaitingAsync(RestorePhase phase, CancellationTokenSource done, CancellationToken cancellationToken)
    {
        var served = new HashSet<string>(StringComparer.Ordinal);
        while (!done.IsCancellationRequested)
        {
            List<string> next = [];
            try
            {
                next = [.. (await board.ReadWaitingAsync(cancellationToken)).Where(id => !served.Contains(id) && IsDue(phase, id)).Take(WaitingLanes)];
                if (served.Count > MaximumRemembered)
                    served.Clear();
                served.UnionWith(next);
                await Task.WhenAll(next.Select(id => ServeAsync(phase, id, cancellationToken)));
            }
            catch (Exception exception) when (exception is ReplicationException or VaultUnavailableException)
            {
                // Only the order suffers. A lasting failure also stops the main pass, which reports it.
            }

            if (next.Count < WaitingLanes)
            {
                await Task.Delay(WaitingInterval, time, done.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    private bool IsDue(RestorePhase phase, string id) =>
        LedgerId.IsValid(id) && IdRange.Of(id) is var range && shard.Contains(range.From) && !_state.Of(phase).Covers(range);

    private async Task ServeAsync(RestorePhase phase, string id, CancellationToken cancellationToken)
    {
        if (await vault.FindAsync(new LedgerId(id), DeploymentWriteBack.DepthOf(phase), cancellationToken) is { } backup)
            await writeBack.RunAsync(phase, new BackupRange(IdRange.Of(id), [backup]), expected: [], cancellationToken);
    }
}
