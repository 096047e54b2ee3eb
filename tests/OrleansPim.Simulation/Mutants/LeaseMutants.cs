namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of the leases under which a silo answers reads from memory.</summary>
internal static class LeaseMutants
{
    private const string Ledger = "../OrleansPim.Grains/Ledger/";
    private const string Held = Ledger + "HeldLeases.cs";
    private const string Granted = Ledger + "GrantedLeases.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        Of("rule H1: a lease never ends", Held,
            "isHome && now < run.End ?",
            "isHome && (MUTANT || now < run.End) ?"),
        Of("rule H1: any silo with leases answers from memory", Held,
            "var isHome = self.Equals(",
            "var isHome = MUTANT || self.Equals("),
        Of("rule H1: one member's lease suffices", Held,
            "End = _ends.Values.Min()",
            "End = MUTANT ? _ends.Values.Max() : _ends.Values.Min()"),
        Of("rule H1: memory from before a gap is used", Held,
            "var hasGap = _run.End <= now;",
            "var hasGap = !MUTANT && _run.End <= now;"),
        Of("rule H1: a lease counts from the arrival of its answer", Held,
            "Math.Max(end, request.End);",
            "Math.Max(end, MUTANT ? time.GetTimestamp() + (long)(request.Length.TotalSeconds * time.TimestampFrequency) : request.End);"),
        Of("rule H1: leases outlive their view", Held,
            "            _ends = peers.ToDictionary(peer => peer, _ => now);",
            "if (MUTANT && hasSamePeers) { _run = _run with { View = view }; return; } _ends = peers.ToDictionary(peer => peer, _ => now);"),
        Of("rule H1: a summary ignores the leases", Ledger + "HeadSummaries.cs",
            "&& silos.FindMaximumAge(subscriber.Id) >",
            "&& (MUTANT ? SubscriberLedger.MaximumStaleness : silos.FindMaximumAge(subscriber.Id)) >"),
        Of("rule H1: a kept head ignores the leases", Ledger + "HeadSummaries.cs",
            "var maximumAge = silos.FindMaximumAge(subscriber.Id);",
            "var maximumAge = MUTANT ? SubscriberLedger.MaximumStaleness : silos.FindMaximumAge(subscriber.Id);"),
        Of("rule H2: a response waits for no lease", Granted,
            "if (isOwn ||",
            "if (MUTANT || isOwn ||"),
        Of("rule H2: a lease is renewed while a response waits", Granted,
            "|| earlier.IsAwaited)",
            "|| (earlier.IsAwaited && !MUTANT))"),
        Of("rule H2: a lease is granted for another view", Granted,
            "if (askersView != view.Fingerprint ||",
            "if ((askersView != view.Fingerprint && !MUTANT) ||"),
        Of("rule H2: a new view replaces one whose leases last", Granted,
            "var isBoundToOtherView = _leases.Count > 0",
            "var isBoundToOtherView = !MUTANT && _leases.Count > 0"),
    ];

    private static Mutant Of(string name, string file, string original, string changed) =>
        new(name, new MutantEdit(file, original, changed)) { IsOfLeases = true };
}
