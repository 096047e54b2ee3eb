using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>Restores the subscribers whose phones are waiting before their turn in a pass.</summary>
/// <remarks>
/// One subscriber alone costs a read of every run, some thirty times its share of a range. So only a small share is restored out of turn: when all phones
/// wait, the vault's order serves them soonest. Thread-safe.
/// </remarks>
internal sealed class OutOfTurn(RestorePhase phase, VaultReader vault, DeploymentWriteBack writeBack, SharedProgress progress, TimeProvider time)
{
    private const int Lanes = 8;

    /// <summary>The number of subscribers that may be restored out of turn at the start of a pass.</summary>
    private const int InitialAllowance = 2;

    private static readonly TimeSpan PollInterval = TimeSpan.FromSeconds(1);

    /// <summary>One more is allowed in each such interval, even while the pass is busy with one large subscriber.</summary>
    private static readonly TimeSpan AllowanceInterval = TimeSpan.FromSeconds(30);

    // The subscribers that were begun out of turn, with the result once there is one. The allowance bounds their number.
    private readonly ConcurrentDictionary<string, RestoredRange?> _begun = new(StringComparer.Ordinal);
    private long _inTurn;
    private long _spent;

    /// <summary>The subscribers restored in turn that allow one more out of turn. Fewer for photos, whose copying outweighs the extra reads.</summary>
    private int Share => phase == RestorePhase.Current ? 64 : 8;

    /// <summary>Runs a step of the pass, without the subscribers that are done already.</summary>
    /// <inheritdoc cref="DeploymentWriteBack.RunAsync"/>
    public async Task<RestoredRange> RunInTurnAsync(BackupRange step, IEnumerable<string> expected, CancellationToken cancellationToken)
    {
        var early = new Dictionary<string, RestoredRange>(StringComparer.Ordinal);
        foreach (var id in step.Subscribers.Select(backup => backup.Subscriber.Value))
        {
            if (_begun.TryGetValue(id, out var result) && result is { } finished)
                early[id] = finished;
        }

        var rest = step with { Subscribers = [.. step.Subscribers.Where(backup => !early.ContainsKey(backup.Subscriber.Value))] };
        var done = await writeBack.RunAsync(phase, rest, expected.Where(id => !early.ContainsKey(id)), cancellationToken);
        Interlocked.Add(ref _inTurn, step.Subscribers.Count);
        return done with
        {
            Subscribers = done.Subscribers + early.Values.Sum(one => one.Subscribers),
            Incomplete = done.Incomplete + early.Values.Sum(one => one.Incomplete),
        };
    }

    /// <summary>Serves the waiting subscribers of a range.</summary>
    /// <param name="range">The range of the pass.</param>
    /// <param name="done">Ends the loop after the subscribers in progress.</param>
    /// <param name="cancellationToken">Stops those too.</param>
    public async Task RunAsync(IdRange range, CancellationTokenSource done, CancellationToken cancellationToken)
    {
        var start = time.GetTimestamp();
        while (!done.IsCancellationRequested)
        {
            var allowed = InitialAllowance + (Interlocked.Read(ref _inTurn) / Share) + (long)(time.GetElapsedTime(start) / AllowanceInterval) - _spent;
            if (allowed <= 0 || await TryServeAsync(range, (int)Math.Min(allowed, Lanes), cancellationToken) < Lanes)
            {
                await Task.Delay(PollInterval, time, done.Token)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
            }
        }
    }

    private async Task<int> TryServeAsync(IdRange range, int count, CancellationToken cancellationToken)
    {
        try
        {
            var next = (await progress.Board.ReadWaitingAsync(phase, cancellationToken))
                .Where(id => LedgerId.IsValid(id) && IdRange.Of(id) is var own && range.Contains(own.From) && !progress.State.Of(phase).Covers(own))
                .Where(id => _begun.TryAdd(id, null)).Take(count).ToList();
            _spent += next.Count;
            await Task.WhenAll(next.Select(id => ServeAsync(id, cancellationToken)));
            return next.Count;
        }
        catch (Exception exception) when (exception is ReplicationException or VaultUnavailableException)
        {
            // These subscribers are restored in their turn, where a lasting failure is reported.
            return 0;
        }
    }

    private async Task ServeAsync(string id, CancellationToken cancellationToken)
    {
        // A subscriber for whom the regions failed is tried again in its turn.
        if (await vault.FindAsync(new LedgerId(id), DeploymentWriteBack.DepthOf(phase), cancellationToken) is { } backup
            && await writeBack.RunAsync(phase, new BackupRange(IdRange.Of(id), [backup]), expected: [], cancellationToken) is { Pending: 0 } result)
        {
            _begun[id] = result;
        }
    }
}
