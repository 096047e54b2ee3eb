namespace OrleansPim.Silo.Security.Audit;

/// <summary>A page of consecutive audit entries: either the current page or a full one, which is immutable.</summary>
/// <param name="Pages">How many full pages come before.</param>
/// <param name="First">The number of its first entry.</param>
/// <param name="Before">The hash of the entry before that.</param>
/// <param name="Entries">The entries.</param>
internal sealed record AuditPage(long Pages, long First, string Before, IReadOnlyList<AuditEntry> Entries)
{
    /// <summary>The most entries of a page.</summary>
    public const int MaximumCount = 128;

    /// <summary>A page with more characters than these takes no further entry.</summary>
    public const int FullLength = 128 * 1024;

    /// <summary>The page of an empty log.</summary>
    public static AuditPage Empty { get; } = new(0, 1, string.Empty, []);

    /// <summary>The number of the newest entry; 0 if there is none.</summary>
    public long Last => First + Entries.Count - 1;

    /// <summary>The hash of the newest entry.</summary>
    public string LastHash => Entries.Count > 0 ? Entries[^1].Hash : Before;

    /// <summary>The hash of an entry on this page or of the entry just before it; otherwise <see langword="null"/>.</summary>
    public string? HashOf(long number) => number == First - 1 ? Before : Entries.FirstOrDefault(entry => entry.Number == number)?.Hash;

    /// <summary>Whether a new page has to be begun.</summary>
    public bool IsFull => Entries.Count >= MaximumCount || Entries.Sum(entry => (long)entry.Text.Length) >= FullLength;

    /// <summary>Appends actions until the page is full, skipping those that it already has.</summary>
    /// <returns>The new page, and how many of the actions it now contains.</returns>
    public (AuditPage Page, int Count) Add(IReadOnlyList<AuditRecord> orders)
    {
        var (page, known) = (this, Entries.Select(entry => entry.Read()?.Id).ToHashSet());
        for (var count = 0; count < orders.Count; count++)
        {
            // An earlier attempt may have succeeded without a response. Its entry counts as added even if the page is now full.
            if (!known.Add(orders[count].Id))
                continue;
            if (page.IsFull)
                return (page, count);
            page = page with { Entries = [.. page.Entries, AuditEntry.After(page.LastHash, page.Last + 1, orders[count])] };
        }

        return (page, orders.Count);
    }

    /// <summary>The new page after this full one.</summary>
    public AuditPage Next() => new(Pages + 1, Last + 1, LastHash, []);

    /// <summary>Verifies the hash chain from the expected first number and previous hash, and describes each violation.</summary>
    public IEnumerable<string> Check(long first, string before)
    {
        if (First != first || Before != before)
            yield return $"Audit entries from {Math.Min(First, first)} onward were removed or replaced.";
        for (var (index, hash) = (0, Before); index < Entries.Count; hash = Entries[index++].Hash)
        {
            if (Entries[index].Number != First + index || !Entries[index].Follows(hash))
                yield return $"Audit entry {First + index} was altered.";
        }
    }
}
