namespace OrleansPim.Simulation.Mutants;

/// <summary>Faults of the replacement of a region.</summary>
internal static class ReplacementMutants
{
    private const string Replacement = "Repair/Replacement/RegionReplacement.cs";
    private const string Relabelling = "Repair/Replacement/RecordRelabelling.cs";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        new("records of the region that leaves keep their incarnation", new MutantEdit(Relabelling,
            "record!.Incarnation == retired)",
            "(record!.Incarnation == retired || MUTANT))")) { Scenario = "a region is replaced, and a sleeper reads with it" },
        new("damaged records of the region that leaves stay as they are", new MutantEdit(Relabelling,
            "var damage = RegisterRecordCodec.TryRead(blob.Content, name, old.Seals, out var record);",
            "var damage = RegisterRecordCodec.TryRead(blob.Content, name, old.Seals, out var record);\n            if (MUTANT && damage != RecordDamage.None)\n                return;"))
            { Scenario = "a sleeper fills a torn record in the region that was replaced" },
        new("marker of the region that leaves is not retired", new MutantEdit(Replacement,
            "new StoreIncarnation(_context.Ids.NextId()), incarnation, known.Version)",
            "MUTANT ? incarnation : new StoreIncarnation(_context.Ids.NextId()), incarnation, known.Version)")) { Scenario = "a region is replaced, and a sleeper creates with it" },
        new("retired region counts where its marker is asked", new MutantEdit("Register/ReplicaReader.cs",
            "&& marker.Incarnation == standing.Incarnation ?",
            "&& (marker.Incarnation == standing.Incarnation || (MUTANT && marker.Replaces == standing.Incarnation)) ?"))
            { Scenario = "a region is replaced, and a sleeper creates with it" },
        new("newcomer admitted before the other is relabelled", new MutantEdit(Replacement,
            "await _relabelling.RunAsync(cancellationToken);",
            "var relabelling = _relabelling.RunAsync(cancellationToken);\n            if (!MUTANT)\n                await relabelling;")) { Scenario = "a region is replaced, and its records are held" },
        new("newcomer admitted before it was filled",
            new MutantEdit("Repair/Rebuild/RegionRebuild.cs",
                "await FillStoreAsync(known, [RebuildPass.FillLedgers, RebuildPass.CheckLedgers], cancellationToken);",
                "MUTANT && _renewal.IsOfNewcomer ? (await _renewal.BeginAsync(target, known, cancellationToken)).Standing.Incarnation "
                + ": await FillStoreAsync(known, [RebuildPass.FillLedgers, RebuildPass.CheckLedgers], cancellationToken);"),
            new MutantEdit(Replacement,
                "await _rebuild.CatchUpAsync(cancellationToken);\n                return;",
                "if (!MUTANT)\n                    await _rebuild.CatchUpAsync(cancellationToken);\n                return;"))
            { Scenario = "a region is replaced, then one record is lost while another region is silent" },
        new("region leaves although something is under-replicated",
            new MutantEdit(Replacement,
                "await comparison.RunAsync(cancellationToken);",
                "if (!MUTANT)\n                await comparison.RunAsync(cancellationToken);"),
            new MutantEdit(Relabelling,
                "if (record.IsBlank ||",
                "if (MUTANT || record.IsBlank ||")) { Scenario = "a region is replaced beside a laggard, and the third forgets the record" },

        // Relabelling would mend it: it brings every record to a quorum of those that stay. So both are taken away.
        new("region that could not be listed counted as compared",
            new MutantEdit("Repair/Scrubbing/ComparedStores.cs",
                "        _incomplete[region] = true;\n        if (_leftOut",
                "        if (!MUTANT)\n            _incomplete[region] = true;\n        if (_leftOut"),
            new MutantEdit(Relabelling,
                "        await BringToOthersAsync(name, cancellationToken);\n",
                "        if (MUTANT)\n            return true;\n        await BringToOthersAsync(name, cancellationToken);\n")) { Scenario = "a region is replaced beside a laggard that cannot be listed, and the third forgets the record" },
    ];
}
