using OrleansPim.Formats.Editing;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Gives instances their own components on behalf of a message, within limits, so that other people cannot inflate an event.</summary>
internal static class AddedOverrides
{
    /// <summary>No override is added to an event that has this many.</summary>
    public const int MaximumOverrides = 200;

    /// <summary>No override is added that would make the event larger. This is half of the longest event that is scheduled.</summary>
    private const int MaximumBytes = 512 * 1024;

    /// <summary>The same for a guest's reply.</summary>
    private const int MaximumBytesForReplies = 256 * 1024;

    /// <summary>Leaves room for the organizer's own edits.</summary>
    private const int MaximumLines = ContentLineReader.MaximumLines * 3 / 4;

    /// <summary>The room for replies is divided by the number of guests, but by no more than this.</summary>
    private const int MaximumShares = 4;

    /// <summary>The property that names the guest towards whose share an override counts.</summary>
    private const string GuestProperty = "X-PIM-ADDED-FOR";

    /// <summary>Its value in an override that remains of one of the organizer's own.</summary>
    private const string NoGuest = "-";

    /// <summary>Skips the keys that have an override, that the series does not have, or that exceed a limit.</summary>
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
