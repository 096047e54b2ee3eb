using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Adds the overrides that a message about single instances of a series needs, within limits, so that senders cannot inflate an event.</summary>
internal static class AddedOverrides
{
    /// <summary>No override is added to an event that has this many.</summary>
    public const int MaximumOverrides = 200;

    /// <summary>No override is added that would make the event larger. This is half of the longest event that is scheduled.</summary>
    private const int MaximumBytes = 512 * 1024;

    /// <summary>The lower size limit for overrides that a guest's reply adds.</summary>
    private const int MaximumBytesForReplies = 256 * 1024;

    /// <summary>Leaves room for the organizer's own edits.</summary>
    private const int MaximumLines = ContentLineReader.MaximumLines * 3 / 4;

    /// <summary>Each guest gets a share of the overrides that replies may add: their limit divided by the number of guests, but by no more than this.</summary>
    private const int MaximumShares = 4;

    /// <summary>The property that names the guest towards whose share an override counts.</summary>
    private const string GuestProperty = "X-PIM-ADDED-FOR";

    /// <summary>The property's value if the override replaces one that the organizer made, and so counts towards no share.</summary>
    private const string NoGuest = "-";

    /// <summary>Adds an override for each key (the instant of a <c>RECURRENCE-ID</c>) that is in the series and has none, up to the limits.</summary>
    public static ScheduledEvent Add(ScheduledEvent series, IEnumerable<DateTime> keys) => Add(series, keys, MaximumOverrides, MaximumBytes);

    /// <summary>The same for the instances that a guest has answered, within that guest's share.</summary>
    public static ScheduledEvent AddForReply(ScheduledEvent series, IEnumerable<DateTime> keys, string guest)
    {
        if (series.Master is not { } master)
            return series;
        var length = master.Component.Lines.Where(line => !RuleEdit.IsOfSeries(line)).Sum(line => line.Source.Length);
        var shares = Math.Clamp(master.Guests.Count(one => one.Key != series.OwnAddress), 1, MaximumShares);
        var share = Math.Max(1, Math.Min(MaximumOverrides, MaximumBytesForReplies / length) / shares);
        var used = series.Overrides.Values.Count(part => part.Component.Find(GuestProperty)?.Text == guest);
        var complete = Add(series, keys, share - used, MaximumBytesForReplies);
        return complete.Edit(edit =>
        {
            foreach (var part in complete.Parts.Where(part => series.PartOf(part.Key) is null))
                edit.Set(part.Component, GuestProperty, guest);
        });
    }

    /// <summary>Whether a reply has added an override.</summary>
    public static bool IsForReply(EventPart part) => part.Component.Find(GuestProperty) is not null;

    /// <summary>Marks an override that only holds answers. It counts towards the same share as the one that it replaces, if that had one.</summary>
    public static void CopyMark(BodyEdit edit, EventPart old, EventPart part) =>
        edit.Set(part.Component, GuestProperty, old.Component.Find(GuestProperty)?.Text ?? NoGuest);

    private static ScheduledEvent Add(ScheduledEvent series, IEnumerable<DateTime> keys, int maximumCount, int maximumBytes) => series.Edit(edit =>
    {
        var (bytes, lines) = (series.Body.Length, series.Body.AsSpan().Count((byte)'\n'));
        var missing = keys.Distinct().Where(key => series.PartOf(key) is null).Select(series.OverrideOf).OfType<byte[]>();
        foreach (var added in missing.Take(Math.Min(maximumCount, MaximumOverrides - series.Overrides.Count)))
        {
            (bytes, lines) = (bytes + added.Length, lines + added.AsSpan().Count((byte)'\n'));
            if (bytes > maximumBytes || lines > MaximumLines)
                return;
            edit.AddBefore(series.Calendar.Root.End!, added);
        }
    });
}
