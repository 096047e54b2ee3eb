using OrleansPim.Clustering.Documents;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>All orders that were ever given, chained by hashes on the quorum.</summary>
/// <remarks>Thread-safe. Orders that come at once are written together.</remarks>
internal sealed partial class AuditLog(DocumentPool documents, AuditLogMemory memory, AuditMeter meter, ILogger<AuditLog> logger)
{
    private readonly SharedDocument<AuditPage> _newest = NewestOf(documents);
    private readonly AsyncLock _turn = new();
    private readonly Lock _gate = new();
    private Batch _next = new();

    /// <summary>Notes orders down.</summary>
    /// <param name="orders">In the order in which they were given.</param>
    /// <param name="cancellationToken">Stops the wait; whoever comes next may write them all the same.</param>
    /// <exception cref="ReplicationException">They are not noted down, or it cannot be told: the same may be tried again.</exception>
    public async Task AddAsync(IReadOnlyCollection<AuditRecord> orders, CancellationToken cancellationToken)
    {
        Batch mine;
        lock (_gate)
        {
            mine = _next;
            mine.Orders.AddRange(orders);
        }

        await _turn.TakeAsync(cancellationToken);
        try
        {
            if (mine == _next)
                await WriteNextAsync(mine);
        }
        finally
        {
            _turn.Release();
        }

        if (mine.Failure is { } failure)
            throw new QuorumUnavailableException(failure);
    }

    /// <summary>Reads a page: the newest ones, or an earlier full one.</summary>
    /// <param name="page">Counts from 1; <see langword="null"/> for the newest ones.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public Task<AuditPage> ReadAsync(long? page, CancellationToken cancellationToken) =>
        (page is { } number ? PageAt(number) : _newest).ReadAsync(cancellationToken);

    /// <summary>Reads everything and finds what was changed or cut.</summary>
    /// <param name="known">What somebody wrote down of an earlier time; the last order that this process saw is always compared.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public async Task<TrailFindings> VerifyAsync(AuditCheckpoint? known, CancellationToken cancellationToken)
    {
        // Remembered first: what is added meanwhile is no contradiction.
        var marks = new[] { known, memory.Read() }.OfType<AuditCheckpoint>().ToList();
        var newest = await _newest.ReadAsync(cancellationToken);
        var (problems, next, hash) = (new List<string>(), AuditPage.Empty.First, AuditPage.Empty.Before);
        for (var number = 1L; number <= newest.Pages + 1; number++)
        {
            var page = number > newest.Pages ? newest : await PageAt(number).ReadAsync(cancellationToken);
            problems.AddRange(page.Check(next, hash));
            problems.AddRange(marks.Where(mark => page.Entries.Any(entry => entry.Number == mark.Number && entry.Hash != mark.Hash))
                .Select(mark => $"Audit entry {mark.Number}, or an earlier one, has changed since it was last seen."));
            (next, hash) = (page.Last + 1, page.LastHash);
        }

        problems.AddRange(marks.Where(mark => mark.Number > newest.Last)
            .Select(mark => $"Audit entries {newest.Last + 1} to {mark.Number} were seen before and have been truncated."));
        return new TrailFindings(new AuditCheckpoint(newest.Last, newest.LastHash), [.. problems.Distinct()]);
    }

    /// <summary>Reads the newest page for somebody who writes none.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public static Task<AuditPage> ReadNewestAsync(DocumentPool documents, CancellationToken cancellationToken) =>
        NewestOf(documents).ReadAsync(cancellationToken);

    /// <summary>Reads a full page for somebody who writes none.</summary>
    /// <exception cref="ReplicationException">It cannot be told now.</exception>
    public static Task<AuditPage> ReadPageAsync(DocumentPool documents, long number, CancellationToken cancellationToken) =>
        PageOf(documents, number).ReadAsync(cancellationToken);

    /// <summary>Lays a trail into regions that have none, as it was kept elsewhere; one that is there stays.</summary>
    /// <param name="documents">The registers.</param>
    /// <param name="entries">All of it, oldest first.</param>
    /// <param name="cancellationToken">Stops it; it may be begun again.</param>
    /// <exception cref="ReplicationException">It is not all there.</exception>
    public static async Task BringBackAsync(DocumentPool documents, IReadOnlyList<AuditEntry> entries, CancellationToken cancellationToken)
    {
        var page = AuditPage.Empty;
        foreach (var entry in entries)
        {
            if (page.IsFull)
            {
                var full = page;
                await PageOf(documents, full.Pages + 1).ChangeAsync(former => former.Entries.Count == 0 ? full : former, cancellationToken);
                page = full.Next();
            }

            page = page with { Entries = [.. page.Entries, entry] };
        }

        await NewestOf(documents).ChangeAsync(former => former.Last == 0 && page.Last > 0 ? page : former, cancellationToken);
    }

    private static SharedDocument<AuditPage> NewestOf(DocumentPool documents) => new(documents, "trust/orders/newest", AuditPage.Empty);

    private static SharedDocument<AuditPage> PageOf(DocumentPool documents, long number) => new(documents, $"trust/orders/pages/{number:D8}", AuditPage.Empty);

    private SharedDocument<AuditPage> PageAt(long number) => PageOf(documents, number);

    private async Task WriteNextAsync(Batch batch)
    {
        lock (_gate)
            _next = new Batch();
        try
        {
            // Nobody's own cancellation may stop it: the orders of others are in it.
            await WriteAsync(batch.Orders, CancellationToken.None);
            batch.Failure = null;
        }
        catch (ReplicationException exception)
        {
            batch.Failure = exception.Message;
        }
    }

    private async Task WriteAsync(List<AuditRecord> orders, CancellationToken cancellationToken)
    {
        for (var done = 0; done < orders.Count;)
        {
            var count = 0;
            var written = await _newest.ChangeAsync(
                page =>
                {
                    // Decided anew after each lost race: who was faster may have taken the room that was counted on.
                    (var longer, count) = page.Add(orders[done..]);
                    return page.IsFull ? null : longer;
                },
                cancellationToken);
            if (written is null)
                await TurnPageAsync(cancellationToken);
            else
                await RememberAsync(written, cancellationToken);
            done += count;
        }
    }

    // A full page changes no more, so whoever turns it writes the same.
    private async Task TurnPageAsync(CancellationToken cancellationToken)
    {
        var full = await _newest.ReadAsync(cancellationToken);
        if (!full.IsFull)
            return;
        var page = await PageAt(full.Pages + 1).ChangeAsync(former => former.Entries.Count == 0 ? full : former, cancellationToken);
        if (page?.LastHash != full.LastHash)
            throw new CorruptReplicasException($"Page {full.Pages + 1} of the audit log already exists with different entries.");
        await _newest.ChangeAsync(newest => newest.Pages == full.Pages && newest.IsFull ? newest.Next() : newest, cancellationToken);
    }

    private async Task RememberAsync(AuditPage newest, CancellationToken cancellationToken)
    {
        var (mark, seen) = (new AuditCheckpoint(newest.Last, newest.LastHash), memory.Read());
        LogNoted(mark.Number, mark.Hash);
        if (seen is not null && !await HoldsAsync(newest, seen, cancellationToken))
        {
            LogCut(seen, mark.Number);
            meter.AddCut();
            if (seen.Number >= mark.Number)
                return;
        }

        memory.Write(mark);
    }

    // Whoever writes everything anew can make it as long as it was.
    private async Task<bool> HoldsAsync(AuditPage page, AuditCheckpoint mark, CancellationToken cancellationToken)
    {
        for (var number = page.Pages; number > 0 && mark.Number < page.First - 1; number--)
            page = await PageAt(number).ReadAsync(cancellationToken);
        return page.HashOf(mark.Number) == mark.Hash;
    }

    [LoggerMessage(5401, LogLevel.Information, "Audit entry {Number} was written; its hash is {Hash}.")]
    private partial void LogNoted(long number, string hash);

    [LoggerMessage(5402, LogLevel.Error,
        "The audit log was truncated or rewritten: it contained {Seen} (pass this to pim audit verify --known) and now ends at {Number}. "
        + "Find out who had write access to the regions.")]
    private partial void LogCut(AuditCheckpoint seen, long number);

    private sealed class Batch
    {
        public List<AuditRecord> Orders { get; } = [];

        /// <summary>Why they are not noted down; <see langword="null"/> once they are.</summary>
        public string? Failure { get; set; } = "The writer of the audit entry failed.";
    }
}

/// <summary>What came of reading all orders.</summary>
/// <param name="Newest">How far the trail reaches.</param>
/// <param name="Problems">What was changed or cut; none if it is intact.</param>
internal sealed record TrailFindings(AuditCheckpoint Newest, IReadOnlyList<string> Problems);
