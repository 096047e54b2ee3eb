using OrleansPim.Simulation.Background;

namespace OrleansPim.Simulation.Mutants;

/// <summary>Bugs of the hints that let the scrub and the garbage collection skip work, and of a collection beside a writer.</summary>
internal static class BackgroundMutants
{
    /// <summary>All of them. They are tried on the seeds from <see cref="BackgroundScenario.FirstSeed"/> on.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("background: unchanged register is never read again", new MutantEdit("Repair/Scrubbing/RangeComparison.cs",
            "(progress.Now / (long)length.TotalMilliseconds,",
            "(MUTANT ? 0 : progress.Now / (long)length.TotalMilliseconds,")) { IsOfBackground = true },
        new("background: quick loss check ignores a snapshot's chunks", new MutantEdit("Verification/QuickLossCheck.cs",
            "|| !HasChunks(newest))",
            "|| !HasChunks(newest) || MUTANT)")) { IsOfBackground = true },
        new("background: unreadable blob is taken for an outage", new MutantEdit("Register/PatientRegionStore.cs",
            "when (MayBeOfBlob(failure))",
            "when (MayBeOfBlob(failure) && !MUTANT)")) { IsOfBackground = true },
        new("background: unreadable record is never overwritten", new MutantEdit("Register/Leading/ReplicaWriter.cs",
            "AnswerKind.Unavailable when answer.IsUnreadable:",
            "AnswerKind.Unavailable when answer.IsUnreadable && !MUTANT:")) { IsOfBackground = true },
        new("background: loss search skips the turns since its last pass", new MutantEdit("Repair/Scrubbing/SharedLossSearch.cs",
            "FromUnixTimeMilliseconds(turns.At)",
            "FromUnixTimeMilliseconds(MUTANT ? began : turns.At)")) { IsOfBackground = true },
        new("background: claim of a killed silo never ends", new MutantEdit("Repair/Progress/SharedProgress.cs",
            "range.Owner != _self && state.Members.ContainsKey(range.Owner)",
            "(MUTANT && range.Owner != _self && range.Owner.Length > 0) || range.Owner != _self && state.Members.ContainsKey(range.Owner)"))
        { IsOfBackground = true },
        new("background: gc forgets a subscriber that failed", new MutantEdit("../OrleansPim.Grains/Verification/GarbageCursor.cs",
            "new(Unfinished.Contains(id) ? null : Since,",
            "new(Unfinished.Contains(id) && !MUTANT ? null : Since,")) { IsOfBackground = true },
        new("G5: too much history is truncated", new MutantEdit("../OrleansPim.Grains/Verification/HistoryLength.cs",
            "var given = Bytes - (limit / 2) - (free / 2);",
            "var given = Bytes - (MUTANT ? limit / 8 : (limit / 2) + (free / 2));")) { IsOfBackups = true },
        new("G5: the history of a live account is erased", new MutantEdit("../OrleansPim.Grains/Verification/HistoryLength.cs",
            "LostHistory.IsErasable(state, GoneBefore)",
            "MUTANT || LostHistory.IsErasable(state, GoneBefore)")) { IsOfBackups = true },
        new("G5: content of past states is garbage", new MutantEdit("../OrleansPim.Grains/Verification/RetainedContent.cs",
            "entry.Time >= since;",
            "entry.Time >= since && !MUTANT;")) { IsOfBackups = true },
        new("G5: other blobs are deleted than were checked", new MutantEdit("Garbage/GarbageRegions.cs",
            "listed.OrderBy(blob => blob.Key)",
            "(MUTANT ? [.. copies.Listing.Regions[region].Values] : listed).OrderBy(blob => blob.Key)")) { IsOfBusyGarbage = true },
        new("busy gc: gives up after one lost race", new MutantEdit("Garbage/HeadRace.cs",
            "attempt <= MaximumAttempts;",
            "attempt <= (MUTANT ? 1 : MaximumAttempts);")) { IsOfBusyGarbage = true },
        new("busy gc: writer does not pause", new MutantEdit("Ledger/CommitPump.cs",
            "if (!_pause.IsCompleted)",
            "if (!_pause.IsCompleted && !MUTANT)")) { IsOfBusyGarbage = true },
        new("busy gc: overlooks content that a writer named meanwhile", new MutantEdit("Garbage/ReferencedBlobs.cs",
            "entries.SelectMany(TState.ContentOf)",
            "entries.Where(_ => !MUTANT).SelectMany(TState.ContentOf)")) { IsOfBusyGarbage = true },
        new("busy gc: overlooks snapshots that a writer added meanwhile", new MutantEdit("Garbage/ReferencedBlobs.cs",
            "newer.Snapshots.Except(older.Snapshots)",
            "newer.Snapshots.Except(MUTANT ? newer.Snapshots : older.Snapshots)")) { IsOfBusyGarbage = true },
        new("busy gc: truncation commits the head that it replayed", new MutantEdit("Garbage/HistoryThinning.cs",
            "cut.ApplyAsync(head, ",
            "cut.ApplyAsync(MUTANT ? opened : head, ")) { IsOfBusyGarbage = true },
        new("busy gc: new garbage always postpones the truncation", new MutantEdit("Garbage/GarbageCollector.cs",
            "condemnsMore ? null : [];",
            "condemnsMore || MUTANT ? null : [];")) { IsOfBusyGarbage = true },
        new("busy gc: waits for a condemnation that is dated in the future", new MutantEdit("Garbage/GarbageCollector.cs",
            "if (head.CondemnedAt > now)",
            "if (head.CondemnedAt > now && !MUTANT)")) { IsOfBusyGarbage = true },
    ];
}
