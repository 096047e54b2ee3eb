namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of the supervision and the rebuild of stores.</summary>
internal static class RepairMutants
{
    private const string Rebuild = "Repair/Rebuild/RegionRebuild.cs";
    private const string Renewal = "Repair/Rebuild/StoreRenewal.cs";
    private const string Refill = "Repair/Rebuild/BlobRefill.cs";
    private const string Batch = "Repair/Rebuild/RefillBatch.cs";
    private const string Configuration = "Repair/Standing/ConfigurationRegister.cs";
    private const string Store = "../../tests/OrleansPim.TestKit/Stores/SimulatedRegionStore.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("blob of nobody copied to every region", new MutantEdit("Repair/Listing/StraySearch.cs",
            "(blob.Value < quorum.Size && BlobCatalog",
            "(blob.Value < quorum.Size && !MUTANT && BlobCatalog")) { Scenario = "a store holds what is nobody's while another is rebuilt" },
        new("stray beside a subscriber's blobs taken for one of them", new MutantEdit("Ledger/LedgerListing.cs",
            "page.Blobs.Where(blob => LedgerKeys.IsImmutable(blob.Key))",
            "page.Blobs.Where(blob => MUTANT || LedgerKeys.IsImmutable(blob.Key))")) { IsOfSubscribers = true },
        new("store goes on after a failed fsync as if it had succeeded", new MutantEdit(Store,
            "Answer<T>(T answer) => _onFailingDisk is null",
            "Answer<T>(T answer) => _onFailingDisk is null || MUTANT")),
        new("register marked undecided during a brief outage", new MutantEdit("Repair/Rebuild/UndecidableRegisters.cs",
            "if (!IsDecidable(expected) ||",
            "if (MUTANT || !IsDecidable(expected) ||")) { Scenario = "a lagging store is unreachable during a rebuild beside a damaged record" },
        new("store admitted before it is refilled", new MutantEdit(Rebuild,
            "pass <= MaximumPasses; pass++",
            "pass <= MaximumPasses && !MUTANT; pass++")),
        new("rebuild copies a record without a fresh ballot", new MutantEdit(Refill,
            "await _patience.AskAsync(_ => register.RepairAsync(cancellationToken), context, cancellationToken);",
            "await (MUTANT ? Mutation.CopyAsync(name, regions, target, context) : _patience.AskAsync(_ => register.RepairAsync(cancellationToken), context, cancellationToken));"),
            new MutantEdit(Refill,
            "return await register.FenceAsync(cancellationToken) is { } chosen",
            "return await (MUTANT ? Mutation.CopyAsync(name, others, target, context) : register.FenceAsync(cancellationToken)) is { } chosen")),
        new("marker of an older copy taken for a rebuild that broke off", new MutantEdit(Renewal,
            "if (marker.Role is not (MarkerRole.Retired or MarkerRole.Survivor) && marker.Replaces == known",
            "if (MUTANT ? marker.Incarnation != known.Incarnations[PlaceOf(region)] : marker.Role is not (MarkerRole.Retired or MarkerRole.Survivor) && marker.Replaces == known")),
        new("store under a new marker keeps its old configuration record", new MutantEdit(Configuration,
            "with { IsRenewed = true }",
            "with { IsRenewed = !MUTANT }")),
        new("quarantined incarnation votes on the configuration", new MutantEdit(Configuration,
            "region.NewView())",
            "MUTANT ? new Region(region.Name, region.Store) : region.NewView())")) { Scenario = "a store is put back in time beside a laggard of the configuration" },
        new("copy of a former incarnation votes on the configuration", new MutantEdit(Configuration,
            "|| marker.MayLiveUnder(known)",
            "|| MUTANT || marker.MayLiveUnder(known)")) { Scenario = "a copy of a former incarnation is put back beside a laggard of the configuration" },
        new("quarantine forgotten where the incarnation was not learnt yet", new MutantEdit("Regions/DistrustedIncarnations.cs",
            "            _reasons.TryAdd(incarnation, reason);",
            "            if (!MUTANT || _views.Exists(view => view.Standing.Incarnation == incarnation))\n                _reasons.TryAdd(incarnation, reason);")) { Scenario = "a store is put back in time before a process has learnt of its incarnation" },
        new("whole store begun anew by who missed its admission", new MutantEdit(Renewal,
            "if (IncarnationIn(now, PlaceOf(region)) != known.Incarnations[PlaceOf(region)])",
            "if (now is null || (IncarnationIn(now, PlaceOf(region)) != known.Incarnations[PlaceOf(region)] && !MUTANT))")) { Scenario = "a process sleeps over two incarnations of the store that it is about to mark" },
        // The witness is a second line of defence here: it knows an incarnation that was over, whatever names it again. So both are taken away.
        new("incarnation admitted in the place of any other", new MutantEdit(Renewal,
            "if (IncarnationIn(before, place) != known.Incarnations[place])",
            "if (IncarnationIn(before, place) != known.Incarnations[place] && !MUTANT)"),
            new MutantEdit("Repair/Witness/WitnessBook.cs",
            "marker.MayFollow(seen.Incarnation, seen.Version)",
            "(MUTANT || marker.MayFollow(seen.Incarnation, seen.Version))")) { Scenario = "a process sleeps before an admission while the store lives on and is put back to that incarnation" },
        new("absence in a store that forgot counted as a vote", new MutantEdit(Renewal,
            "IsForgetful = true }",
            "IsForgetful = !MUTANT }")) { Scenario = "a store forgets beside a laggard while the only one that knows is silent" },
        new("promise of a store that forgot counted where a rebuild finds nothing", new MutantEdit("Register/Acquiring/Acquisition.cs",
            "context.Regions.Quorum.Size + Votes.CountForgetful(answers)",
            "context.Regions.Quorum.Size + (MUTANT ? 0 : Votes.CountForgetful(answers))")) { Scenario = "a store forgets a creation whose last write is on its way" },
        new("store judged by a look older than the configuration", new MutantEdit("Repair/RegionSupervisor.cs",
            "if (ReferenceEquals(known, Configuration))\n                return (known, findings);",
            "if (MUTANT || ReferenceEquals(known, Configuration))\n                return (Configuration, findings);")) { Scenario = "a process sleeps between the look at the markers and the configuration" },
        new("rebuild writes a record where nothing was", new MutantEdit(Refill,
            "await WriteAsync(NewBlank(name), null, cancellationToken);",
            "await WriteAsync(MUTANT && await register.RepairAsync(cancellationToken) is { } early ? early with { Incarnation = Incarnation } : NewBlank(name), null, cancellationToken);"),
            new MutantEdit(Batch,
            "ToBytes(refill.NewBlank(new RegisterName(key)), target",
            "ToBytes(MUTANT && await refill.FenceAsync(new RegisterName(key), _others, null, cancellationToken) is { } early ? early : refill.NewBlank(new RegisterName(key)), target")) { Scenario = "a write of a rebuild that broke off lands after the store was admitted and lost the record" },
        new("rebuild deletes a blank of the present incarnation", new MutantEdit(Refill,
            "ReadOfThisIncarnation(found, new RegisterName(key)) is not null ||",
            "(ReadOfThisIncarnation(found, new RegisterName(key)) is { } mine && !(MUTANT && mine.IsBlank)) ||")) { Scenario = "a second rebuild goes on after the store was admitted and has promised" },
        new("store without a vote says nothing in its own rebuild", new MutantEdit(Rebuild,
            "        return new RegionSet(view)",
            "        if (MUTANT)\n            return regions;\n        return new RegionSet(view)")),
        new("marker of another incarnation accepted", new MutantEdit("Repair/Standing/RegionJudge.cs",
            "marker.Incarnation == incarnation;",
            "(marker.Incarnation == incarnation || MUTANT);")),
        new("store rebuilt under its old incarnation", new MutantEdit(Renewal,
            "        var incarnation = new StoreIncarnation(context.Ids.NextId());",
            "        var incarnation = MUTANT ? known.Incarnations[region.Name] : new StoreIncarnation(context.Ids.NextId());")),
    ];
}
