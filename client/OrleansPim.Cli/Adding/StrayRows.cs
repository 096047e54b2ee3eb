using System.Text.RegularExpressions;
using OrleansPim.Formats.ContactTables;

namespace OrleansPim.Cli.Adding;

/// <summary>Finds captions above and below a list of customer numbers, in any language: they are valid ids, but hardly subscribers.</summary>
internal sealed partial class StrayRows
{
    /// <summary>With more words than this, the list mixes numbers and logins.</summary>
    private const int MaximumWords = 4;

    private readonly List<ListLine> _words = [];
    private ListLine? _last;
    private string? _prefix;
    private int _numbers, _firstNumber, _lastNumber;
    private bool _isMixed;

    /// <summary>Adds the next valid line.</summary>
    public void Add(ListLine line)
    {
        _last = line;
        if (_isMixed)
            return;
        if (Number().Match(line.Subscriber.Id) is { Success: true } number)
        {
            _isMixed = (_prefix ??= number.Groups["prefix"].Value) != number.Groups["prefix"].Value;
            (_firstNumber, _lastNumber) = (_numbers++ == 0 ? line.Line : _firstNumber, line.Line);
            return;
        }

        _words.Add(line);
        _isMixed = _words.Count > MaximumWords;
    }

    /// <summary>The lines that look like captions, each with the text that does. A line with an e-mail address is a subscriber.</summary>
    public IEnumerable<(ListLine Line, string Caption)> Find()
    {
        var areCaptions = !_isMixed && _numbers >= Math.Max(_prefix is "" ? 1 : 2, _words.Count)
            && _words.TrueForAll(word => word.Line < _firstNumber || word.Line > _lastNumber);
        var strays = areCaptions ? _words.ConvertAll(word => (Line: word, Caption: word.TypedId)) : [];

        // The id column of a row of totals may hold the count.
        if (_last is { Subscriber.Profile: { Name: { } name, Phone: null } } && _last.Line == _lastNumber && CellText.IsTotal(name))
            strays.Add((_last, name));
        return strays.Where(stray => stray.Line.Subscriber.Profile?.Email is null && !stray.Line.TypedId.Contains('@', StringComparison.Ordinal));
    }

    [GeneratedRegex("^(?<prefix>[a-z]{0,4})[._+-]?[0-9][0-9._-]*$")]
    private static partial Regex Number();
}
