namespace OrleansPim.Silo.Regions.Start;

/// <summary>Decides, from what was remembered and what was found, whether a node may start, and as what.</summary>
/// <param name="Action">What to do.</param>
/// <param name="Reason">For a refusal what is wrong and what to do about it, for a console; otherwise why, for the log.</param>
/// <remarks>Pure. The one mistake that must be impossible is to take lost data for a fresh machine.</remarks>
internal sealed record StartDecision(StartAction Action, string Reason)
{
    /// <summary>What every advice to start empty after a total loss must include.</summary>
    public const string PhoneProtection =
        "If you start without the data, keep the sync token key (sync-token.key) and set Pim:Gateway:AfterTotalLoss=true, so that a phone's old sync token "
        + "puts its empty account on hold. Clients without sync tokens, such as vdirsyncer, may still delete their items: have subscribers export them "
        + "before you give out new passwords (docs/disaster-recovery.md, \"Start again after a total loss\").";

    /// <summary>Whether all stores are gone that once were there, so that only a copy apart from them helps.</summary>
    public bool IsAllLost { get; private init; }

    /// <summary>Decides.</summary>
    /// <param name="memory">What an earlier start left behind; <see langword="null"/> if there is no such file.</param>
    /// <param name="regions">The configured regions, in order.</param>
    /// <param name="findings">What was found in the place of each.</param>
    public static StartDecision Decide(NodeMemory? memory, IReadOnlyList<string> regions, IReadOnlyList<StoreFinding> findings)
    {
        if (memory is not null)
            return DecideLaterStart(memory, regions, findings);
        if (findings.Contains(StoreFinding.Inhabited))
            return new(StartAction.Resume, "The node has no record of a first start, but its stores hold subscribers.");
        if (findings.Contains(StoreFinding.Unreadable))
        {
            return Refuse(
                $"This looks like a first start, but {Those(StoreFinding.Unreadable, regions, findings)} cannot be read and may hold data. "
                + "Make every region readable, then start again.");
        }

        return new(StartAction.Form, "No region holds a subscriber, and no earlier start is recorded.");
    }

    /// <summary>Tells whether every store is gone, so that there is nothing left to serve or to rebuild from.</summary>
    public static bool IsEverythingLost(IEnumerable<StoreFinding> findings) =>
        findings.All(finding => finding is StoreFinding.Missing or StoreFinding.Empty);

    private static StartDecision DecideLaterStart(NodeMemory memory, IReadOnlyList<string> regions, IReadOnlyList<StoreFinding> findings)
    {
        if (!memory.Regions.SequenceEqual(regions, StringComparer.Ordinal))
        {
            return Refuse(
                $"Pim:Regions names {string.Join(", ", regions)}, but this node was formed with {string.Join(", ", memory.Regions)}. "
                + "Regions cannot be renamed, reordered or removed by editing the configuration, and two may be added only while a quorum responds. "
                + "Use `pim region replace` or `pim region resize`, and remove a region from the settings when that has finished.");
        }

        if (IsEverythingLost(findings))
        {
            var refusal = Refuse(
                $"All region stores ({string.Join(", ", regions)}) are missing or empty, but this node has served from them since {memory.FormedAt:u}. "
                + "It does not start empty, because phones would then delete their own copies. Restore the regions' folders or containers "
                + "(at least a quorum of them) from where they were moved, or from a backup. Only if you intend to discard all data: "
                + "take the precautions below, remove node.json and witness from the data folder, and start again.");
            return refusal with { IsAllLost = true };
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
    /// <summary>Create the stores and their configuration: nothing was ever acknowledged here. Also finishes a first start that broke off.</summary>
    Form,

    /// <summary>Serve what is there; a store that is missing is remade and refilled from the others.</summary>
    Resume,

    /// <summary>Stop, and tell a person.</summary>
    Refuse,
}
