namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of what a silo keeps of a subscriber whose activation has ended.</summary>
internal static class HomeMutants
{
    private const string Acquisition = "Register/Acquiring/Acquisition.cs";
    private const string Heads = "Ledger/HeadRegister.cs";
    private const string Keeper = "Ledger/Terms/TermKeeper.cs";
    private const string Register = "Ledger/Terms/TermRegister.cs";
    private const string Slice = "Ledger/Terms/KeptSlice.cs";
    private const string Grains = "../OrleansPim.Grains/";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        OfBallots("rule T1: a quorum that shows the resting ballot suffices", Acquisition,
            "is { } resting && IsUntouched(resting, highest, answers))",
            "is { } resting && (MUTANT ? answers.Take(quorum.Size).All(answer => answer.Record?.Promised == resting.Last.Ballot"
            + " && answer.Record.Accepted == resting.Last) : IsUntouched(resting, highest, answers)))"),
        OfBallots("rule T1: a higher promise is ignored", Acquisition,
            "&& highest == resting.Last.Ballot",
            "&& (MUTANT || highest == resting.Last.Ballot)"),
        OfBallots("rule T1: a resting ballot is copied", "Register/Acquiring/RestingBallots.cs",
            "return _newer.Remove(key, out var ballot) ||",
            "return (MUTANT ? _newer.TryGetValue(key, out var ballot) : _newer.Remove(key, out ballot)) ||"),

        // A real clock advances between the call's arrival and the opening. The simulated one does not, so the mutant adds that tick.
        OfBallots("rule T1: an acquisition without a request confirms the state", "Ledger/Ledger.cs",
            "= register.AcquiredAsOf ?? confirmedAt;",
            "= MUTANT && register.AcquiredAsOf is not null ? confirmedAt + 1 : register.AcquiredAsOf ?? confirmedAt;"),

        OfTerms("rule T2: a head is kept that does not name the term", Heads,
            "is { } term && next.Term == term)",
            "is { } term && (MUTANT || next.Term == term))"),
        OfTerms("rule T2: a confirmation never expires", Keeper,
            "        return new ConfirmedHead(kept, confirmedAt);",
            "        return new ConfirmedHead(kept, MUTANT ? Time.GetTimestamp() : confirmedAt);",
            new MutantEdit(Keeper, "|| Time.GetElapsedTime(confirmedAt) >= maximumAge)", "|| (!MUTANT && Time.GetElapsedTime(confirmedAt) >= maximumAge))")),
        OfTerms("rule T2: a confirmation counts from the end of its read", Keeper,
            "tenure.Confirm(list, read, beganAt)",
            "tenure.Confirm(list, read, MUTANT ? Time.GetTimestamp() : beganAt)"),
        OfTerms("rule T2: two regions that agree confirm a term", Register,
            "TermList.Read(await register.ReadAsync(cancellationToken));",
            "TermList.Read(MUTANT ? await register.ObserveAsync(cancellationToken) : await register.ReadAsync(cancellationToken));"),
        OfTerms("rule T2: terms outlive a recovery", Keeper,
            "tenure.Version == settings.Regions.Version &&",
            "(MUTANT || tenure.Version == settings.Regions.Version) &&"),
        OfTerms("rule T2: an undecided register continues from its remains", Register,
            "await register.OverwriteWithEmptyAsync(CancellationToken.None);",
            "await (MUTANT ? register.AcquireAfterLossAsync(CancellationToken.None).AsTask() : register.OverwriteWithEmptyAsync(CancellationToken.None));"),
        OfTerms("rule T2: a kept head answers a linearizable read", Grains + "Ledger/HeadSummaries.cs",
            "null, Number: 0, confirmed",
            "null, Number: MUTANT ? long.MaxValue : 0, confirmed"),
        OfTerms("rule T2: a kept head is no high-water mark", Grains + "Ledger/HighWaterMarks.cs",
            "if (getKept() is",
            "if (!MUTANT && getKept() is"),
        OfTerms("rule T2: a leader that relies on a kept head writes without a read", "Ledger/Ledger.cs",
            "        _register.Rest();",
            "        if (!MUTANT)\n            _register.Rest();"),
        OfTerms("rule T2: a difference is ignored", Slice,
            "_suspect ??= differs ?",
            "_suspect ??= differs && !MUTANT ?"),
        OfTerms("rule T3: a foreign term is not ended", Heads,
            "named.Keeper != slot?.Keeper)",
            "named.Keeper != slot?.Keeper && !MUTANT)"),
        OfTerms("rule T3: a failure to end a term is ignored", Register,
            "if (!request.IsDone) throw",
            "if (!request.IsDone && !MUTANT) throw"),
        OfTerms("rule T3: entries are sent while the term is being ended", Heads,
            "await RequireEndedAsync(term);",
            "if (!MUTANT) await RequireEndedAsync(term);"),
        OfTerms("rule T3: an ending joins a read that began before it", Register,
            "Complete(batch, list);",
            "if (MUTANT) Admit(batch); Complete(batch, list);"),
        OfTerms("rule T3: a head without entries drops the term", Heads,
            "return same.Term;",
            "return MUTANT ? null : same.Term;"),
        OfTerms("rule T3: an earlier writer fills the slot", Slice,
            "            if (_slots.GetValueOrDefault(slot.Id) != slot)",
            "            if (MUTANT && kept is not null)\n                _slots[slot.Id] = slot;\n            if (_slots.GetValueOrDefault(slot.Id) != slot)"),
        OfTerms("rule T3: a writer without the previous head ends no term", Heads,
            "_previous is null && !IsNewIfMissing)",
            "_previous is null && !IsNewIfMissing && !MUTANT)"),
        OfTerms("rule T3: an accepted loss ends no term", Grains + "Loss/LossAcceptance.cs",
            "await subscriber.Settings.EndAllTermsAsync();",
            "if (!MUTANT) await subscriber.Settings.EndAllTermsAsync();"),
        new("rule T3: a keeper that an older list lacks counts as removed", new MutantEdit(Register,
            "_known?.NumberOf(term.Keeper, slice) > term.Number;",
            "_known?.NumberOf(term.Keeper, slice) > term.Number || (MUTANT && _known?.Lists(term.Keeper) == false);")) { IsOfKeptHeads = true },
    ];

    private static Mutant OfTerms(string name, string file, string original, string changed, params MutantEdit[] more) =>
        new(name, [new MutantEdit(file, original, changed), .. more]) { IsOfTerms = true };

    private static Mutant OfBallots(string name, string file, string original, string changed) =>
        new(name, new MutantEdit(file, original, changed)) { IsOfBallots = true };
}
