using System.Globalization;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Pacing;

/// <summary>The recent outcomes of one store's reads, or of its writes. Not thread-safe.</summary>
internal sealed class RequestOutcomes(string noun, TimeProvider time)
{
    private long _sent;
    private long _failed;

    public RequestWindow Window { get; } = RequestWindow.ForStore();

    /// <summary>The message of the newest failure.</summary>
    public string Cause { get; private set; } = string.Empty;

    /// <summary>When a request was last let through to a store that is given up.</summary>
    public long TriedAt { get; set; }

    public FailureRun Failures { get; } = new(time);

    public void Succeed()
    {
        Failures.End();
        _sent++;
    }

    public void Fail(StoreFailure failure, long sentAt)
    {
        Failures.Extend(failure, sentAt);
        (Cause, TriedAt, _sent, _failed) = (failure.Message, time.GetTimestamp(), _sent + 1, _failed + 1);
    }

    /// <summary>Describes the failures since the last call; <see langword="null"/> if there were none.</summary>
    public string? TakeReport()
    {
        var report = string.Create(CultureInfo.InvariantCulture, $"{_failed:N0} of {_sent:N0} {noun} failed, and at most {Window.Size} are sent at a time");
        (report, _sent, _failed) = (_failed == 0 ? null : report, 0, 0);
        return report;
    }
}

/// <summary>The failures since the last success. Not thread-safe.</summary>
internal sealed class FailureRun(TimeProvider time)
{
    /// <summary>After so long without a request, earlier failures say nothing about the store.</summary>
    private static readonly TimeSpan LongestGap = TimeSpan.FromMinutes(1);

    private (long First, long FirstUnanswered, long Last)? _run;

    /// <summary>For how long every request has failed.</summary>
    public TimeSpan Length => _run is { } run ? time.GetElapsedTime(run.First, run.Last) : TimeSpan.Zero;

    /// <summary>For how long every request has failed, without the store saying that it is busy.</summary>
    public TimeSpan Unanswered => _run is { } run ? time.GetElapsedTime(run.FirstUnanswered, run.Last) : TimeSpan.Zero;

    public void End() => _run = null;

    public void Extend(StoreFailure failure, long sentAt)
    {
        var now = time.GetTimestamp();
        _run = _run is { } run && time.GetElapsedTime(run.Last, sentAt) < LongestGap
            ? (run.First, failure.IsOverload ? now : run.FirstUnanswered, now)
            : (now, now, now);
    }
}

/// <summary>A failed request.</summary>
/// <param name="Answer">Its meaning.</param>
/// <param name="Message">Its message, for the operator.</param>
/// <param name="RetryAfter">The pause that the store asked for.</param>
internal readonly record struct StoreFailure(StoreAnswer Answer, string Message, TimeSpan? RetryAfter)
{
    /// <summary>Whether the store itself said that it is busy.</summary>
    public bool IsOverload => Answer is StoreAnswer.Throttled or StoreAnswer.ServerTimeout;
}
