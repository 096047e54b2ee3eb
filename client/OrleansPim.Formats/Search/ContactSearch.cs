using OrleansPim.Formats.Fields;

namespace OrleansPim.Formats.Search;

/// <summary>Decides which parts of a contact are searched, and what a typed text searches for. Pure.</summary>
internal static class ContactSearch
{
    private const int MaximumSearched = 2_000;
    private const int MaximumWords = 8;

    /// <summary>The text in which a <see cref="SearchWord"/> is looked for: the words in plain capitals, and the digits of each number.</summary>
    public static string IndexOf(ContactFields contact)
    {
        string[] names = [contact.Name, contact.Given, contact.Family, contact.Nickname, contact.Company, contact.Job];
        var reach = contact.Phones.Concat(contact.Mails).Select(value => value.Text);
        var groups = contact.Categories.Take(ContactFields.MaximumValues).Select(name => ItemTitle.Shorten(name));
        var addresses = contact.Addresses.SelectMany(address => address.Parts.Prepend(address.Addition)).Where(part => part.Length > 0);
        var index = SearchWords.IndexOf(ItemTitle.Cut(string.Join(' ', [.. names, .. reach, .. groups, .. addresses, contact.Note]), MaximumSearched));
        return string.Join(' ', contact.Phones.Select(number => string.Concat(ItemTitle.Shorten(number.Text).Where(char.IsAsciiDigit))).Prepend(index));
    }

    /// <summary>The words that a contact must have. A number is found however its country is written.</summary>
    public static SearchWord[] WordsOf(string text)
    {
        text = ItemTitle.Shorten(text);
        var number = text.Any(char.IsLetter) ? string.Empty : ContactKey.NumberOf(text).TrimStart('0');
        return number.Length > 0 ? [new SearchWord(number, number)] : [.. SearchWords.Of(text).Take(MaximumWords)];
    }
}
