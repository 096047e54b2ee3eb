using System.Collections.Concurrent;
using System.Globalization;
using System.Security.Cryptography;
using NodaTime;
using OrleansPim.Formats.Fields;
using OrleansPim.Outbound.Limits;
using OrleansPim.Pages;
using OrleansPim.Portal.Frame;
using ItipMessage = OrleansPim.Formats.Scheduling.ItipMessage;

namespace OrleansPim.Portal.Invitations;

/// <summary>What a guest without an account sees of an event.</summary>
/// <param name="Guest">The guest's address.</param>
/// <param name="Organizer">The organizer's address, after the name that the organizer has chosen.</param>
/// <param name="Text">The event.</param>
/// <param name="Answer">The guest's <c>PARTSTAT</c>.</param>
/// <param name="Sequence">The revision of the event, which rises with a new time.</param>
internal sealed record MailedInvitation(string Guest, string Organizer, InvitationText Text, string Answer, string Sequence)
{
    /// <summary>The zone of the times; <see langword="null"/> for whole days and floating times.</summary>
    public string? Zone { get; init; }

    /// <summary>Whether single dates of the series differ from what the page shows.</summary>
    public bool HasExceptions { get; init; }

    /// <summary>Whether an answer was refused, because the event has changed since the guest saw it.</summary>
    public bool HasChanged { get; init; }
}

/// <summary>Why there is no invitation to show.</summary>
/// <param name="Key">The key of the heading; the sentence below it is <c>key.text</c>.</param>
/// <param name="Title">The event's title, if it is known.</param>
internal sealed record MissingInvitation(string Key, string? Title = null);

/// <summary>The Yes, Maybe, No page of a guest who was invited by mail. Opening it changes nothing, because mail scanners open links.</summary>
internal sealed class MailedInvitationEndpoints(PimClient client, PageSupplies supplies, RequestIdSource requestIds) : IPortalArea
{
    /// <summary>The most requests of one client address in a minute.</summary>
    public const int MaximumRequests = 60;

    private const int MaximumClients = 65_536, MaximumTextLength = 5_000, MaximumDescriptions = 128;

    private readonly KeyedCounter<ClientAddress> _requests = new(TimeSpan.FromMinutes(1), MaximumClients, supplies.Time);

    // Cached, because parsing a request takes many times its length in memory. The organizer's grain returns the same bytes until the event changes.
    private readonly ConcurrentDictionary<(string Digest, string Guest, Language, RegionalFormat, LocalDate), Description> _descriptions = new();

    public void Map(PortalRoutes routes) => routes.MapSecret("/invitation/{token}", ServeAsync);

    private static IResult Refuse(Guest guest, int status, string key, string? title = null) =>
        guest.Show<MissingInvitationPage>(new MissingInvitation(key, title), status);

    private static IResult Unknown(Guest guest) => Refuse(guest, StatusCodes.Status404NotFound, "mailed.unknown");

    private static IResult Gone(Guest guest) => Refuse(guest, StatusCodes.Status410Gone, "mailed.gone");

    /// <summary>Describes a request in the event's own zone, since the guest's is not known.</summary>
    private static MailedInvitation? Describe(Guest guest, string address, byte[] request, ItipMessage message)
    {
        var zone = ReaderZone.Find(message.Zone) ?? DateTimeZone.Utc;
        var words = guest.Supplies.Vocabulary.For(guest.Words.Language, guest.Words.Format, zone, guest.Words.Now);
        if (InvitationText.ReadRequest(request, address, words) is not { } series)
            return null;
        var organizer = message.OrganizerName.Length > 0 ? $"{ItemTitle.Shorten(message.OrganizerName)} ({message.Organizer})" : message.Organizer ?? "";
        var answer = message.Attendees.FirstOrDefault(one => one.Address == address)?.Answer ?? string.Empty;
        var text = InvitationText.Of(words, series, series.Main, MaximumTextLength);
        return new(address, organizer, text with { Title = ItemTitle.Shorten(text.Title) }, answer, message.Sequence.ToString(CultureInfo.InvariantCulture))
        {
            Zone = message.Zone is null ? null : zone.Id,
            HasExceptions = series.Overrides.Any() || series.Main.Find("EXDATE") is not null,
        };
    }

    private Description FindDescription(Guest guest, string address, byte[] request)
    {
        var key = (Convert.ToHexString(SHA256.HashData(request)), address, guest.Words.Language, guest.Words.Format, guest.Words.Today);
        if (_descriptions.TryGetValue(key, out var known))
            return known;
        if (_descriptions.Count >= MaximumDescriptions)
            _descriptions.Clear();
        return _descriptions[key] = ItipMessage.TryRead(request) switch
        {
            { Method: "CANCEL" } message => new(null, ItemTitle.Shorten(message.Summary)),
            var message => new(message is null ? null : Describe(guest, address, request, message), null),
        };
    }

    // Each POST is a request of its own. Under the form's id, a guest who returns to an earlier answer would get the first result, and change nothing.
    private async Task<IResult> AnswerAsync(Guest guest, SubscriberScheduling organizer, GuestToken token, MailedInvitation shown)
    {
        var answer = AnswerButtons.Read(guest);
        var outcome = guest.Field("sequence") != shown.Sequence
            ? GuestResponseOutcome.Outdated
            : await organizer.RespondAsync(requestIds.Next(), token, new GuestResponse { Answer = answer }, guest.Cancellation);
        return outcome switch
        {
            GuestResponseOutcome.Recorded => new SeeOther($"/invitation/{token}?answered=1&lang={guest.Words.Language.Code}#done"),
            GuestResponseOutcome.Outdated => guest.Show<MailedInvitationPage>(shown with { HasChanged = true }, StatusCodes.Status409Conflict),
            GuestResponseOutcome.EventGone => Gone(guest),
            GuestResponseOutcome.UnknownToken => Unknown(guest),
            GuestResponseOutcome.Limited => Refuse(guest, StatusCodes.Status429TooManyRequests, "mailed.limited"),
            _ => Refuse(guest, StatusCodes.Status422UnprocessableEntity, "mailed.unreadable"),
        };
    }

    private async Task<IResult> ServeAsync(Guest guest)
    {
        guest.OutageKey = "mailed.outage";
        var address = new ClientAddress(guest.Http.Connection.RemoteIpAddress);
        if (!_requests.TryTake(address, MaximumRequests))
        {
            guest.Http.Response.Headers.RetryAfter = Math.Ceiling(_requests.RemainingWindowOf(address).TotalSeconds).ToString(CultureInfo.InvariantCulture);
            return Refuse(guest, StatusCodes.Status429TooManyRequests, "mailed.too-often");
        }

        if (!GuestToken.TryParse(guest.Route("token"), out var token) || await client.FindInvitationAsync(token, guest.Cancellation) is not { } found)
            return Unknown(guest);
        if (found.Invitation is not { Guest: { } invited, Message: { } request })
            return found.Invitation.IsDetached ? Refuse(guest, StatusCodes.Status410Gone, "mailed.detached") : Gone(guest);
        var (invitation, cancelledTitle) = FindDescription(guest, invited, request);
        if (cancelledTitle is not null)
            return Refuse(guest, StatusCodes.Status410Gone, "mailed.cancelled", cancelledTitle);
        if (invitation is null)
            return Refuse(guest, StatusCodes.Status422UnprocessableEntity, "mailed.unreadable");
        return HttpMethods.IsPost(guest.Http.Request.Method)
            ? await AnswerAsync(guest, client.Operator.Scheduling(found.Organizer), token, invitation)
            : guest.Show<MailedInvitationPage>(invitation);
    }

    private sealed record Description(MailedInvitation? Invitation, string? CancelledTitle);
}
