using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Tests.Lifetimes.Checks;

/// <summary>One version of an item, or one state of an account's setting.</summary>
/// <param name="mark">Identifies it. The body of an item contains it.</param>
/// <param name="body">The bytes that were sent; <see langword="null"/> for a setting, or if the portal chose them.</param>
internal sealed partial class Value(string mark, byte[]? body = null)
{
    /// <summary>The value of an item that does not exist.</summary>
    public static Value Absent { get; } = new(string.Empty);

    public string Mark { get; } = mark;

    public byte[]? Body { get; } = body;

    public bool Exists => Mark.Length > 0;

    /// <summary>Whether a device may drop its last copy, because a person removed it or accepted the risk.</summary>
    public bool MayBeDropped { get; set; }

    /// <summary>Finds the mark in a body. A body without one gets a text that is no value's mark.</summary>
    public static string MarkOf(byte[] body)
    {
        var match = MarkPattern().Match(Encoding.Latin1.GetString(body));
        return match.Success ? match.Value : "a body without a mark";
    }

    public override string ToString() => Exists ? Mark : "nothing";

    [GeneratedRegex(@"mark-\d+")]
    private static partial Regex MarkPattern();
}
