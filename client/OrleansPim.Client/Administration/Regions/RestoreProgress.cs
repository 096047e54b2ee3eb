using System.Globalization;

namespace OrleansPim.Client.Administration;

/// <summary>The progress of a full restore from the vault. Subscribers are served after its first phase; the second adds history and photos.</summary>
/// <param name="Back">The number of subscribers that are served, as of a few seconds ago.</param>
/// <param name="Total">The total number of subscribers to restore. It is an estimate until all are served.</param>
public sealed record RestoreProgress(long Back, long Total)
{
    /// <summary>Gets whether the first phase has ended for all subscribers.</summary>
    public bool AreAllServed { get; init; }

    /// <summary>Gets the number of subscribers whose history and photos are restored too.</summary>
    public long Complete { get; init; }

    /// <summary>Gets the number of subscribers whose current photos have been copied. Their history follows afterwards.</summary>
    public long WithPhotos { get; init; }

    /// <summary>Gets the number of subscribers with data that the vault could not supply. It is 0 until all shards have gone through the vault.</summary>
    public long Lacking { get; init; }

    /// <summary>Gets whether a recovery has begun during the restore, so that subscribers are on hold until an operator lifts the hold.</summary>
    public bool IsOnHold { get; init; }

    /// <summary>Gets when the first phase is expected to end, or <see langword="null"/> if that is unknown or it has ended.</summary>
    public DateTimeOffset? ServedAt { get; init; }

    /// <summary>Gets when the second phase's current pass (photos, then history) is expected to end, or <see langword="null"/> if unknown.</summary>
    public DateTimeOffset? CompleteAt { get; init; }

    /// <summary>Gets the shards that have not finished the current phase, such as <c>3/8, 5/8</c>. It is empty for a restore without shards.</summary>
    public string UnfinishedShards { get; init; } = string.Empty;

    /// <summary>Gets when a restoring process last reported, or <see langword="null"/> for a restore by a version before 0.4.0.</summary>
    public DateTimeOffset? ReportedAt { get; init; }

    /// <summary>Gets whether no restoring process has reported for minutes, so that an operator must resume the restore.</summary>
    public bool IsStopped { get; init; }

    /// <summary>Formats a remaining time in its largest unit, rounded up.</summary>
    public static string Describe(TimeSpan remaining) => remaining.TotalSeconds switch
    {
        < 90 => FormattableString.Invariant($"{Math.Ceiling(Math.Max(0, remaining.TotalSeconds)):0} s"),
        < 90 * 60 => FormattableString.Invariant($"{Math.Ceiling(remaining.TotalMinutes):0} min"),
        < 48 * 3600 => FormattableString.Invariant($"{Math.Ceiling(remaining.TotalHours):0} h"),
        _ => FormattableString.Invariant($"{Math.Ceiling(remaining.TotalDays):0} d"),
    };

    /// <summary>Describes both phases in a few sentences for an operator.</summary>
    public string Describe()
    {
        var first = AreAllServed
            ? string.Create(CultureInfo.InvariantCulture, $"all {Total:N0} subscribers {(IsOnHold ? "have their contacts and calendars" : "are served")}.")
            : string.Create(CultureInfo.InvariantCulture, $"{Back:N0} of {Total:N0} subscribers are served{Rest(ServedAt)}; the others get 503 until they are restored.");
        var second = Lacking > 0 ? string.Create(CultureInfo.InvariantCulture, $" Subscribers with data that the vault could not supply: {Lacking:N0}.")
            : WithPhotos > 0 && Complete == 0
                ? string.Create(CultureInfo.InvariantCulture, $" Current photos are restored for {WithPhotos:N0}{Rest(CompleteAt)}; the history follows.")
            : string.Create(CultureInfo.InvariantCulture, $" History and photos are restored for {Complete:N0}{Rest(CompleteAt)}.");
        var shards = UnfinishedShards.Length > 0 ? $" Unfinished shards: {UnfinishedShards}." : string.Empty;
        var stopped = IsStopped && Lacking == 0 ? " NO RESTORE PROCESS IS RUNNING." : string.Empty;
        return ReportedAt is { } at ? string.Create(CultureInfo.InvariantCulture, $"{first}{second}{shards} Last progress report: {at:u}.{stopped}") : first;
    }

    /// <summary>Tells an operator what to do next.</summary>
    public string DescribeNextStep() =>
        Lacking > 0 ? "`pim vault missing` lists the data. Run `pim vault repair --all` with another vault, or accept the loss with `pim vault give-up`."
        : !IsStopped ? "Wait. Only if these numbers stop growing, run `pim vault restore --all` again to resume."
        : UnfinishedShards.Length == 0 ? "Run `pim vault restore --all` again to resume."
        : $"Run `pim vault restore --all --shard {UnfinishedShards.Split(',')[0]}`, and the same for every other unfinished shard.";

    private string Rest(DateTimeOffset? end) => !IsStopped && end - ReportedAt is { } remaining ? $" (about {Describe(remaining)} left)" : string.Empty;
}
