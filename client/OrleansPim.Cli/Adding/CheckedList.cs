using System.Globalization;
using OrleansPim.Client.Administration;

namespace OrleansPim.Cli.Adding;

/// <summary>A subscriber list whose lines have all been validated before any subscriber is added.</summary>
/// <remarks>It keeps the ids only, and reads the table again for the rest.</remarks>
internal sealed class CheckedList
{
    /// <summary>The maximum number of lines of one kind that are reported individually.</summary>
    public const int MaximumTold = 20;

    private readonly ListTable _table;
    private readonly Dictionary<string, (int Line, int ProfileHash)> _first = new(StringComparer.Ordinal);
    private readonly HashSet<string> _disputed = new(StringComparer.Ordinal);
    private readonly List<string> _mistakes = [];
    private readonly List<string> _totals = [];
    private int _doubles;
    private int _capitals;
    private int _fractions;
    private int _twoNumbers;

    /// <summary>Validates every line.</summary>
    /// <exception cref="CliException">The table cannot be read.</exception>
    public CheckedList(ListTable table)
    {
        _table = table;
        var strays = new StrayRows();
        foreach (var line in table.Read())
        {
            if (line.Total is { } total)
                Skip(line, total);
            else if ((line.Mistake ?? Add(line)) is { } mistake)
                Refuse(line, mistake);
            else
                strays.Add(line);
        }

        foreach (var (line, caption) in strays.Find())
        {
            _disputed.Add(line.Subscriber.Id);
            Refuse(line, $"\"{caption}\" looks like a heading or a total among customer numbers. Delete the line. If it is a subscriber, add it separately.");
        }
    }

    /// <summary>How many subscribers can be added.</summary>
    public int Count => _first.Count - _disputed.Count;

    /// <summary>The number of invalid lines.</summary>
    public int Wrong { get; private set; }

    /// <summary>The errors of the first invalid lines, with their line numbers.</summary>
    public IReadOnlyList<string> Mistakes => _mistakes;

    /// <summary>The subscribers that can be added, without duplicates.</summary>
    public IEnumerable<NewSubscriber> Subscribers => _table.Read()
        .Where(line => line is { Mistake: null, Total: null } && LineOf(line.Subscriber.Id) == line.Line && !_disputed.Contains(line.Subscriber.Id))
        .Select(line => line.Subscriber);

    /// <summary>Returns the number of the first line that has an id.</summary>
    public int LineOf(string id) => _first[id].Line;

    /// <summary>Returns human-readable notes on the input that was ignored or normalized.</summary>
    public IEnumerable<string> Notes()
    {
        if (_table.LeftOut.ToList() is { Count: > 0 } columns)
            yield return $"Ignored columns: {string.Join(", ", columns)}.";
        if (_doubles > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"Duplicate lines (counted once): {_doubles:N0}.");
        if (_capitals > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"Ids converted to lower case: {_capitals:N0}.");
        if (_fractions > 0)
            yield return string.Create(CultureInfo.InvariantCulture, $"Ids read without a trailing .0: {_fractions:N0}.");
        if (_twoNumbers > 0)
        {
            yield return string.Create(CultureInfo.InvariantCulture, $"Ids of only digits with another phone: {_twoNumbers:N0}. ")
                + "Such an id counts as the account's phone number. If these are customer numbers, add a letter to them.";
        }

        if (_totals.Count > 0)
            yield return $"Ignored rows of totals: {string.Join(", ", _totals.Take(MaximumTold))}{(_totals.Count > MaximumTold ? ", ..." : ".")}";
    }

    // The phone may lack the country code.
    private static bool HasTwoNumbers(NewSubscriber subscriber)
    {
        if (subscriber.Profile?.Phone is not { } phone || !subscriber.Id.All(char.IsAsciiDigit))
            return false;
        var digits = string.Concat(phone.Replace("(0)", string.Empty, StringComparison.Ordinal).Where(char.IsAsciiDigit));
        return !subscriber.Id.EndsWith(digits.TrimStart('0'), StringComparison.Ordinal);
    }

    private void Skip(ListLine line, string total)
    {
        if (_totals.Count <= MaximumTold)
            _totals.Add(string.Create(CultureInfo.InvariantCulture, $"\"{total}\" (line {line.Line})"));
    }

    private void Refuse(ListLine line, string mistake)
    {
        if (++Wrong <= MaximumTold)
            _mistakes.Add(string.Create(CultureInfo.InvariantCulture, $"Line {line.Line}: {mistake}"));
    }

    // If two lines have the same id but different profiles, the id's owner is ambiguous, so neither line is added.
    private string? Add(ListLine line)
    {
        var (id, hash) = (line.Subscriber.Id, line.Subscriber.Profile?.GetHashCode() ?? 0);
        if (_first.TryAdd(id, (line.Line, hash)))
        {
            _capitals += line.TypedId.Any(char.IsUpper) ? 1 : 0;
            _fractions += line.HadFraction ? 1 : 0;
            _twoNumbers += HasTwoNumbers(line.Subscriber) ? 1 : 0;
            return null;
        }

        if (_first[id].ProfileHash == hash)
        {
            _doubles++;
            return null;
        }

        _disputed.Add(id);
        return string.Create(CultureInfo.InvariantCulture, $"{id} is also on line {LineOf(id)}, with a different name, address or number.");
    }
}
