using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Ci.Results;

namespace OrleansPim.Ci.Jobs;

/// <summary>Test classes of one project and selection, which run one after the other in one process.</summary>
/// <remarks>They share the compiled code and the fixtures. A class is charged with all time since the previous one ended, so fixtures count too.</remarks>
internal sealed class ClassBatch(IReadOnlyList<TestClass> classes) : Job(classes[0].Name, CommandFor(classes))
{
    private readonly Dictionary<string, Tally> _tallies = classes.ToDictionary(one => one.FullName, _ => new Tally());
    private string _currentClass = classes[0].FullName;
    private string? _currentTest;
    private Cost _charged;

    public override IReadOnlyList<string> ResultNames => [.. classes.Select(one => one.Name)];

    private Tally Current => _tallies[_currentClass];

    public override string? Read(string line, Func<Cost> measure)
    {
        if (TryParse(line) is not { } message)
            return line;
        switch (message.Type)
        {
            case "test-class-starting":
                _currentClass = message.TestClassName!;
                return null;
            case "test-starting":
                _currentTest = message.TestDisplayName;
                return $"started: {_currentTest}";
            case "test-passed":
                Current.Passed++;
                return $"passed in {message.ExecutionTime:0.0} s\n{message.Output}".TrimEnd();
            case "test-skipped":
                return Fail($"skipped: {_currentTest}\n{message.Reason}");
            case "test-not-run":
                return Fail($"did not run: {_currentTest}");
            case "test-finished":
                _currentTest = null;
                return null;
            case "test-class-finished":
                Charge(measure());
                Current.HasEnded = true;
                return null;
            default:
                // A failed test, a failed cleanup and an unhandled exception all carry messages.
                return message.Messages is null ? null : Fail(Describe(message));
        }
    }

    public override IReadOnlyList<Result> Finish(JobEnd end)
    {
        Charge(end.Cost);
        var hasFailure = _tallies.Values.Any(tally => tally.Failures.Count > 0);
        var isExplained = hasFailure && _tallies.Values.All(tally => tally.HasEnded);
        if (end.Problem is not null && !isExplained)
            Fail($"failed: {_currentTest ?? _currentClass}\nIts process {end.Problem}");
        return [.. classes.Select(ResultOf)];
    }

    private static string[] CommandFor(IReadOnlyList<TestClass> classes) =>
    [
        "dotnet", classes[0].Assembly, "-reporter", "json", "-noColor", "-parallelMode", "none", TestClass.WithTheoryRows,
        .. classes[0].Selection.Arguments,
        .. classes.SelectMany(one => new[] { "-class", one.FullName }),
    ];

    private static Message? TryParse(string line)
    {
        var start = line.IndexOf("{\"$type\"", StringComparison.Ordinal);
        if (start < 0)
            return null;
        try
        {
            return JsonSerializer.Deserialize<Message>(line[start..]);
        }
        catch (JsonException)
        {
            // The line is logged instead. If it reported a failure, so does the exit code.
            return null;
        }
    }

    private string Describe(Message failure) =>
        string.Join('\n', [$"failed: {_currentTest ?? _currentClass}", .. failure.Messages!, .. failure.StackTraces ?? [], failure.Output]);

    private string Fail(string description)
    {
        Current.Failures.Add(description);
        return description;
    }

    private void Charge(Cost total)
    {
        Current.Cost += total - _charged;
        _charged = total;
    }

    private Result ResultOf(TestClass testClass)
    {
        var tally = _tallies[testClass.FullName];
        var isComplete = tally.HasEnded && tally.Passed > 0;
        if (!isComplete && tally.Failures.Count == 0)
            tally.Failures.Add($"did not run: {testClass.Name}");
        return new Result(testClass.Name, tally.Cost, tally.Passed, tally.Failures);
    }

    private sealed class Tally
    {
        public Cost Cost { get; set; }

        public int Passed { get; set; }

        public bool HasEnded { get; set; }

        public List<string> Failures { get; } = [];
    }

    /// <summary>A line of xunit's JSON reporter. Each type of message has only some of these members.</summary>
    private sealed record Message(
        [property: JsonPropertyName("$type")] string Type,
        string? TestClassName,
        string? TestDisplayName,
        double? ExecutionTime,
        string? Reason,
        string?[]? Messages,
        string?[]? StackTraces,
        string? Output);
}
