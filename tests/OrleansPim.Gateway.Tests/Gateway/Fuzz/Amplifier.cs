using System.Text;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Tests.Gateway.Fuzz;

/// <summary>Makes long inputs of many short parts, for each of which a careless reader creates an object.</summary>
/// <param name="samples">Inputs that are good.</param>
/// <param name="tokens">Texts that begin a new part.</param>
internal sealed class Amplifier(IReadOnlyList<string> samples, IReadOnlyList<string> tokens)
{
    /// <summary>The approximate length of an input, in characters. What a reader allocates for any input is small beside it.</summary>
    public const int Length = 128 * 1024;

    /// <summary>Just below the limits on the parameters of a line and on the values of a parameter, and as many as fit.</summary>
    private static readonly int[] Counts = [0, 60, 990, Length, Length];

    public static string Repeat(string text, int count) => new StringBuilder().Insert(0, text, count).ToString();

    /// <summary>Repeats a text up to <see cref="Length"/>.</summary>
    public static string Fill(string text) => Repeat(text, Math.Max(1, Length / text.Length));

    /// <summary>The input of a seed, always the same: a token is repeated within a line, and then that line is repeated, perhaps with the next ones.</summary>
    public byte[] Make(ulong seed)
    {
        var random = new SeededRandom(seed);
        var lines = random.Pick(samples).Split('\n');
        var first = random.Next(lines.Length - 1);
        var end = Math.Min(first + (random.Chance(0.8) ? 1 : 2 + random.Next(5)), lines.Length - 1);
        var (line, token) = (lines[first], random.Pick(tokens));
        int[] places = [.. Enumerable.Range(0, line.Length).Where(index => !char.IsAsciiLetterOrDigit(line[index])), line.Length];
        lines[first] = line.Insert(random.Pick(places), Repeat(token, Math.Min(random.Pick(Counts), Length / token.Length)));
        return Encoding.UTF8.GetBytes(Join(lines[..first]) + Fill(Join(lines[first..end])) + Join(lines[end..^1]));

        static string Join(string[] some) => string.Concat(some.Select(one => $"{one}\n"));
    }
}
