using System.Globalization;

namespace OrleansPim.Tests.Lifetimes.Scripts;

/// <summary>The record of a lifetime: <c>node</c> or <c>cluster</c>, and then one step on each line. Any step can be left out.</summary>
internal sealed record Script(bool IsCluster, IReadOnlyList<Step> Steps)
{
    private const string Node = "node", Cluster = "cluster";

    public static Script Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        if (lines is not [Node or Cluster, ..])
            throw new FormatException($"A script begins with \"{Node}\" or \"{Cluster}\".");
        return new Script(lines[0] == Cluster, [.. lines.Skip(1).Select(Step.Parse)]);
    }

    public override string ToString() => string.Join('\n', Steps.Select(step => $"{step}").Prepend(IsCluster ? Cluster : Node));
}

/// <summary>One line of a script.</summary>
internal sealed record Step(string Verb, IReadOnlyList<string> Words)
{
    public static Step Parse(string line)
    {
        var words = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
        return new Step(words[0], words[1..]);
    }

    public int Number(int index) => int.Parse(Words[index], CultureInfo.InvariantCulture);

    public T Choice<T>(int index)
        where T : struct, Enum => Enum.Parse<T>(Words[index], ignoreCase: true);

    public override string ToString() => string.Join(' ', Words.Prepend(Verb));
}
