using System.Collections.Immutable;
using System.Text;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State;

/// <summary>The notices to the subscriber: how they are raised, stored and ended. No restore changes them. Pure.</summary>
/// <remarks>A feature adds <see cref="Raise"/> to the entry that causes a notice. <c>NoticeOutbox</c> applies the bounds, and has it mailed.</remarks>
internal static class NoticeState
{
    private const int MaximumTitleLength = 200, MaximumAddressLength = 400, MaximumAnswerLength = 20, MaximumNameLength = 64;
    private const int KnownChanges = (2 * (int)EventChanges.Status) - 1;

    public static ImmutableList<StoredNotice> Apply(ImmutableList<StoredNotice> notices, NoticesChanged change, EntryStamp stamp)
    {
        // An id is never reused, so a late dismissal removes no newer notice.
        var first = Math.Max(stamp.Sequence * 256, notices.IsEmpty ? 0 : notices[^1].Id + 1);
        return notices.RemoveAll(notice => change.RemovedKinds.Contains(notice.Kind) || change.RemovedIds.Contains(notice.Id))
            .ConvertAll(notice => change.SettledIds.Contains(notice.Id) ? new StoredNotice(notice) { IsMailDue = false } : notice)
            .AddRange(change.Notices.Select((notice, index) => new StoredNotice(Check(notice)) { Id = first + index }));
    }

    public static StoredNotice Check(StoredNotice notice) =>
        StoredShape.IsTime(notice.AtUnixMs) && IsDate(notice.WhenUnixMs) ? notice : throw StoredShape.Refuse("notice");

    /// <summary>The heap that a notice keeps, in bytes.</summary>
    public static long EstimateMemory(StoredNotice notice) => 300 + (sizeof(char) * notice.CalculateSize());

    public static StoredNotice? FindNotice(this SubscriberState state, NoticeKind kind) => state.Notices.Find(notice => notice.Kind == (int)kind);

    /// <summary>The mutation that adds a notice. A standing notice, which describes a lasting condition, replaces the earlier one of its kind.</summary>
    /// <param name="notice">Its texts may have any length and any characters.</param>
    /// <param name="usedBytes">For a notice about storage: how much of the quota is used.</param>
    public static Mutation Raise(AccountNotice notice, long usedBytes = 0)
    {
        var stored = new StoredNotice
        {
            Kind = (int)notice.Kind,
            AtUnixMs = notice.At.ToUnixTimeMilliseconds(),
            UsedBytes = usedBytes,
            Reason = (int)notice.Reason,
            Uid = notice.Uid is { Length: <= Formats.CalendarObject.MaximumUidLength } uid ? uid : string.Empty,
            Title = Clean(notice.Title, MaximumTitleLength),
            Address = Clean(notice.Address, MaximumAddressLength),
            Author = Clean(notice.Author, MaximumAddressLength),
            Text = Clean(notice.Text, AccountNotice.MaximumTextLength, hasLines: true),
            Answer = Clean(notice.Answer, MaximumAnswerLength),
            Count = notice.Count,
            IsAllDay = notice.IsAllDay,
            IsSeries = notice.IsSeries,
            Changes = (int)notice.Changes & KnownChanges,
            PersonName = Clean(notice.PersonName, MaximumNameLength),
            IsShortened = notice.IsShortened || notice.Text?.Length > AccountNotice.MaximumTextLength,
        };
        if (notice.When is { Year: > 1 and < 9999 } when)
            stored.WhenUnixMs = (notice.IsAllDay ? new DateTimeOffset(when.Date, TimeSpan.Zero) : when).ToUnixTimeMilliseconds();
        return new NoticesChanged { RemovedKinds = { notice.IsStanding ? [stored.Kind] : Array.Empty<int>() }, Notices = { stored } }.ToMutation();
    }

    /// <summary>The mutation that removes the notices of a kind. A mail that is still due is never sent.</summary>
    public static Mutation End(NoticeKind kind) => new NoticesChanged { RemovedKinds = { (int)kind } }.ToMutation();

    /// <summary>The mutation that removes all notices.</summary>
    public static Mutation Clear(SubscriberState state) =>
        new NoticesChanged { RemovedKinds = { state.Notices.Select(notice => notice.Kind).Distinct() } }.ToMutation();

    public static Mutation ToMutation(this NoticesChanged change) => new() { NoticesChanged = change };

    public static AccountNotice ToContract(this StoredNotice notice) =>
        new(Enum.IsDefined((NoticeKind)notice.Kind) ? (NoticeKind)notice.Kind : NoticeKind.Unknown, StateViews.ToTime(notice.AtUnixMs))
        {
            Id = notice.Id,
            Reason = Enum.IsDefined((NoticeReason)notice.Reason) ? (NoticeReason)notice.Reason : NoticeReason.None,
            Uid = notice.Uid,
            Title = notice.Title,
            Address = notice.Address,
            Author = notice.Author,
            Text = notice.Text,
            Answer = notice.Answer,
            Count = notice.Count,
            When = notice.HasWhenUnixMs ? DateTimeOffset.FromUnixTimeMilliseconds(notice.WhenUnixMs) : null,
            IsAllDay = notice.IsAllDay,
            IsSeries = notice.IsSeries,
            Changes = (EventChanges)(notice.Changes & KnownChanges),
            PersonName = notice.PersonName,
            IsShortened = notice.IsShortened,
        };

    private static bool IsDate(long unixMs) =>
        unixMs >= DateTimeOffset.MinValue.ToUnixTimeMilliseconds() && unixMs <= DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    // These texts are untrusted. Line breaks could imitate a line of the service, and bidirectional controls could reverse the words around them.
    private static string Clean(string? text, int length, bool hasLines = false)
    {
        var clean = new StringBuilder();
        foreach (var rune in (text ?? string.Empty).ReplaceLineEndings(hasLines ? "\n" : " ").EnumerateRunes())
        {
            if (clean.Length + rune.Utf16SequenceLength > length)
                break;
            if (rune.Value is not ((>= 0x202A and <= 0x202E) or (>= 0x2066 and <= 0x2069)))
                clean.Append(Rune.IsControl(rune) && rune.Value != '\n' ? " " : rune.ToString());
        }

        return clean.ToString().Trim();
    }
}
