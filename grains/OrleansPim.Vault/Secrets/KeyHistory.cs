namespace OrleansPim.Vault.Secrets;

/// <summary>Every key and region list that a deployment has had. Immutable.</summary>
/// <remarks>
/// Histories only grow, and <see cref="Merge"/> gives the same entries in any order. So no writer can take away what another has added, whatever its settings.
/// </remarks>
/// <param name="Format">The version of the format.</param>
/// <param name="WrittenAt">When it last changed.</param>
/// <param name="ConfigurationVersion">The version of the regions' configuration at that time; 0 if it is unknown.</param>
/// <param name="Entries">The entries, including those of kinds that only a newer version knows.</param>
internal sealed record KeyHistory(int Format, DateTimeOffset WrittenAt, long ConfigurationVersion, IReadOnlyList<KeyHistoryEntry> Entries)
{
    /// <summary>The format that this version writes.</summary>
    public const int CurrentFormat = 1;

    /// <summary>The history without entries.</summary>
    public static KeyHistory Empty { get; } = new(CurrentFormat, default, 0, []);

    /// <summary>The entries of a kind, the most recently used first.</summary>
    public IEnumerable<KeyHistoryEntry> Of(string kind) =>
        Entries.Where(entry => entry.Kind == kind).OrderByDescending(entry => entry.CurrentSince).ThenByDescending(entry => entry.FirstSeen);

    /// <summary>The current values of a kind; empty if none is current.</summary>
    public IReadOnlyList<string> Current(string kind) => Of(kind).FirstOrDefault() is { CurrentSince: not null } entry ? entry.Values : [];

    /// <summary>All values of a kind, the most recently used first.</summary>
    public IEnumerable<string> All(string kind) => Of(kind).SelectMany(entry => entry.Values).Distinct(StringComparer.Ordinal);

    /// <summary>Whether merging another history would add nothing to the entries.</summary>
    public bool Covers(KeyHistory other) => other.Entries.All(theirs => Entries.Any(ours => ours.Is(theirs.Kind, theirs.Values)
        && ours.FirstSeen <= theirs.FirstSeen && (theirs.CurrentSince is null || ours.CurrentSince >= theirs.CurrentSince)));

    /// <summary>The union of both histories, with the date and the configuration version of the later one.</summary>
    public KeyHistory Merge(KeyHistory other) => other.Entries.Aggregate(
        other.WrittenAt > WrittenAt ? other with { Entries = Entries } : this, (history, entry) => history.With(entry));

    /// <summary>Adds an entry, or extends the dates of an equal one.</summary>
    public KeyHistory With(KeyHistoryEntry entry)
    {
        KeyHistoryEntry[] same = [entry, .. Entries.Where(other => other.Is(entry.Kind, entry.Values))];
        var merged = entry with { FirstSeen = same.Min(one => one.FirstSeen), CurrentSince = same.Max(one => one.CurrentSince) };
        return this with { Entries = [.. Entries.Where(other => !other.Is(entry.Kind, entry.Values)), merged] };
    }

    /// <summary>Records the values that a process uses as the current ones of their kind.</summary>
    /// <param name="kind">The kind.</param>
    /// <param name="values">The values.</param>
    /// <param name="usedSince">Since when the process has them. Former values become current again only if that is after the last change.</param>
    /// <param name="now">The current time.</param>
    /// <remarks>Because of that condition, a running process with outdated settings never undoes a change, and the current values do not alternate.</remarks>
    public KeyHistory WithCurrent(string kind, IReadOnlyList<string> values, DateTimeOffset usedSince, DateTimeOffset now)
    {
        var changedAt = Of(kind).FirstOrDefault()?.CurrentSince;
        if (Current(kind).SequenceEqual(values) || (changedAt >= usedSince && Entries.Any(entry => entry.Is(kind, values))))
            return this;
        return With(new KeyHistoryEntry(kind, values, now) { CurrentSince = After(changedAt, now) });
    }

    /// <summary>Adds values that are not in use, each unless an entry has it.</summary>
    public KeyHistory WithFormer(string kind, IEnumerable<string> values, DateTimeOffset now) =>
        values.Except(All(kind), StringComparer.Ordinal).Aggregate(this, (history, value) => history.With(new KeyHistoryEntry(kind, [value], now)));

    /// <summary>The current time, or just after an earlier one if the clock went back.</summary>
    public static DateTimeOffset After(DateTimeOffset? earlier, DateTimeOffset now) =>
        earlier is { Year: < 9999 } last && last >= now ? last.AddMilliseconds(1) : now;
}

/// <summary>Values that a deployment has used together.</summary>
/// <param name="Kind">One of <see cref="KeyKinds"/>.</param>
/// <param name="Values">The values.</param>
/// <param name="FirstSeen">When a backup first saw them.</param>
internal sealed record KeyHistoryEntry(string Kind, IReadOnlyList<string> Values, DateTimeOffset FirstSeen)
{
    /// <summary>When they last became the current ones; <see langword="null"/> if they were never seen in use.</summary>
    public DateTimeOffset? CurrentSince { get; init; }

    /// <summary>Whether the entry has this kind and these values.</summary>
    public bool Is(string kind, IReadOnlyList<string> values) => Kind == kind && Values.SequenceEqual(values);
}

/// <summary>The kinds of entries. Those that are files of a data folder have the file's name.</summary>
internal static class KeyKinds
{
    /// <summary>The integrity keys of a process, in its order.</summary>
    public const string Integrity = "record.key";

    /// <summary>The file with a single node's further integrity keys. The history has them under <see cref="Integrity"/>.</summary>
    public const string FormerIntegrity = "former.keys";

    public const string SyncToken = "sync-token.key";

    public const string NodeToken = "admin.token";

    /// <summary>A former recovery key, which a pruning needs to delete the files that it locks.</summary>
    public const string Recovery = "recovery.keys";

    /// <summary>A region list. Each value is a name, a kind of storage and a location, separated by spaces.</summary>
    public const string Regions = "regions";

    /// <summary>Where the deployment keeps its secrets.</summary>
    public const string Holder = "holder";
}
