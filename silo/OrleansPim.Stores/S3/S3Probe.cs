using System.Security.Cryptography;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Stores.S3;

/// <summary>Tests whether a bucket honours conditions and lists in order. Many servers accept a condition and ignore it.</summary>
/// <remarks>
/// All processes use the same few objects and leave them in place, so the probe needs no permission to delete and nothing accumulates. A step therefore fails
/// only on a result that no concurrent probe can cause. Only the race of creations needs a new object each time; see <see cref="CreateRaceAsync"/>.
/// </remarks>
/// <param name="bucket">The bucket.</param>
/// <param name="racers">The number of concurrent writes in a race, unless the server needs fewer.</param>
/// <param name="time">The clock.</param>
internal sealed class S3Probe(S3Bucket bucket, int racers, TimeProvider time)
{
    /// <summary>The prefix of the probe's objects. No key has such a name, and the lifecycle rule for <c>cluster/</c> covers it.</summary>
    public const string Prefix = "cluster.~probe.s3-";

    /// <summary>The end of the name of the object that writers race for.</summary>
    public const string Raced = "probe.s3-race";

    /// <summary>About the largest number of the probe's objects. Each repetition of the two races may add one.</summary>
    public const int MostObjects = 13 + MostCreated + (2 * (RaceAttempts - 1));

    /// <summary>How many objects of creation races a probe must find to skip its own. They remain if the credentials cannot delete.</summary>
    public const int MostCreated = 8;

    /// <summary>How often the correct <c>If-Match</c> must be refused for an unchanged object before that counts as the server's behaviour.</summary>
    private const int Refusals = 5;

    /// <summary>How often a race is run while one of its writes times out.</summary>
    private const int RaceAttempts = 3;

    private const string AlwaysRefused = "Every write with the correct If-Match was refused, with and without quotes.";

    private const string Written = Prefix + "write";
    private const string Absent = Prefix + "absent";
    private const string Deleted = Prefix + "delete";
    private const string Removed = Prefix + "remove";
    private const string Created = Prefix + "create-";
    private const string CreatedTwice = Prefix + "twice";
    private const string Listed = Prefix + "list-";

    private const string CreatedTwiceRemedy =
        $"Ceph with versioning is reported to do that. Once the server is fixed, delete the objects {CreatedTwice} and {Created}*.";

    private static readonly string[] ListedNames = [.. new[] { "B", "a", "a!", "a-b", "a.b", "a/b", "a0" }.Select(key => Listed + S3ObjectName.Of(key))];

    // The steps before the races have revealed the server.
    private RaceSize Race => bucket.Findings.Adapt(new RaceSize(racers, Rounds: 1));

    /// <summary>Runs all steps.</summary>
    /// <returns>The reason why the bucket cannot be a region, or <see langword="null"/> if it can.</returns>
    /// <exception cref="RegionUnavailableException">A step could not be completed, so nothing is known.</exception>
    public async Task<string?> FindDefectAsync(CancellationToken cancellationToken)
    {
        // The first step only reads, because some servers create a missing bucket on a write.
        (string Name, Func<CancellationToken, Task<string?>> Run)[] steps =
        [
            ("access", AccessAsync), ("object lock", ObjectLockAsync), ("create", CreateAsync), ("replace", FindETagFormAsync),
            ("replace absent", ReplaceAbsentAsync), ("race", RaceAsync), ("create race", CreateRaceAsync), ("list", OrderAsync),
        ];
        foreach (var (name, run) in steps)
        {
            try
            {
                if (await run(cancellationToken).ConfigureAwait(false) is { } defect)
                    return $"The store is refused, because it failed the probe's step \"{name}\". {defect}";
            }
            catch (RegionUnavailableException failure)
            {
                throw new RegionUnavailableException(failure.Reason, $"{failure.Message} The probe stopped at its step \"{name}\".", failure)
                {
                    RetryAfter = failure.RetryAfter,
                };
            }
        }

        return null;
    }

    /// <summary>Tests that the server refuses a deletion with a wrong version, and accepts one with the current version.</summary>
    /// <returns>The server's defect, as a sentence without its subject, or <see langword="null"/> if it has none.</returns>
    /// <exception cref="RegionUnavailableException">Nothing is known, for example because the credential may not delete.</exception>
    public async Task<string?> FindDeletionDefectAsync(CancellationToken cancellationToken)
    {
        // If the probe of another process deleted the object in between, the refusal proves nothing. The object then has another version, or none.
        var version = await EnsureAsync(Deleted, cancellationToken).ConfigureAwait(false);
        if (await DeleteAsync(Deleted, S3Bucket.NeverIssued, cancellationToken).ConfigureAwait(false)
            || version is null || (await ReadAsync(Deleted, cancellationToken).ConfigureAwait(false))?.Version != version)
            return "ignores If-Match on a deletion";
        return await IsDeletableAsync(cancellationToken).ConfigureAwait(false) ? null : "refuses a deletion with the correct If-Match";
    }

    // A wrongly refused deletion looks like a lost race, so only this test finds it. If the object changes or vanishes, another probe has deleted it.
    private async Task<bool> IsDeletableAsync(CancellationToken cancellationToken)
    {
        if (await EnsureAsync(Removed, cancellationToken).ConfigureAwait(false) is not { } version)
            return true;
        for (var attempt = 0; attempt < Refusals; attempt++)
        {
            if (await DeleteAsync(Removed, version, cancellationToken).ConfigureAwait(false)
                || (await ReadAsync(Removed, cancellationToken).ConfigureAwait(false))?.Version != version)
                return true;
        }

        return false;
    }

    private async Task<string?> AccessAsync(CancellationToken cancellationToken)
    {
        await ListAsync(Prefix, after: null, continuation: null, count: 1, cancellationToken).ConfigureAwait(false);
        return null;
    }

    private async Task<string?> ObjectLockAsync(CancellationToken cancellationToken) =>
        await WhileBusyAsync(() => bucket.HasObjectLockAsync(cancellationToken), cancellationToken).ConfigureAwait(false) ? S3Failure.ObjectLock : null;

    private async Task<string?> CreateAsync(CancellationToken cancellationToken)
    {
        await RequireAsync(Written, cancellationToken).ConfigureAwait(false);
        return await WriteAsync(Written, null, cancellationToken).ConfigureAwait(false) is null
            ? null
            : "A write with If-None-Match: * replaced an existing object.";
    }

    // HTTP requires quotes, but some servers compare the header with the bare ETag. The whole step, and every later one, runs with the form that is kept.
    private async Task<string?> FindETagFormAsync(CancellationToken cancellationToken)
    {
        bucket.SendsBareETags = false;
        try
        {
            if (await ReplaceAsync(cancellationToken).ConfigureAwait(false) is var defect and not AlwaysRefused)
                return defect;
        }
        catch (RegionUnavailableException failure) when (failure.InnerException is S3RefusalException { Status: 400, Code: "InvalidArgument" })
        {
            // The server may reject the quotes as malformed. Otherwise the failure recurs.
        }

        bucket.SendsBareETags = true;
        return await ReplaceAsync(cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> ReplaceAsync(CancellationToken cancellationToken)
    {
        if (await WriteAsync(Written, S3Bucket.NeverIssued, cancellationToken).ConfigureAwait(false) is not null)
            return "A write with a wrong If-Match was accepted.";
        var refused = new List<BlobVersion>();
        for (var attempt = 0; attempt < S3Limits.ProbeAttempts; attempt++)
        {
            var before = await RequireAsync(Written, cancellationToken).ConfigureAwait(false);
            if (refused.Count(version => version == before) == Refusals)
                return AlwaysRefused;
            refused.Add(before);
            if (await WriteAsync(Written, before, cancellationToken).ConfigureAwait(false) is not { } after)
                continue;
            if (after == before || (await ReadAsync(Written, cancellationToken).ConfigureAwait(false))?.Version == before)
                return "An object still had its old ETag after it was replaced.";
            return await WriteAsync(Written, before, cancellationToken).ConfigureAwait(false) is null
                ? null
                : "A write with an outdated If-Match was accepted.";
        }

        throw new RegionUnavailableException(RegionFailure.Busy, "Too many processes are probing the bucket.");
    }

    // An object that a faulty server creates here is left in place. Deleting it could let the probe of another process pass.
    private async Task<string?> ReplaceAbsentAsync(CancellationToken cancellationToken) =>
        await WriteAsync(Absent, S3Bucket.NeverIssued, cancellationToken).ConfigureAwait(false) is null
        && await ReadAsync(Absent, cancellationToken).ConfigureAwait(false) is null
            ? null
            : $"A write with If-Match created an object that did not exist. Once the server is fixed, delete the object {Absent}.";

    // At most one write may win; none does if another process's probe won. This finds most servers whose check and write are not atomic, but not all.
    private Task<string?> RaceAsync(CancellationToken cancellationToken) =>
        RepeatOnTimeoutAsync(timeouts => RaceAllRoundsAsync(timeouts, cancellationToken), cancellationToken);

    private async Task<string?> RaceAllRoundsAsync(int timeouts, CancellationToken cancellationToken)
    {
        // A write that timed out may still arrive, and would make all writes of the next attempt lose. So each attempt has its own object.
        var name = timeouts == 0 ? "cluster.~" + Raced : $"{Prefix}{timeouts}-{Raced}";
        for (var round = 0; round < Race.Rounds; round++)
        {
            if (await RaceOnceAsync(name, cancellationToken).ConfigureAwait(false) is { } defect)
                return defect;
        }

        return null;
    }

    private async Task<string?> RaceOnceAsync(string name, CancellationToken cancellationToken)
    {
        var version = await RequireAsync(name, cancellationToken).ConfigureAwait(false);
        var (winners, allWrites) = await WriteConcurrentlyAsync(name, version, cancellationToken).ConfigureAwait(false);
        if (winners.Count > 1)
            return $"{winners.Count} of {Race.Writers} concurrent writes with the same If-Match were accepted.";
        await allWrites.ConfigureAwait(false);
        return null;
    }

    // An object can be created only once, and deleting a shared one would give the race of another process a second winner. So each probe has its own, and
    // deletes it if it may. Without that permission, only the first probes race, so a failure is recorded in the bucket for all later ones.
    private async Task<string?> CreateRaceAsync(CancellationToken cancellationToken)
    {
        if (await ReadAsync(CreatedTwice, cancellationToken).ConfigureAwait(false) is not null)
            return $"An earlier probe found that several concurrent writes with If-None-Match: * were accepted. {CreatedTwiceRemedy}";
        if ((await ListAsync(Created, after: null, continuation: null, MostCreated, cancellationToken).ConfigureAwait(false)).Lines.Count >= MostCreated)
            return null;
        return await RepeatOnTimeoutAsync(_ => CreateRaceOnceAsync(cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    private async Task<string?> CreateRaceOnceAsync(CancellationToken cancellationToken)
    {
        var name = $"{Created}{RandomNumberGenerator.GetHexString(16, lowercase: true)}-{Raced}";
        var (winners, allWrites) = await WriteConcurrentlyAsync(name, null, cancellationToken).ConfigureAwait(false);
        if (winners.Count > 1)
        {
            await TryAsync(WriteAsync(CreatedTwice, null, cancellationToken)).ConfigureAwait(false);
            return $"{winners.Count} of {Race.Writers} concurrent writes with If-None-Match: * were accepted. {CreatedTwiceRemedy}";
        }

        await TryAsync(DeleteCreatedAsync(name, winners, cancellationToken)).ConfigureAwait(false);
        await allWrites.ConfigureAwait(false);
        return null;
    }

    // The winner's response may have timed out. Its object must go too, because the objects that remain make later probes skip the race.
    private async Task DeleteCreatedAsync(string name, List<BlobVersion> winners, CancellationToken cancellationToken)
    {
        if (winners is [var version])
        {
            await bucket.TryDeleteAsync(name, version, cancellationToken).ConfigureAwait(false);
            return;
        }

        var created = await ReadAsync(name, cancellationToken).ConfigureAwait(false);
        if (created is { } blob)
            await bucket.TryDeleteAsync(name, blob.Version, cancellationToken).ConfigureAwait(false);
    }

    // On SeaweedFS the writers of concurrent probes wait for each other, and the last ones may time out; see RaceSize.
    private Task<string?> RepeatOnTimeoutAsync(Func<int, Task<string?>> race, CancellationToken cancellationToken)
    {
        var attempts = 0;
        return Retry.RunAsync(() => new ValueTask<string?>(race(attempts++)), PauseAfterRace, time, cancellationToken).AsTask();

        static TimeSpan? PauseAfterRace(Exception failure, int failures) =>
            failure is RegionUnavailableException { Reason: RegionFailure.TimedOut } && failures + 1 < RaceAttempts ? TimeSpan.Zero : null;
    }

    // Two winners are a verdict even if another write failed, so the caller awaits that failure last.
    private async Task<(List<BlobVersion> Winners, Task AllWrites)> WriteConcurrentlyAsync(
        string name, BlobVersion? expected, CancellationToken cancellationToken)
    {
        var writes = Enumerable.Range(0, Race.Writers).Select(_ => WriteAsync(name, expected, cancellationToken)).ToList();
        Task allWrites = Task.WhenAll(writes);
        await allWrites.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        var results = await Task.WhenAll(writes.Where(write => write.IsCompletedSuccessfully)).ConfigureAwait(false);
        return ([.. results.OfType<BlobVersion>()], allWrites);
    }

    private static async Task TryAsync(Task request)
    {
        try
        {
            await request.ConfigureAwait(false);
        }
        catch (RegionUnavailableException)
        {
            // The step has its verdict, which this failure must not replace.
        }
    }

    private async Task<string?> OrderAsync(CancellationToken cancellationToken)
    {
        await Task.WhenAll(ListedNames.Select(name => RequireAsync(name, cancellationToken))).ConfigureAwait(false);
        var names = new List<string>();
        string? continuation = null;
        for (var pages = 0; pages < S3Limits.ProbeAttempts; pages++)
        {
            var page = await ListAsync(Listed, names.LastOrDefault(), continuation, count: 2, cancellationToken).ConfigureAwait(false);
            names.AddRange(page.Lines.Select(line => line.Name));
            if (page.Continuation is null)
                break;
            continuation = page.Lines.Count == 0 ? page.Continuation : null;
        }

        return names.SequenceEqual(ListedNames)
            ? null
            : "A listing in pages of two did not return every object once and in order. Some servers, such as SeaweedFS, need a bucket without versioning.";
    }

    private async Task<BlobVersion> RequireAsync(string name, CancellationToken cancellationToken) =>
        await EnsureAsync(name, cancellationToken).ConfigureAwait(false)
        ?? throw new RegionUnavailableException(RegionFailure.Busy, "An object could be neither created nor read.");

    // Returns the current version of an object, and creates it if necessary.
    private async Task<BlobVersion?> EnsureAsync(string name, CancellationToken cancellationToken)
    {
        for (var attempt = 0; attempt < S3Limits.ProbeAttempts; attempt++)
        {
            var version = (await ReadAsync(name, cancellationToken).ConfigureAwait(false))?.Version
                ?? await WriteAsync(name, null, cancellationToken).ConfigureAwait(false);
            if (version is not null)
                return version;
        }

        return null;
    }

    private Task<Blob?> ReadAsync(string name, CancellationToken cancellationToken) =>
        WhileBusyAsync(() => bucket.ReadAsync(name, cancellationToken), cancellationToken);

    private Task<S3Bucket.S3Page> ListAsync(string prefix, string? after, string? continuation, int count, CancellationToken cancellationToken) =>
        WhileBusyAsync(() => bucket.ListAsync(prefix, after, continuation, count, cancellationToken), cancellationToken);

    private Task<BlobVersion?> WriteAsync(string name, BlobVersion? expected, CancellationToken cancellationToken) =>
        WhileBusyAsync(() => bucket.TryWriteAsync(name, ReadOnlyMemory<byte>.Empty, expected, cancellationToken), cancellationToken);

    private Task<bool> DeleteAsync(string name, BlobVersion expected, CancellationToken cancellationToken) =>
        WhileBusyAsync(() => bucket.TryDeleteAsync(name, expected, cancellationToken), cancellationToken);

    // The probe has some fifty requests. If each throttled one ended it, a busy bucket would never pass.
    private Task<T> WhileBusyAsync<T>(Func<Task<T>> send, CancellationToken cancellationToken) =>
        Retry.RunAsync(() => new ValueTask<T>(send()), PauseAfter, time, cancellationToken).AsTask();

    private static TimeSpan? PauseAfter(Exception failure, int failures) =>
        failure is RegionUnavailableException { Answer: StoreAnswer.Throttled } && failures + 1 < S3Limits.ProbeAttempts ? S3Limits.ProbePause : null;
}
