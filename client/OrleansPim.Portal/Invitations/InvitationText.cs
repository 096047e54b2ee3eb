using OrleansPim.Formats.Fields;
using OrleansPim.Formats.Rfc5545ICalendar;
using OrleansPim.Formats.Scheduling;
using OrleansPim.Pages;
using OrleansPim.Portal.Items;

namespace OrleansPim.Portal.Invitations;

/// <summary>What an invitation says, as plain text: its author may be a stranger.</summary>
/// <param name="Title">Empty if it has none.</param>
/// <param name="Facts">The time, the place and the note.</param>
internal sealed record InvitationText(string Title, IReadOnlyList<Fact> Facts)
{
    /// <param name="words">The reader's.</param>
    /// <param name="series">The event.</param>
    /// <param name="part">Its component to describe.</param>
    /// <param name="length">The most characters of a fact.</param>
    public static InvitationText Of(Words words, EventSeries series, Component part, int length)
    {
        var fields = series.FieldsOf(part) with { Attendees = [], Organizer = null, Reminders = [], IsPrivate = false };
        return new(fields.Title, [.. EventFacts.Of(words, series, fields).Select(fact => new Fact(fact.Label, ItemTitle.Cut(fact.Text, length)))]);
    }

    /// <inheritdoc cref="GuestAnswer.ReadRequest"/>
    public static EventSeries? ReadRequest(byte[] message, string recipient, Words words) =>
        GuestAnswer.ReadRequest(message, recipient, new DatabaseClock(words.Zone));
}
