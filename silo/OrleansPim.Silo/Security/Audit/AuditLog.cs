using OrleansPim.Clustering.Documents;
using OrleansPim.Replication;
using OrleansPim.Replication.Errors;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>The audit log: all admin actions, hash-chained and stored on a quorum.</summary>
/// <remarks>
/// <para>One register holds the newest page, and each full page has a register of its own. Invariants:</para>
/// <para>1. Entries are numbered from 1 without gaps, and each entry's hash covers the hash of its predecessor.</para>
/// <para>
/// 2. A full page never changes, and is archived in its own register before the newest page moves on. So a crash between the two writes loses nothing, and
/// concurrent processes archive the same content.
/// </para>
/// <para>
/// 3. Each process keeps the number and hash of the newest entry that it wrote, outside the regions (<see cref="AuditLogMemory"/>). The chain alone cannot
/// reveal a truncation or a complete rewrite; this checkpoint does.
/// </para>
/// <para>Thread-safe. Concurrent calls are written as one batch.</para>
/// </remarks>
internal sealed partial class AuditLog(DocumentPool documents, AuditLogMemory memory, AuditMeter meter, ILogger<AuditLog> logger)
{
    private readonly SharedDocument<AuditPage> _newest = NewestOf(documents);
    private readonly AsyncLock _writeLock = new();
    private readonly Lock _gate = new();
    private Batch _next = new();

    /// <summary>Appends admin actions to the log.</summary>
    /// <param name="records">The actions, in the order in which they were requested.</param>
    /// <param name="cancellationToken">Stops the wait. A concurrent or later call may still write the records.</param>
    /// <exception cref="ReplicationException">The write failed, or its outcome is unknown. The call may be repeated.</exception>
    public async Task AddAsync(IReadOnlyCollection<AuditRecord> records, CancellationToken cancellationToken)
    {
        Batch joined;
        lock (_gate)
        {
            joined = _next;
            joined.Records.AddRange(records);
        }

        await _writeLock.TakeAsync(cancellationToken);
        try
        {
            if (joined == _next)
                await WriteNextAsync(joined);
        }
        finally
        {
            _writeLock.Release();
        }

        if (joined.Failure is { } failure)
            throw new QuorumUnavailableException(failure);
    }

    /// <summary>Reads the newest page, or an archived one.</summary>
    /// <param name="page">The number of an archived page, from 1; <see langword="null"/> for the newest page.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">The page cannot be read now.</exception>
    public Task<AuditPage> ReadAsync(long? page, CancellationToken cancellationToken) =>
        (page is { } number ? PageAt(number) : _newest).ReadAsync(cancellationToken);

    /// <summary>Reads the whole log, and reports entries that were altered or truncated.</summary>
    /// <param name="known">A checkpoint that an operator saved earlier. This process's own checkpoint is always compared too.</param>
    /// <param name="cancellationToken">Stops the verification.</param>
    /// <exception cref="ReplicationException">The log cannot be read now.</exception>
    public async Task<TrailFindings> VerifyAsync(AuditCheckpoint? known, CancellationToken cancellationToken)
    {
        // The checkpoint is read before the log. Otherwise an entry that is appended in between would look truncated.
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

    /// <summary>Reads the newest page, for a caller that does not write to the log.</summary>
    /// <exception cref="ReplicationException">The page cannot be read now.</exception>
    public static Task<AuditPage> ReadNewestAsync(DocumentPool documents, CancellationToken cancellationToken) =>
        NewestOf(documents).ReadAsync(cancellationToken);

    /// <summary>Reads an archived page, for a caller that does not write to the log.</summary>
    /// <exception cref="ReplicationException">The page cannot be read now.</exception>
    public static Task<AuditPage> ReadPageAsync(DocumentPool documents, long number, CancellationToken cancellationToken) =>
        PageOf(documents, number).ReadAsync(cancellationToken);

    /// <summary>Restores the log from a backup. Pages that already exist in the regions are left unchanged.</summary>
    /// <param name="documents">The registers.</param>
    /// <param name="entries">All entries, oldest first.</param>
    /// <param name="cancellationToken">Stops the restore, which may be repeated.</param>
    /// <exception cref="ReplicationException">The restore is incomplete.</exception>
    public static async Task BringBackAsync(DocumentPool documents, IReadOnlyList<AuditEntry> entries, CancellationToken cancellationToken)
    {
        var pages = ToPages(entries);
        foreach (var full in pages.SkipLast(1))
            await PageOf(documents, full.Pages + 1).ChangeAsync(stored => stored.Entries.Count == 0 ? full : stored, cancellationToken);
        await NewestOf(documents).ChangeAsync(stored => stored.Last == 0 && pages[^1].Last > 0 ? pages[^1] : stored, cancellationToken);
    }

    /// <summary>Replaces the whole log, from its newest page to its oldest. Only <see cref="AuditLogMerge"/> may call it.</summary>
    /// <param name="documents">The registers.</param>
    /// <param name="entries">All entries, oldest first.</param>
    /// <param name="expected">The newest page as it was read.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="ReplicationException">An entry was added meanwhile, or the replacement is incomplete.</exception>
    public static async Task ReplaceAsync(DocumentPool documents, IReadOnlyList<AuditEntry> entries, AuditPage expected, CancellationToken cancellationToken)
    {
        var pages = ToPages(entries);
        var newest = pages[^1];
        if (await NewestOf(documents).ChangeAsync(Replace, cancellationToken) is null)
            throw new QuorumUnavailableException("An entry was added to the audit log while it was being merged with its backup.");
        foreach (var full in pages.SkipLast(1).Reverse())
        {
            var page = PageOf(documents, full.Pages + 1);
            await page.ChangeAsync(stored => stored.Entries.SequenceEqual(full.Entries) ? stored : full, cancellationToken);
        }

        AuditPage? Replace(AuditPage stored)
        {
            if (stored.Entries.SequenceEqual(newest.Entries))
                return stored;
            return stored.LastHash == expected.LastHash ? newest : null;
        }
    }

    private static List<AuditPage> ToPages(IReadOnlyList<AuditEntry> entries)
    {
        List<AuditPage> pages = [AuditPage.Empty];
        foreach (var entry in entries)
        {
            if (pages[^1].IsFull)
                pages.Add(pages[^1].Next());
            pages[^1] = pages[^1] with { Entries = [.. pages[^1].Entries, entry] };
        }

        return pages;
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
            // One caller's cancellation must not stop the write, because the batch contains the records of other callers.
            await WriteAsync(batch.Records, CancellationToken.None);
            batch.Failure = null;
        }
        catch (ReplicationException exception)
        {
            batch.Failure = exception.Message;
        }
    }

    private async Task WriteAsync(List<AuditRecord> records, CancellationToken cancellationToken)
    {
        for (var done = 0; done < records.Count;)
        {
            var count = 0;
            var written = await _newest.ChangeAsync(
                page =>
                {
                    // Runs again after each lost race, because the other writer may have filled the page.
                    (var extended, count) = page.Add(records[done..]);
                    return page.IsFull ? null : extended;
                },
                cancellationToken);
            if (written is null)
                await ArchiveFullPageAsync(cancellationToken);
            else
                await RememberAsync(written, cancellationToken);
            done += count;
        }
    }

    // Invariant 2.
    private async Task ArchiveFullPageAsync(CancellationToken cancellationToken)
    {
        var full = await _newest.ReadAsync(cancellationToken);
        if (!full.IsFull)
            return;
        var page = await PageAt(full.Pages + 1).ChangeAsync(stored => stored.Entries.Count == 0 ? full : stored, cancellationToken);
        if (page?.LastHash != full.LastHash)
            throw new CorruptReplicasException($"Page {full.Pages + 1} of the audit log already exists with different entries.");
        await _newest.ChangeAsync(newest => newest.Pages == full.Pages && newest.IsFull ? newest.Next() : newest, cancellationToken);
    }

    private async Task RememberAsync(AuditPage newest, CancellationToken cancellationToken)
    {
        var (mark, seen) = (new AuditCheckpoint(newest.Last, newest.LastHash), memory.Read());
        LogNoted(mark.Number, mark.Hash);
        if (seen is not null && !await ContainsAsync(newest, seen, cancellationToken))
        {
            LogCut(seen, mark.Number);
            meter.AddCut();
            if (seen.Number >= mark.Number)
                return;
        }

        memory.Write(mark);
    }

    // Compares the hash and not only the length, because an attacker can rewrite the log to its previous length.
    private async Task<bool> ContainsAsync(AuditPage page, AuditCheckpoint mark, CancellationToken cancellationToken)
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
        public List<AuditRecord> Records { get; } = [];

        /// <summary>Why the records were not written; <see langword="null"/> once they are.</summary>
        public string? Failure { get; set; } = "The writer of the audit entry failed.";
    }
}

/// <summary>The result of verifying the audit log.</summary>
/// <param name="Newest">The number and hash of the newest entry.</param>
/// <param name="Problems">The alterations and truncations that were found; empty if the log is intact.</param>
internal sealed record TrailFindings(AuditCheckpoint Newest, IReadOnlyList<string> Problems);
