namespace OrleansPim.ClusterTests.Regressions;

/// <summary>A bug of a line or two that the drill plants in a copy of the product's source.</summary>
/// <param name="Name">What is wrong. It is also the name of the switch.</param>
/// <param name="Place">The part that has the bug, which decides the drills that try it.</param>
/// <param name="Edits">The changes of the source.</param>
internal sealed record Regression(string Name, RegressionPlace Place, params RegressionEdit[] Edits)
{
    /// <summary>The reason for the stop after a failed check.</summary>
    public const string FailedCheck = "failed a check";

    /// <summary>
    /// The reasons for the stop after a failed check of a read. A gateway reports its failed checks and its samples of reads separately, so the judge may
    /// see a withheld response in a sample first.
    /// </summary>
    public const string FailedReadCheck = FailedCheck + "|A response to a read differs";

    /// <summary>What a subscriber does before the regression is switched on.</summary>
    public Func<Owner, Task> PrepareAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>What a subscriber does to meet the regression, apart from syncing.</summary>
    public Func<Owner, Task> TriggerAsync { get; init; } = _ => Task.CompletedTask;

    /// <summary>The number of subscribers who do that.</summary>
    public int Owners { get; init; } = 2;

    /// <summary>Whether those subscribers are created after the regression is switched on.</summary>
    public bool NeedsNewOwners { get; init; }

    /// <summary>Whether only the comparison with the old version finds it, so that a single node does not.</summary>
    public bool NeedsRollout { get; init; }

    /// <summary>A pattern for the reason of the rollout's stop; <see langword="null"/> if a check only discards the result and raises the alert.</summary>
    public string? StopReason { get; init; } = FailedCheck;

    /// <summary>Why nothing stops it on a single node; <see langword="null"/> if something does.</summary>
    public KnownMiss? Miss { get; init; }
}

/// <summary>One change of one source file.</summary>
/// <param name="File">Relative to the checkout.</param>
/// <param name="Original">C# tokens that occur there exactly once, or once in <see cref="Method"/>. White space and comments are ignored.</param>
/// <param name="Changed">
/// Text to put in their place. <c>REGRESSION</c> in it is true while the regression is switched on. Evaluating it then records that the regression has run,
/// so put it last in its condition.
/// </param>
internal sealed record RegressionEdit(string File, string Original, string Changed)
{
    /// <summary>The method that has the tokens, if they occur more than once in the file.</summary>
    public string? Method { get; init; }
}

/// <summary>A regression that damages data without an alert. Reverting its version must still restore the previous data.</summary>
/// <param name="Item">The name of the only item that it damages.</param>
/// <param name="Reason">Why no check can see it.</param>
internal sealed record KnownMiss(string Item, string Reason);

/// <summary>Where a regression runs. The portal and the client library run in the gateway.</summary>
internal enum RegressionPlace
{
    Silo,
    Gateway,
    Collector,
    Pruner,
    Vault,
}

/// <summary>The regressions that must not cost a subscriber any data.</summary>
internal static class RegressionCatalog
{
    public static IReadOnlyList<Regression> All { get; } = [.. KnownRegressions.All, .. BlindRegressions.All];

    public static Regression Named(string name) => All.Single(regression => regression.Name == name);

    public static TheoryData<string> NamesOf(Func<Regression, bool> isChosen) => [.. All.Where(isChosen).Select(regression => regression.Name)];
}
