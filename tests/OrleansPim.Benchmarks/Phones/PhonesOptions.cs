using System.Globalization;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Benchmarks.Phones;

/// <summary>The command line of <see cref="PhonesBenchmark"/>.</summary>
internal sealed record PhonesOptions
{
    public const string Usage =
        "phones [--beside FOLDER|plaintext|unscheduled] [--only cold,cold-polls,heap,overload,sustained] [--subscribers 300] [--seconds 600] "
        + "[--step-seconds 15] [--contacts 500] [--events 1000] [--changes 60]; at least 8 subscribers";

    private static readonly string[] AllParts = ["cold", "heap", "overload", "sustained"];

    /// <summary>The folder of another build's <c>OrleansPim.Silo.dll</c>, for the cold polls and writes.</summary>
    public string? Beside { get; init; }

    /// <summary>The parts to run.</summary>
    public IReadOnlyList<string> Parts { get; init; } = AllParts;

    public int Subscribers { get; init; } = 300;

    /// <summary>The length of the sustained run.</summary>
    public TimeSpan Duration { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The length of each step in the search for a capacity.</summary>
    public TimeSpan Step { get; init; } = TimeSpan.FromSeconds(15);

    public SubscriberShape Shape { get; init; } = new();

    /// <returns><see langword="null"/> if the arguments are wrong.</returns>
    public static PhonesOptions? Parse(string[] arguments) =>
        arguments.Chunk(2).Aggregate((PhonesOptions?)new PhonesOptions(), (options, pair) => pair is [var name, var value] ? options?.With(name, value) : null);

    private static bool IsPart(string name) => name == "cold-polls" || AllParts.Contains(name);

    private PhonesOptions? With(string name, string value)
    {
        var number = int.TryParse(value, CultureInfo.InvariantCulture, out var parsed) ? parsed : -1;
        return (name, number) switch
        {
            ("--beside", _) => this with { Beside = value },
            ("--only", _) when value.Split(',') is var parts && parts.All(IsPart) => this with { Parts = parts },
            ("--subscribers", >= 8) => this with { Subscribers = number },
            ("--seconds", > 0) => this with { Duration = TimeSpan.FromSeconds(number) },
            ("--step-seconds", > 0) => this with { Step = TimeSpan.FromSeconds(number) },
            ("--contacts", > 0) => this with { Shape = Shape with { Contacts = number } },
            ("--events", > 0) => this with { Shape = Shape with { Events = number } },
            ("--changes", >= 0) => this with { Shape = Shape with { Changes = number } },
            _ => null,
        };
    }
}
