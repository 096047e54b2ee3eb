using OrleansPim.Contracts.Sync;
using OrleansPim.Silo.Rollouts.Judging;

namespace OrleansPim.Silo.Rollouts.Observing;

/// <summary>Chooses the reads of the cohort that a gateway has compared. Each kind has its own share, or all would be empty polls. Thread-safe.</summary>
internal sealed class ReadSampler(TimeProvider time)
{
    /// <summary>The most reads of one kind in one call to the judge.</summary>
    public const int MaximumPerKind = 4;

    /// <summary>An older sample is dropped, because the judge looks back only so far.</summary>
    public static readonly TimeSpan MaximumAge = TimeSpan.FromSeconds(45);

    private readonly Lock _gate = new();
    private readonly List<(string Kind, ReadSample Sample, long Since)> _samples = [];

    /// <summary>Offers a call that has returned. The arguments are those of <see cref="ReadSample.Of"/>, and the timestamp of the call's start.</summary>
    public void Offer(string subscriber, string method, object? first, object? second, object? result, string? folderPath, long start)
    {
        var kind = result is SyncPage { Changes.Count: 0 } ? "poll" : method;
        if (!IsWanted(kind, subscriber) || ReadSample.Of(subscriber, first, second, result, folderPath) is not { } sample)
            return;
        lock (_gate)
        {
            if (IsWanted(kind, subscriber))
                _samples.Add((kind, sample, start));
        }
    }

    /// <summary>Removes the samples.</summary>
    public List<ReadSample> Take()
    {
        lock (_gate)
        {
            var taken = _samples.Where(one => time.GetElapsedTime(one.Since) < MaximumAge).Select(one => one.Sample).ToList();
            _samples.Clear();
            return taken;
        }
    }

    private bool IsWanted(string kind, string subscriber)
    {
        lock (_gate)
            return _samples.Count(one => one.Kind == kind) < MaximumPerKind && !_samples.Exists(one => one.Kind == kind && one.Sample.Subscriber == subscriber);
    }
}
