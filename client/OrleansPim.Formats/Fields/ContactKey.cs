using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.Fields;

/// <summary>What <see cref="Duplicates"/> compares of a contact, normalized so that it does not depend on the program that wrote it.</summary>
/// <param name="Name">Its words in plain capitals, sorted.</param>
/// <param name="Numbers">Their last digits.</param>
/// <param name="Mails">In capitals.</param>
/// <param name="Birthday">If it is known.</param>
/// <param name="IsGroup">Whether it is a list of other contacts.</param>
/// <param name="Mark">Stands for this contact in the <paramref name="Others"/> of another one.</param>
/// <param name="Others">The marks of the contacts that the subscriber has declared to be different people.</param>
internal sealed record ContactKey(string Name, string[] Numbers, string[] Mails, Birthday? Birthday, bool IsGroup, string Mark, string Others)
{
    /// <summary>How many digits from the end tell a number, however its country is written.</summary>
    private const int TellingDigits = 8;

    public static ContactKey Of(ContactFields contact, (string Mark, string Others) exclusion)
    {
        var name = contact.Given.Length + contact.Family.Length > 0 ? $"{contact.Given} {contact.Family}" : contact.Name;
        return new(
            string.Join(' ', PlainWords.Split(ItemTitle.Shorten(name)).Order(StringComparer.Ordinal)),
            [.. contact.Phones.Select(phone => NumberOf(phone.Text)).Where(number => number.Length > 0).Distinct()],
            [.. contact.Mails.Select(mail => ItemTitle.Shorten(mail.Text).ToUpperInvariant()).Distinct()],
            contact.Birthday,
            contact.IsGroup,
            exclusion.Mark,
            exclusion.Others);
    }

    /// <summary>The digits that tell a phone number from others.</summary>
    public static string NumberOf(string text) => new([.. text.Take(ItemTitle.MaximumLength).Where(char.IsAsciiDigit).TakeLast(TellingDigits)]);
}
