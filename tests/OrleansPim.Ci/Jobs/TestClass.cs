namespace OrleansPim.Ci.Jobs;

/// <summary>Those tests of a class that one selection takes.</summary>
/// <param name="Assembly">The path of the test program.</param>
/// <param name="FullName">The name of the class, with its namespace.</param>
/// <param name="Selection">Which of its tests.</param>
/// <param name="IsHeavy">Whether one of them needs both cores, as a cluster under load does.</param>
internal sealed record TestClass(string Assembly, string FullName, Selection Selection, bool IsHeavy)
{
    /// <summary>The option without which xunit would miss a trait that only some rows of a theory have.</summary>
    public const string WithTheoryRows = "-preEnumerateTheories";

    /// <summary>Whether its tests only compute, with no timeout, so that they can wait for a processor indefinitely.</summary>
    public bool IsBackground { get; init; }

    /// <summary>The project's name without the prefix that all have, such as <c>Node.Tests</c>.</summary>
    public string Project => Path.GetFileNameWithoutExtension(Assembly)["OrleansPim.".Length..];

    public string Namespace => FullName[..FullName.LastIndexOf('.')];

    /// <summary>The name of its result. Several projects share namespaces, so it includes the project.</summary>
    public string Name => $"{Project} {FullName}{Selection.Suffix}";
}

/// <summary>A set of tests outside <c>dotnet test</c>, defined by the values of their trait <c>Category</c>.</summary>
/// <param name="Category">The value that a test has.</param>
/// <param name="Except">A value that it must not have.</param>
/// <param name="Suffix">What distinguishes the name of a result from that of the same class in another selection.</param>
internal sealed record Selection(string Category, string? Except, string Suffix)
{
    public static Selection Timed { get; } = new("Timed", Except: null, " (timed)");

    public static Selection Promise { get; } = new("Promise", Except: null, " (promise)");

    public static Selection Slow { get; } = new("Slow", Except: Timed.Category, string.Empty);

    /// <summary>The filter for xunit's command line.</summary>
    public IReadOnlyList<string> Arguments =>
        Except is null ? ["-trait", $"Category={Category}"] : ["-trait", $"Category={Category}", "-trait-", $"Category={Except}"];

    public bool Takes(IReadOnlyList<string> categories) => categories.Contains(Category) && !categories.Contains(Except);
}
