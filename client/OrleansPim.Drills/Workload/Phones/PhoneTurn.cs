using System.Net;

namespace OrleansPim.Drills.Workload.Phones;

/// <summary>How one task of a phone ended. A task is a few requests, and ends with the first one that fails.</summary>
/// <param name="Duration">How long the whole task took.</param>
/// <param name="Failure">What went wrong; <see langword="null"/> if it was served.</param>
internal sealed record PhoneTurn(TimeSpan Duration, PhoneException? Failure)
{
    /// <summary>Whether every request succeeded.</summary>
    public bool IsServed => Failure is null;

    /// <summary>Whether it ended with a 503 that has a <c>Retry-After</c>, as it should under overload.</summary>
    public bool IsRefused => Failure?.RetryAfter is not null;

    /// <summary>Whether it ended in any other way.</summary>
    public bool IsFailed => !IsServed && !IsRefused;

    /// <summary>Runs a task and times it.</summary>
    public static async Task<PhoneTurn> RunAsync(Func<Task> task, TimeProvider time)
    {
        var start = time.GetTimestamp();
        try
        {
            await task().ConfigureAwait(false);
            return new PhoneTurn(time.GetElapsedTime(start), null);
        }
        catch (PhoneException failure)
        {
            return new PhoneTurn(time.GetElapsedTime(start), failure);
        }
    }
}

/// <summary>A phone got no answer, or one that it cannot use.</summary>
internal sealed class PhoneException(string message) : Exception(message)
{
    /// <summary>The status of the response, if there was one.</summary>
    public HttpStatusCode? Status { get; init; }

    /// <summary>The wait that a 503 asked for; <see langword="null"/> for every other failure.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Whether the request got no response at all.</summary>
    public bool IsUnanswered { get; init; }

    /// <summary>How long the request that failed took.</summary>
    public TimeSpan Latency { get; init; }
}
