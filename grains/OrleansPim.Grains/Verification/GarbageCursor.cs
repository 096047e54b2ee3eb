using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Register;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Grains.Verification;

/// <summary>The progress of <c>pim gc</c>. Only a hint: it selects the subscribers to examine, and the default value selects all of them.</summary>
internal sealed record GarbageCursor
{
    /// <summary>The most subscribers in each list.</summary>
    public const int MaximumListed = 1_000;

    /// <summary>The time from an account's deletion by which its data must have left the regions: the retention window, and five daily runs.</summary>
    public static readonly TimeSpan ErasureDeadline = SubscriberGarbage.DefaultRetention + TimeSpan.FromDays(5);

    /// <summary>By how much the clocks of silos may differ before a stored time counts as being in the future.</summary>
    private static readonly TimeSpan Tolerance = TimeSpan.FromHours(1);

    /// <summary>When the last complete run began; <see langword="null"/> if every subscriber is due.</summary>
    public DateTimeOffset? Since { get; init; }

    /// <summary>When the newest run began.</summary>
    public DateTimeOffset Started { get; init; }

    /// <summary>The last subscriber that the newest run has handled; <see langword="null"/> between runs.</summary>
    public string? After { get; init; }

    /// <summary>The history limit of the newest run.</summary>
    public long HistoryLimit { get; init; }

    /// <summary>Subscribers whose collection failed or has to be continued.</summary>
    public IReadOnlyList<string> Unfinished { get; init; } = [];

    /// <summary>Whether <see cref="Unfinished"/> had no space for a subscriber, so that the next run has to cover this run's time again.</summary>
    public bool HasOverflowed { get; init; }

    /// <summary>Subscribers whose history is near its limit. One that does not fit may exceed the limit by a margin until its next examination.</summary>
    public IReadOnlyList<string> NearLimit { get; init; } = [];

    /// <summary>When the last successful run began: one that was complete, and in which no subscriber failed again. Versions before 0.5.0 drop it.</summary>
    public DateTimeOffset? Succeeded { get; init; }

    /// <summary>Whether a subscriber that the previous run left unfinished has failed in the newest run.</summary>
    public bool HasFailedAgain { get; init; }

    /// <summary>The earliest deletion of an account whose data the last complete run left in the regions.</summary>
    public DateTimeOffset? OldestDeletion { get; init; }

    /// <summary>The same for the pages that the newest run has handled.</summary>
    public DateTimeOffset? OldestDeletionSoFar { get; init; }

    /// <summary>The subscriber at which a check stopped the collector, until a run has collected it. Versions before 0.6.0 drop it.</summary>
    public string? FailedCheck { get; init; }

    /// <summary>The version that has deleted live blobs, until a page was collected again. Versions before 0.6.0 drop it.</summary>
    public string? HaltedRelease { get; init; }

    /// <summary><see cref="Succeeded"/>, or the last complete run of an older version; <see langword="null"/> if there was neither.</summary>
    [JsonIgnore]
    public DateTimeOffset? LastSuccess => Succeeded ?? Since;

    /// <summary>Whether a deleted account is known to have data in the regions after the <see cref="ErasureDeadline"/>.</summary>
    public bool IsErasureOverdue(DateTimeOffset now) => now - OldestDeletion > ErasureDeadline || now - OldestDeletionSoFar > ErasureDeadline;

    /// <summary>Whether a run could have stored this value.</summary>
    public bool IsPlausible(DateTimeOffset now) =>
        Started - now <= Tolerance && !(Since > Started) && !(Succeeded > Started) && (After is null || SubscriberId.TryParse(After, out _))
        && Unfinished is { Count: <= MaximumListed } && NearLimit is { Count: <= MaximumListed };

    /// <summary>The run to which the next page belongs: the unfinished one if it covers what is asked for, or else a new one.</summary>
    /// <param name="after">Where the caller's previous page ended; <see langword="null"/> for its first page.</param>
    /// <param name="examinesAll">Whether every subscriber is due.</param>
    /// <param name="historyLimit">The current limit. A lower one than before makes every subscriber due.</param>
    /// <param name="now">The current time.</param>
    /// <returns>The run, and whether it may be stored: not if the caller's position differs from this cursor's, after another run or a failed write.</returns>
    public (GarbageCursor Run, bool IsStored) Continue(string? after, bool examinesAll, long historyLimit, DateTimeOffset now)
    {
        var since = examinesAll || historyLimit < HistoryLimit ? null : Since;
        if (After is not null && (after ?? After) == After && since == Since && historyLimit == HistoryLimit)
            return (this, true);
        var started = since > now ? since.Value : now;
        var run = this with { Since = since, Started = started, After = after, HistoryLimit = historyLimit, HasOverflowed = false };
        return (run with { Succeeded = LastSuccess > started ? started : LastSuccess, HasFailedAgain = false, OldestDeletionSoFar = null }, after is null);
    }

    /// <summary>What this run knows about a subscriber.</summary>
    public GarbageQuestion Ask(string id) => new(Unfinished.Contains(id) ? null : Since, Started, HistoryLimit, NearLimit.Contains(id));

    /// <summary>This cursor after a check has stopped the collector. The subscriber is due in every run until it was collected.</summary>
    /// <param name="id">The subscriber.</param>
    /// <param name="halted">The collector's version, if it has deleted live blobs.</param>
    public GarbageCursor StopAt(string id, string? halted) => this with
    {
        FailedCheck = id,
        HaltedRelease = halted ?? HaltedRelease,
        Unfinished = [.. Unfinished.Prepend(id).Distinct().Take(MaximumListed)],
    };

    /// <summary>Whether a failed check of this subscriber counts as reported. It then does not stop the run, or one ledger could block all others.</summary>
    public bool IsReported(string id) => FailedCheck is not null && Unfinished.Contains(id);

    /// <summary>This run with what monitoring needs to know about a page. Call it before <see cref="Advance"/>.</summary>
    /// <param name="failed">The page's subscribers whose collection failed. A single failure is normal among many subscribers, such as a lost race.</param>
    /// <param name="deletions">When each of the page's deleted accounts that still have data was deleted.</param>
    public GarbageCursor Record(IEnumerable<string> failed, IEnumerable<DateTimeOffset?> deletions) => this with
    {
        HasFailedAgain = HasFailedAgain || failed.Any(Unfinished.Contains),
        OldestDeletionSoFar = deletions.Append(OldestDeletionSoFar).Min(),
    };

    /// <summary>This run after one more page.</summary>
    /// <param name="end">The last subscriber of the page; <see langword="null"/> if the run is complete.</param>
    /// <param name="unfinished">The page's subscribers for <see cref="Unfinished"/>.</param>
    /// <param name="nearLimit">The page's subscribers for <see cref="NearLimit"/>.</param>
    public GarbageCursor Advance(string? end, IEnumerable<string> unfinished, IEnumerable<string> nearLimit)
    {
        // A subscriber that is already listed keeps its place: its work may be older than Since, so covering this run's time again would not find it.
        List<string> again = [.. Unfinished.Where(IsOutsidePage), .. unfinished.OrderByDescending(Unfinished.Contains)];
        var hasOverflowed = HasOverflowed || again.Count > MaximumListed;
        return this with
        {
            Since = end is null && !hasOverflowed ? Started : Since,
            Succeeded = end is null && !hasOverflowed && !HasFailedAgain ? Started : Succeeded,
            OldestDeletion = end is null ? OldestDeletionSoFar : OldestDeletion,
            After = end,
            Unfinished = [.. again.Take(MaximumListed)],
            HasOverflowed = hasOverflowed,
            FailedCheck = again.Contains(FailedCheck!) ? FailedCheck : null,
            HaltedRelease = null,
            NearLimit = [.. NearLimit.Where(IsOutsidePage).Concat(nearLimit).Take(MaximumListed)],
        };

        bool IsOutsidePage(string id) =>
            (After is not null && string.CompareOrdinal(id, After) <= 0) || (end is not null && string.CompareOrdinal(id, end) > 0);
    }
}

/// <summary>Keeps the <see cref="GarbageCursor"/> in a register. Thread-safe.</summary>
internal sealed class GarbageCursorStore(LedgerSettings settings)
{
    /// <summary>The register. Older versions know this prefix, so they repair the register like any other.</summary>
    public static readonly RegisterName Name = new(new BlobKey("trust/garbage"));

    /// <summary>Reads the cursor. One that is lost or implausible is replaced by the default, which makes every subscriber due.</summary>
    /// <returns>The cursor, and the version of the register; <see langword="null"/> if the register is damaged.</returns>
    /// <exception cref="QuorumUnavailableException">Too few regions answer.</exception>
    public async Task<(GarbageCursor Cursor, long? Version)> ReadAsync(CancellationToken cancellationToken)
    {
        try
        {
            await using var register = settings.NewRegister(Name);
            return await register.ReadAsync(cancellationToken) is { } value ? (Parse(value.Payload), value.Version) : (new GarbageCursor(), 0);
        }
        catch (CorruptReplicasException)
        {
            return (new GarbageCursor(), null);
        }
    }

    /// <summary>Stores the cursor, unless another run has stored one since it was read.</summary>
    /// <exception cref="ReplicationException">The cursor may or may not be stored.</exception>
    public async Task WriteAsync(GarbageCursor cursor, long? version, CancellationToken cancellationToken)
    {
        await using var register = settings.NewRegister(Name);
        var update = new RegisterUpdate(register, settings.Ids, new(attempts: 1)) { AcceptsLoss = _ => version is null };
        if (await update.ChangeAsync(Replace, cancellationToken))
            await register.FlushAsync(settings.RegisterOptions.ReplicaTimeout);

        (byte[]?, bool IsWritten) Replace(CurrentValue current) =>
            version is null || version == (current.Value?.Version ?? 0) ? (JsonSerializer.SerializeToUtf8Bytes(cursor), true) : (null, false);
    }

    private GarbageCursor Parse(ReadOnlyMemory<byte> payload)
    {
        try
        {
            return JsonSerializer.Deserialize<GarbageCursor>(payload.Span) is { } cursor && cursor.IsPlausible(settings.Time.GetUtcNow()) ? cursor : new();
        }
        catch (JsonException)
        {
            return new GarbageCursor();
        }
    }
}
