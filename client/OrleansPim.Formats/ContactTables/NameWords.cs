using OrleansPim.Formats.Unicode;

namespace OrleansPim.Formats.ContactTables;

/// <summary>Tells a full name from a part of one, in a column that is just called "Name".</summary>
internal static class NameWords
{
    /// <summary>Whether a heading leaves open which name its column has.</summary>
    public static bool IsPlainHeading(string heading) => PlainWords.Split(heading) is ["NAME" or "NAAM" or "NAMN" or "NAVN"];

    /// <summary>Whether a name has all words of a part. "Petersen" and "Müller-Peter" do not have "Peter".</summary>
    public static bool Holds(string name, string part) => !Split(part).Except(Split(name), StringComparer.OrdinalIgnoreCase).Any();

    /// <summary>Whether a name has all words of a part, and further ones.</summary>
    public static bool Extends(string name, string part) => Holds(name, part) && Split(name).Length > Split(part).Length;

    private static string[] Split(string name) => name.Replace(',', ' ').Split(default(char[]), StringSplitOptions.RemoveEmptyEntries);
}
