using System.Collections.Concurrent;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Reads one caller's recent entries of the audit log, and keeps the full pages of the last day in memory.</summary>
/// <remarks>
/// A full page never changes, and the page after it names its last hash. So a count reads only the newest page, however many actions programs have run.
/// For a program, only the actions that count towards its daily limit are kept, so that limit bounds their number. Thread-safe.
/// </remarks>
internal sealed class RecentActions(AuditLog log)
{
    /// <summary>The longest period that is asked for.</summary>
    public static readonly TimeSpan LongestPeriod = TimeSpan.FromDays(1);

    private readonly ConcurrentDictionary<string, Page> _byLastHash = new(StringComparer.Ordinal);

    /// <summary>Returns the entries of a caller in a period before a time, and any later ones, newest first.</summary>
    /// <exception cref="ReplicationException">The log cannot be read now.</exception>
    public async Task<List<AuditRecord>> ReadAsync(string by, DateTimeOffset now, TimeSpan period, CancellationToken cancellationToken)
    {
        var (found, since) = (new List<AuditRecord>(), now - period);
        var page = Page.Of(await log.ReadAsync(null, cancellationToken));
        while (true)
        {
            found.AddRange(page.ByCaller[by].Where(record => record.At > since));

            // The search ends only at a page whose entries are all too old, because a single old entry may have been logged late.
            if (page.Previous == 0 || page.Newest <= since)
                return found;
            page = await ReadBeforeAsync(page, now, cancellationToken);
        }
    }

    private async ValueTask<Page> ReadBeforeAsync(Page next, DateTimeOffset now, CancellationToken cancellationToken)
    {
        if (_byLastHash.TryGetValue(next.Before, out var known))
            return known;
        var read = await log.ReadAsync(next.Previous, cancellationToken);
        var page = Page.Of(read);
        foreach (var old in _byLastHash.Where(pair => pair.Value.Newest < now - LongestPeriod))
            _byLastHash.TryRemove(old);
        if (read.LastHash == next.Before && read.Pages == next.Previous - 1)
            _byLastHash[next.Before] = page;
        return page;
    }

    /// <summary>The part of a page that the limits need.</summary>
    /// <param name="Previous">The number of the page before it; 0 if there is none.</param>
    /// <param name="Before">The last hash of that page.</param>
    /// <param name="Newest">The latest time of its entries; <see langword="null"/> if it has none.</param>
    /// <param name="ByCaller">Its entries, newest first.</param>
    private sealed record Page(long Previous, string Before, DateTimeOffset? Newest, ILookup<string, AuditRecord> ByCaller)
    {
        public static Page Of(AuditPage page)
        {
            var records = page.Entries.Reverse().Select(entry => entry.Read()).OfType<AuditRecord>().ToList();
            var kept = records.Where(record => record.Role != OperatorRole.Program || record.HurtsMany)
                .Select(record => record with { Request = string.Empty, Why = null, Before = null });
            var newest = page.Entries.Count == 0 ? (DateTimeOffset?)null : records.Select(record => record.At).DefaultIfEmpty().Max();
            return new Page(page.Pages, page.Before, newest, kept.ToLookup(record => record.By, StringComparer.Ordinal));
        }
    }
}
