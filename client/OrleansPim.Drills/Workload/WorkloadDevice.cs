using System.Security.Cryptography;
using OrleansPim.Drills.Checks;

namespace OrleansPim.Drills.Workload;

/// <summary>A simulated device that reads and writes its subscriber's contacts sequentially, and records every operation.</summary>
/// <param name="door">The protocol that it uses.</param>
/// <param name="subscriber">The subscriber's id.</param>
/// <param name="device">The device's name.</param>
/// <param name="items">The contacts.</param>
/// <param name="options">The rate and mix of operations.</param>
/// <param name="history">Records the operations.</param>
/// <param name="time">The clock.</param>
internal sealed class WorkloadDevice(
    IDoor door, string subscriber, string device, IReadOnlyList<string> items, WorkloadOptions options, WorkloadHistory history, TimeProvider time)
{
    /// <summary>The number of recent acknowledged writes that are kept for the idempotency check.</summary>
    private const int MaximumReplays = 20;

    private const int MaximumReplayAttempts = 10;

    // The staleness limit of ReadConsistency.Bounded.
    private static readonly TimeSpan MaximumStaleness = TimeSpan.FromSeconds(5);

    private readonly Dictionary<string, (Mark Mark, string? Tag)> _known = [];
    private readonly Queue<AcknowledgedWrite> _acknowledged = [];

    /// <summary>Runs operations until canceled. A request in flight is completed.</summary>
    public async Task RunAsync(CancellationToken stop)
    {
        await Task.Yield();
        while (!stop.IsCancellationRequested)
        {
            var item = items[RandomNumberGenerator.GetInt32(items.Count)];
            if (RandomNumberGenerator.GetInt32(100) < options.ReadPercentage || !_known.ContainsKey(item))
                await ReadAsync(item, Promise, CancellationToken.None).ConfigureAwait(false);
            else
                await WriteAsync(item, stop).ConfigureAwait(false);
            await PauseAsync(options.Pause, stop).ConfigureAwait(false);
        }
    }

    // Protocols with request ids are used by applications, which can request linearizable reads; phones do not.
    private ReadPromise Promise => !options.HasRival ? ReadPromise.Usual : door.RemembersRequests ? ReadPromise.Newest : ReadPromise.Bounded;

    /// <summary>Reads one contact.</summary>
    /// <param name="item">The contact's name.</param>
    /// <param name="promise">How old the answer may be.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <returns>Its mark; <see langword="null"/> if it could not be read.</returns>
    public async Task<Mark?> ReadAsync(string item, ReadPromise promise, CancellationToken cancellationToken)
    {
        // A read that may be 5 s stale is checked as if it had been invoked 5 s earlier.
        var invoked = promise == ReadPromise.Bounded ? history.TickBefore(MaximumStaleness) : history.Tick();
        var operation = history.Begin(subscriber, item, new Operation { Kind = OperationKind.Read, InvokedAt = invoked });
        var begin = history.Now;
        var answer = await door.ReadAsync(item, promise == ReadPromise.Newest, cancellationToken).ConfigureAwait(false);
        var mark = answer.Card is { } card ? Mark.Find(card) ?? Foreign(card) : default;
        var isTold = answer.IsDone || answer.Status == 404;
        Record(item, begin, answer, mark, isWrite: false, Guid.Empty, attempt: 1);
        operation.ReturnedAt = history.Tick();
        operation.Outcome = isTold ? OperationOutcome.Done : OperationOutcome.NotDone;
        (operation.Version, operation.WriteId) = (mark.Version, mark.WriteId);
        if (!isTold)
        {
            _known.Remove(item);
            return null;
        }

        _known[item] = (mark, answer.Tag);
        return mark;
    }

    /// <summary>Sends its newest acknowledged writes once more, each under its request id: none may have a second effect.</summary>
    /// <remarks>Only after <see cref="RunAsync"/> has ended. Doors without request ids have nothing to send.</remarks>
    /// <returns>The number of writes sent, and a message for each whose response differed from the original one.</returns>
    public async Task<(int Sent, IReadOnlyList<string> Faults)> ReplayAsync(CancellationToken cancellationToken)
    {
        var faults = new List<string>();
        foreach (var write in _acknowledged.Where(write => write.At > history.BeganAnewAt))
        {
            var answer = DoorAnswer.None;
            for (var attempt = 1; attempt <= MaximumReplayAttempts && answer.IsUnknown; attempt++)
            {
                if (attempt > 1)
                    await Task.Delay(options.RetryPause * (1 << attempt), time, cancellationToken).ConfigureAwait(false);
                answer = await door.WriteAsync(write.Item, write.Mark.ToCard(write.Item), write.Before, write.Mark.WriteId, cancellationToken).ConfigureAwait(false);
            }

            if (!answer.IsDone || answer.Tag != write.After)
                faults.Add(
                    $"{subscriber} {write.Item}: the retry of v{write.Mark.Version} with the same request id returned {answer.Status} {answer.Tag}; "
                    + $"the first attempt returned {write.After}");
        }

        return (_acknowledged.Count(write => write.At > history.BeganAnewAt), faults);
    }

    private async Task WriteAsync(string item, CancellationToken stop)
    {
        var (known, tag) = _known[item];
        var mark = new Mark(known.Version + 1, NewId(), known.WriteId);
        var operation = history.Begin(subscriber, item, new Operation
        {
            Kind = OperationKind.Write,
            InvokedAt = history.Tick(),
            Version = mark.Version,
            WriteId = mark.WriteId,
            Parent = mark.Parent,
        });
        for (var attempt = 1; ; attempt++)
        {
            var begin = history.Now;
            var answer = await door.WriteAsync(item, mark.ToCard(item), tag, mark.WriteId, CancellationToken.None).ConfigureAwait(false);
            Record(item, begin, answer, mark, isWrite: true, mark.WriteId, attempt);
            if (answer.IsDone)
            {
                End(operation, OperationOutcome.Done);
                _known[item] = (mark, answer.Tag);
                Remember(new AcknowledgedWrite(item, mark, tag, answer.Tag, begin));
                return;
            }

            if (!answer.IsUnknown)
            {
                await RefusedAsync(item, operation, isFirst: attempt == 1).ConfigureAwait(false);
                return;
            }

            if (attempt == options.MaximumAttempts || stop.IsCancellationRequested)
            {
                _known.Remove(item);
                return;
            }

            await PauseAsync(options.RetryPause * (1 << attempt), stop).ConfigureAwait(false);
        }
    }

    // A refused first attempt never takes effect. A retry may be refused because an earlier attempt succeeded, so a read checks for that.
    private async Task RefusedAsync(string item, Operation operation, bool isFirst)
    {
        _known.Remove(item);
        if (isFirst)
        {
            End(operation, OperationOutcome.NotDone);
            return;
        }

        if (await ReadAsync(item, Promise, CancellationToken.None).ConfigureAwait(false) is { } mark && mark.WriteId == operation.WriteId)
            End(operation, OperationOutcome.Done);
    }

    private void Remember(AcknowledgedWrite write)
    {
        if (!door.RemembersRequests)
            return;
        _acknowledged.Enqueue(write);
        if (_acknowledged.Count > MaximumReplays)
            _acknowledged.Dequeue();
    }

    private void End(Operation operation, OperationOutcome outcome)
    {
        operation.ReturnedAt = history.Tick();
        operation.Outcome = outcome;
    }

    private void Record(string item, double begin, DoorAnswer answer, Mark mark, bool isWrite, Guid requestId, int attempt) => history.Add(new RequestRecord(
        begin, history.Now - begin, subscriber, device, door.Name, door.Place, item, isWrite, requestId, attempt, answer.Status, answer.SaysWhenToRetry,
        mark.Version, mark.WriteId, mark.Parent));

    // A body without a valid mark gets a mark that matches no write, so that the checker reports it.
    private static Mark Foreign(string card) =>
        new(1, new Guid(SHA256.HashData(System.Text.Encoding.UTF8.GetBytes(card)).AsSpan(0, 16)), Guid.Empty);

    private static Guid NewId() => new(RandomNumberGenerator.GetBytes(16));

    private async Task PauseAsync(TimeSpan pause, CancellationToken stop)
    {
        // Cancellation only ends the pause early, and is not a failure.
        await Task.Delay(pause, time, stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private readonly record struct AcknowledgedWrite(string Item, Mark Mark, string? Before, string? After, double At);
}
