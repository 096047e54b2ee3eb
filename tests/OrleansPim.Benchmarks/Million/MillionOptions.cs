using System.Globalization;

namespace OrleansPim.Benchmarks.Million;

/// <summary>The command line of <see cref="MillionBenchmark"/>.</summary>
internal sealed record MillionOptions
{
    public const string Usage =
        "million [--accounts 1000000] [--realistic 300] [--interval-seconds 300] [--heap-mebibytes 3584] [--keep FOLDER] [--node FOLDER]";

    /// <summary>The changes a second, and as many polls, in all other steps. It is the same at each size, so that the times of two sizes compare.</summary>
    public const double SteadyRate = 5;

    /// <summary>The accounts with five contacts each.</summary>
    public int Accounts { get; init; } = 1_000_000;

    /// <summary>The further accounts with a realistic history and photos.</summary>
    public int Realistic { get; init; } = 300;

    /// <summary>The time between backup runs.</summary>
    public TimeSpan Interval { get; init; } = TimeSpan.FromMinutes(5);

    /// <summary>The heap limit of the node and the restore. Without one, a node's caches grow with the machine's memory.</summary>
    public long HeapBytes { get; init; } = 3_584L << 20;

    /// <summary>The folder that keeps the node and the progress, so that a later run continues after the last finished step.</summary>
    public string? Keep { get; init; }

    /// <summary>The folder of another build's <c>OrleansPim.Silo.dll</c>; <see langword="null"/> for this build.</summary>
    public string? Node { get; init; }

    /// <summary>The changes a second, and as many polls, while the backup's lag is measured: 70 for a million accounts.</summary>
    public double FullRate => Math.Max(SteadyRate, 70e-6 * Accounts);

    /// <returns><see langword="null"/> if the arguments are wrong.</returns>
    public static MillionOptions? Parse(string[] arguments)
    {
        var options = new MillionOptions();
        foreach (var pair in arguments.Chunk(2))
            options = pair is [var name, var value] ? options?.With(name, value) : null;
        return options;
    }

    private MillionOptions? With(string name, string value)
    {
        var number = int.TryParse(value, CultureInfo.InvariantCulture, out var parsed) ? parsed : -1;
        return (name, number) switch
        {
            ("--accounts", > 0) => this with { Accounts = number },
            ("--realistic", >= 0) => this with { Realistic = number },
            ("--interval-seconds", >= 10) => this with { Interval = TimeSpan.FromSeconds(number) },
            ("--heap-mebibytes", >= 256) => this with { HeapBytes = (long)number << 20 },
            ("--keep", _) => this with { Keep = Path.GetFullPath(value) },
            ("--node", _) => this with { Node = Path.GetFullPath(value) },
            _ => null,
        };
    }
}
