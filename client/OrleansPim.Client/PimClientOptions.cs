using System.ComponentModel.DataAnnotations;
using Microsoft.Extensions.Options;

namespace OrleansPim.Client;

/// <summary>Retry, quota, validation and sync options for the client library.</summary>
public sealed class PimClientOptions
{
    /// <summary>The maximum value of <see cref="AnswerPatience"/>.</summary>
    public static readonly TimeSpan LongestPatience = TimeSpan.FromMinutes(1);

    /// <summary>Gets or sets how many times the grain itself may refuse a call before the caller gets the failure: 1 to 10. The default is 3.</summary>
    [Range(1, 10)]
    public int MaximumAttempts { get; set; } = 3;

    /// <summary>Gets or sets the delay before the first retry: 1 ms to 10 s. It doubles for each further retry, up to 500 ms. The default is 50 ms.</summary>
    [Range(typeof(TimeSpan), "00:00:00.001", "00:00:10")]
    public TimeSpan RetryDelay { get; set; } = TimeSpan.FromMilliseconds(50);

    /// <summary>
    /// Gets or sets how long after the first attempt a retry of a lost response may start: 0 to 60 s. Within this time, the number of retries is unlimited. The
    /// default is 5 s, the time a cluster may need to reactivate a dead silo's grains elsewhere.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan RetryBudget { get; set; } = TimeSpan.FromSeconds(5);

    /// <summary>
    /// Gets or sets how long after the first attempt a retry may start when the grain itself reports that it is unavailable: 0 to 60 s. The default is 1 s,
    /// because the grain has already waited for its regions, and callers should learn of their loss within one replica timeout.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00", "00:01:00")]
    public TimeSpan RefusalBudget { get; set; } = TimeSpan.FromSeconds(1);

    /// <summary>
    /// Gets or sets how long a call waits for a response before a parallel (hedged) attempt starts: 100 ms to 60 s. The default is 3 s. The new attempt reaches
    /// the silo that took over from a hung one, and the first response wins. Set it longer than silos wait for their regions, or calls are duplicated
    /// needlessly. When the connection to a silo is lost, calls do not wait this long. Calls that may be slow, such as reads of the history, are
    /// hedged only after such a loss. Calls that create a password or a one-time link are never hedged.
    /// </summary>
    [Range(typeof(TimeSpan), "00:00:00.100", "00:01:00")]
    public TimeSpan AnswerPatience { get; set; } = TimeSpan.FromSeconds(3);

    /// <summary>Gets or sets a subscriber's storage quota in bytes for changes that specify none: 1 byte to 1 TiB. By default there is none.</summary>
    [Range(1L, 1024L * 1024 * 1024 * 1024)]
    public long? SubscriberQuota { get; set; }

    /// <summary>
    /// Gets or sets whether the bodies of contacts, events and tasks are validated with <see cref="ItemFormat"/> before they are sent. The default is
    /// <see langword="true"/>. Disable it only if you validate bodies yourself: an unvalidated body is stored as is, and phones may reject it.
    /// </summary>
    public bool ChecksItems { get; set; } = true;

    /// <summary>
    /// Gets or sets the maximum size of a contact, event or task that <c>WriteItemAsync</c> accepts, in bytes, from 16 KiB to 64 MiB. The default is 10 MiB, as
    /// in the gateway.
    /// </summary>
    [Range(16 * 1024, 64 * 1024 * 1024)]
    public int MaximumItemLength { get; set; } = 10 * 1024 * 1024;

    /// <summary>
    /// Gets or sets the secret that signs sync positions: at least 32 characters. Only <see cref="ISubscriberClient.CatchUpAsync"/> and
    /// <see cref="ISubscriberClient.FollowAsync"/> need it. It must be the same on all instances and across restarts: a new key invalidates every position.
    /// </summary>
    [MinLength(32)]
    public string? PositionKey { get; set; }

    /// <summary>
    /// Gets or sets the secret that signs sessions: at least 32 characters. Only <see cref="ISignedInClient.CreateSession"/> and
    /// <see cref="IPimClient.ResumeSession"/> need it. Whoever knows it can sign in to any account. A new key ends all sessions, but no sync position.
    /// </summary>
    [MinLength(32)]
    public string? SessionKey { get; set; }
}

/// <summary>Checks <see cref="PimClientOptions"/> at start.</summary>
[OptionsValidator]
internal sealed partial class PimClientOptionsValidator : IValidateOptions<PimClientOptions>;
