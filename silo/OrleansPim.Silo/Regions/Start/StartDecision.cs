namespace OrleansPim.Silo.Regions.Start;

/// <summary>Decides from the node's first-start record and the state of the stores whether to initialize, resume or refuse to start.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Reason">The reason. For a refusal, <c>pim doctor</c> supplies the next step.</param>
/// <remarks>Pure. It must never mistake lost data for a new installation.</remarks>
internal sealed record StartDecision(StartAction Action, string Reason)
{
    /// <summary>Chooses the start action.</summary>
    /// <param name="memory">The record of the first start; <see langword="null"/> if there is none.</param>
    /// <param name="regions">The configured regions, in order.</param>
    /// <param name="findings">The state of each region's store.</param>
    public static StartDecision Decide(NodeMemory? memory, IReadOnlyList<string> regions, IReadOnlyList<StoreFinding> findings)
    {
        if (memory is not null)
            return DecideLaterStart(memory, regions, findings);
        if (findings.Contains(StoreFinding.Inhabited))
            return new(StartAction.Resume, "The node has no record of a first start, but its stores hold subscribers.");
        if (findings.Contains(StoreFinding.Unreadable))
            return Refuse($"This looks like a first start, but {Those(StoreFinding.Unreadable, regions, findings)} cannot be read and may hold data.");

        return new(StartAction.Form, "No region holds a subscriber, and no earlier start is recorded.");
    }

    /// <summary>Tells whether every store is gone, so that there is nothing left to serve or to rebuild from.</summary>
    public static bool IsEverythingLost(IEnumerable<StoreFinding> findings) =>
        findings.All(finding => finding is StoreFinding.Missing or StoreFinding.Empty);

    /// <summary>Explains that the settings list other regions than an earlier start.</summary>
    public static string DescribeOtherRegions(NodeMemory memory, IReadOnlyList<string> regions) =>
        $"The settings list {string.Join(", ", regions)}, but this node was formed with {string.Join(", ", memory.Regions)}. "
        + "Only `pim region replace` and `pim region resize` change the regions.";

    private static StartDecision DecideLaterStart(NodeMemory memory, IReadOnlyList<string> regions, IReadOnlyList<StoreFinding> findings)
    {
        if (!memory.Regions.SequenceEqual(regions, StringComparer.Ordinal))
            return Refuse("Pim:Regions lists other regions than this node has served from.");
        if (IsEverythingLost(findings))
        {
            return Refuse(
                $"All region stores ({string.Join(", ", regions)}) are missing or empty, but this node has served from them since {memory.FormedAt:u}.");
        }

        return new(StartAction.Resume, "An earlier start initialized the regions.");
    }

    private static StartDecision Refuse(string reason) => new(StartAction.Refuse, reason);

    private static string Those(StoreFinding finding, IReadOnlyList<string> regions, IReadOnlyList<StoreFinding> findings) =>
        string.Join(" and ", regions.Where((_, index) => findings[index] == finding));
}

/// <summary>What a start does with the region stores.</summary>
internal enum StartAction
{
    /// <summary>Create the stores and their configuration: no write was ever acknowledged. This also completes an interrupted first start.</summary>
    Form,

    /// <summary>Serve the existing data. A missing store is recreated and rebuilt from the others.</summary>
    Resume,

    /// <summary>Exit with a message for the operator.</summary>
    Refuse,
}
