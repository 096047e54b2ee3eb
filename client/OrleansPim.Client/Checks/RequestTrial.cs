namespace OrleansPim.Client.Checks;

/// <summary>A run of one request without any effect, by which a rollout compares two versions of the gateway. It follows the request's async flow.</summary>
/// <remarks>Both versions get the same clock and the same id. A trial ends at the first call that could change something. Thread-safe.</remarks>
/// <param name="now">The time that the request sees.</param>
/// <param name="id">The value of every request id, so that a version which draws one more still gets the same UIDs.</param>
/// <param name="stop">Ends the request's handler.</param>
internal sealed class RequestTrial(DateTimeOffset now, RequestId id, Action stop)
{
    private static readonly AsyncLocal<RequestTrial?> Flow = new();

    private volatile bool _hasEnded;
    private volatile bool _hasCalled;
    private TrialStop? _stop;

    /// <summary>The trial of this async flow. Work that outlives a trial stays in it, and so can change nothing either.</summary>
    public static RequestTrial? Current
    {
        get => Flow.Value;
        set => Flow.Value = value;
    }

    /// <summary>The time that the request sees; <see langword="null"/> once the trial has ended.</summary>
    public DateTimeOffset? Now => _hasEnded ? null : now;

    /// <summary>The value of every request id.</summary>
    public RequestId Id => id;

    /// <summary>Whether the request has called a subscriber.</summary>
    public bool HasCalled => _hasCalled;

    /// <summary>Why the trial stopped before its response; <see langword="null"/> if it did not.</summary>
    public TrialStop? Stopped => Volatile.Read(ref _stop);

    /// <summary>Gives up any trial of this flow. Call it before work that uses the outside world, or memory that only this gateway has.</summary>
    /// <exception cref="InvalidException">There is a trial.</exception>
    public static void Exclude()
    {
        if (Current is { } trial)
            throw trial.Stop(change: null);
    }

    /// <summary>Records a call of a subscriber.</summary>
    public void NoteCall() => _hasCalled = true;

    /// <summary>Stops the request. Only the first stop counts.</summary>
    /// <param name="change">What the request would have changed; <see langword="null"/> if it cannot be compared.</param>
    /// <returns>An exception that no caller retries.</returns>
    public InvalidException Stop(Dictionary<string, string>? change)
    {
        if (Interlocked.CompareExchange(ref _stop, new TrialStop(change), null) is null && !_hasEnded)
            stop();
        return new InvalidException(InvalidReason.Argument, "A trial of a request changes nothing.");
    }

    /// <summary>Ends the trial, after its handler has returned.</summary>
    public void End() => _hasEnded = true;
}

/// <summary>Why a <see cref="RequestTrial"/> stopped.</summary>
/// <param name="Change">The hashed values of the call that would have changed something; <see langword="null"/> if the request cannot be compared.</param>
internal sealed record TrialStop(Dictionary<string, string>? Change);
