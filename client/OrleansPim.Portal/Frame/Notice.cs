using System.Globalization;
using OrleansPim.Client.Sharing;

namespace OrleansPim.Portal.Frame;

/// <summary>What a form did, as the next page tells it. It travels in that page's address, where nobody can read it.</summary>
/// <param name="Title">What happened.</param>
/// <param name="Text">A sentence more.</param>
/// <param name="Undo">How it is taken back.</param>
internal sealed record Notice(string Title, string? Text, Undo? Undo)
{
    /// <summary>Its name in an address.</summary>
    public const string Parameter = "done";

    private const int MaximumLength = 300;

    /// <summary><c>done</c>, or <c>wrong</c> for what did not work.</summary>
    public string Kind { get; init; } = "done";

    /// <summary>A second form, for a step that may follow. It needs a label.</summary>
    public Undo? Offer { get; init; }

    /// <summary>With texts for which an address has room, whatever names are in them.</summary>
    public Notice Shortened() => this with { Title = Shorten(Title), Text = Text is null ? null : Shorten(Text) };

    /// <summary>The beginning of a text that is longer than some characters.</summary>
    public static string Shorten(string text, int length = MaximumLength) => text.Length <= length ? text : text[..(char.IsHighSurrogate(text[length - 1]) ? length - 1 : length)] + '…';
}

/// <summary>The form that takes something back. Besides its fields it sends <c>back</c>, the address of the page on which it stood.</summary>
/// <param name="Action">Where it goes.</param>
/// <param name="Fields">What it sends.</param>
internal sealed record Undo(string Action, IReadOnlyDictionary<string, string> Fields)
{
    /// <summary>Where changes of the history are undone.</summary>
    public const string OfHistory = "/history/undo";

    /// <summary>The field that narrows a span to some of its entries: <c>12-14,17-17</c>.</summary>
    public const string RunsField = "runs";

    /// <summary>For how many runs an address has room.</summary>
    public const int MaximumRuns = 100;

    /// <summary>What its button says, if not "Undo".</summary>
    public string? Label { get; init; }

    /// <summary>Points an undo of entries at the ledger that has them.</summary>
    /// <param name="shares">From <see cref="Visit.ChangedShares"/>.</param>
    /// <returns><see langword="null"/> if the entries are in several ledgers. The history then offers each part.</returns>
    public Undo? In(IReadOnlyCollection<CollectionId?> shares)
    {
        if (Action != OfHistory || shares.FirstOrDefault(one => one is not null) is not { } share)
            return this;
        var span = Fields["changes"].Split('-', 3);
        var fields = new Dictionary<string, string>(Fields) { ["changes"] = $"{span[0]}-{span[1]}-{SharedHistory.AuthorOf(share)}" };
        return shares.Count == 1 ? this with { Fields = fields } : null;
    }

    /// <summary>Of one change.</summary>
    public static Undo Of(Visit visit, long sequence) => Of(visit.Author, sequence, sequence);

    /// <summary>Of what somebody did from one entry to another; what others did in between stays.</summary>
    public static Undo Of(DeviceId author, long first, long last) => new(OfHistory, new Dictionary<string, string>
    {
        ["changes"] = string.Create(CultureInfo.InvariantCulture, $"{first}-{last}-{author}"),
    });

    /// <summary>Of some runs of entries, in any order; what lies between them stays, also if the same browser did it.</summary>
    /// <returns><see langword="null"/> if there are none, or more than <see cref="MaximumRuns"/> with something between them.</returns>
    public static Undo? Of(DeviceId author, IEnumerable<(long First, long Last)> entries)
    {
        var runs = new List<(long First, long Last)>();
        foreach (var run in entries.Order())
        {
            if (runs.Count > 0 && run.First <= runs[^1].Last + 1)
                runs[^1] = (runs[^1].First, Math.Max(runs[^1].Last, run.Last));
            else
                runs.Add(run);
        }

        if (runs.Count is 0 or > MaximumRuns)
            return null;
        var whole = Of(author, runs[0].First, runs[^1].Last);
        var text = string.Join(',', runs.Select(run => string.Create(CultureInfo.InvariantCulture, $"{run.First}-{run.Last}")));
        return whole with { Fields = new Dictionary<string, string>(whole.Fields) { [RunsField] = text } };
    }
}
