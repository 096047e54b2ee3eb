using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Formats.Scheduling;

/// <summary>Repeats the other guests' answers of a component in a property. An upload thus says which answers its writer has read.</summary>
/// <remarks>
/// A reply leaves the schedule tag as it is, and Android drops unknown parameters, but clients return unknown properties. Each entry is a digest of an address
/// and the number of an answer. A guest without an entry has not answered. Until somebody has, the event has no mark.
/// </remarks>
internal sealed class AnswerMark
{
    private const string Property = "X-PIM-ANSWERS", NoAnswers = "-";
    private const int DigestLength = 8;

    private static readonly string[] Answers = [Guest.NeedsAction, "ACCEPTED", Guest.Declined, "TENTATIVE", "DELEGATED"];

    private readonly Dictionary<string, string> _answers = new(StringComparer.Ordinal);

    /// <summary>Reads the mark of a component, and skips malformed entries.</summary>
    public AnswerMark(EventPart part)
    {
        IsMissing = !IsIn(part);
        foreach (var entry in (part.Component.Find(Property)?.Text ?? string.Empty).Split(' ').Where(entry => entry.Length == DigestLength + 1))
        {
            if (Answers.ElementAtOrDefault(entry[^1] - '0') is { } answer)
                _answers[entry[..DigestLength]] = answer;
        }
    }

    public bool IsMissing { get; }

    public static bool IsIn(EventPart part) => part.Component.Find(Property) is not null;

    public static bool IsIn(ScheduledEvent? version) => version is not null && version.Parts.Any(IsIn);

    /// <summary>Makes the mark of each component say its present answers.</summary>
    public static ScheduledEvent Set(ScheduledEvent version) => version.Edit(edit =>
    {
        // An override without a mark would count as one that a client has derived from the master.
        var empty = version.Parts.Any(part => part.Guests.Any(HasAnswered)) ? NoAnswers : string.Empty;
        foreach (var part in version.Parts)
        {
            var answered = part.Guests.DistinctBy(guest => guest.Key).Where(HasAnswered);
            var entries = answered.Select(guest => $"{DigestOf(guest)}{Array.IndexOf(Answers, guest.Answer)}").Order(StringComparer.Ordinal);
            edit.Set(part.Component, Property, string.Join(' ', entries.DefaultIfEmpty(empty)));
        }

        bool HasAnswered(Guest guest) => guest.Key != version.OwnAddress && guest.Answer != Guest.NeedsAction;
    });

    public string AnswerOf(Guest guest) => IsMissing ? Guest.NeedsAction : _answers.GetValueOrDefault(DigestOf(guest), Guest.NeedsAction);

    private static string DigestOf(Guest guest) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(guest.Key)), 0, DigestLength / 2);
}
