using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Documents;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Repair;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Monitoring.Capacity;

/// <summary>Lets one silo count the subscribers and bytes of a large deployment for all silos, and keeps the result across restarts.</summary>
/// <remarks>A silo claims the next count in a shared document. If that document is unusable, each silo counts by itself. One call at a time.</remarks>
internal sealed partial class SharedCensus(DocumentPool documents, IIdSource ids, TimeProvider time, ILogger<SharedCensus> logger)
{
    /// <summary>With fewer blobs the result is not shared: such a deployment is counted often, and a listing costs little more than sharing.</summary>
    public const long MinimumBlobs = 60_000;

    /// <summary>How long a claim lasts beyond the expected duration of a count.</summary>
    public static readonly TimeSpan Lease = TimeSpan.FromMinutes(10);

    private static readonly TimeSpan ClockTolerance = TimeSpan.FromMinutes(1);

    private readonly SharedDocument<Stored> _document = new(documents, BlobCatalog.Census.Value, new Stored(null, Guid.Empty, default));
    private readonly Guid _self = ids.NextId();
    private bool _isSmall;

    /// <summary>Returns the stored result if it is current or another silo is renewing it. Otherwise it counts, and stores the result.</summary>
    /// <returns><see langword="null"/> if the count failed.</returns>
    public async Task<CensusResult?> GetAsync(Func<CancellationToken, Task<CensusResult?>> count, CancellationToken cancellationToken)
    {
        var stored = _isSmall ? null : await TryChangeAsync(Claim, cancellationToken);
        if (stored is { Result: { IsValid: true } shared } && (IsCurrent(shared) || stored.Owner != _self))
            return shared;
        if (await count(cancellationToken) is not { } result)
            return null;
        _isSmall = result.Blobs < MinimumBlobs;
        if (!_isSmall || stored?.Result is not null)
            await TryChangeAsync(_ => new Stored(_isSmall ? null : result, Guid.Empty, default), cancellationToken);
        return result;
    }

    private Stored Claim(Stored stored)
    {
        if (stored.Result is not { IsValid: true } result || IsCurrent(result))
            return stored;
        var lease = Lease + TimeSpan.FromSeconds(2 * result.Bytes.Count * Math.Clamp(result.Report.Seconds, 0, TimeSpan.SecondsPerDay / 10.0));
        var isClaimed = stored.Owner != Guid.Empty && (time.GetUtcNow() - stored.ClaimedAt).Duration() < lease;
        return isClaimed ? stored : stored with { Owner = _self, ClaimedAt = time.GetUtcNow() };
    }

    private bool IsCurrent(CensusResult result) =>
        time.GetUtcNow() - result.Report.At is var age && age >= -ClockTolerance && age < CensusTaker.GapAfter(result, arePaidFor: false);

    private async Task<Stored?> TryChangeAsync(Func<Stored, Stored> change, CancellationToken cancellationToken)
    {
        try
        {
            return await _document.ChangeAsync(change, cancellationToken);
        }
        catch (ReplicationException exception)
        {
            LogNotShared(exception.Message);
            return null;
        }
    }

    [LoggerMessage(5529, LogLevel.Debug, "The census cannot be shared with other silos: {Reason}")]
    private partial void LogNotShared(string reason);

    private sealed record Stored(CensusResult? Result, Guid Owner, DateTimeOffset ClaimedAt);
}

/// <summary>The result of one census.</summary>
/// <param name="Report">The subscribers.</param>
/// <param name="Blobs">The number of blobs in the fullest region.</param>
/// <param name="Bytes">The size of each region that could be listed, by name.</param>
internal sealed record CensusResult(CensusReport Report, long Blobs, IReadOnlyDictionary<string, long> Bytes)
{
    /// <summary>The growth since the previous census; 0 if it is unknown.</summary>
    public double NewSubscribersPerSecond { get; init; }

    /// <summary>Whether a deserialized result is complete.</summary>
    internal bool IsValid => this is { Report: { Quota: > 0, Nearest: not null }, Bytes.Count: > 0 and <= 5 };
}
