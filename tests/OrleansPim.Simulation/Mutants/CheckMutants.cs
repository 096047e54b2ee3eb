namespace OrleansPim.Simulation.Mutants;

/// <summary>One bug for each of the product's checks against its own bugs (rules D1 to D4). The check that fails ends the seed.</summary>
internal static class CheckMutants
{
    private const string Grains = "../OrleansPim.Grains/";

    /// <summary>All of them.</summary>
    public static IReadOnlyList<Mutant> All { get; } =
    [
        Of("rule D1: head has the digest of the state before the commit", "Ledger/CommitPump.cs",
            "var digest = _pending[batch.Count - 1].After.Digest;",
            "var digest = (MUTANT ? Committed : _pending[batch.Count - 1].After).Digest;"),
        Of("rule D1: replaced packed item stays in the digest", Grains + "State/ItemIndex.cs",
            "packedSum - StateDigests.Of(name, packed.TagAt(position))",
            "packedSum - (MUTANT ? 0 : StateDigests.Of(name, packed.TagAt(position)))"),
        Of("rule D2: snapshot omits the tombstones", Grains + "State/StateRecords.cs",
            "in collection.Items.Tombstones)",
            "in collection.Items.Tombstones.Where(_ => !MUTANT))"),
        Of("rule D3: sync reports an existing item as removed", Grains + "State/MemberChanges.cs",
            "var item = collection.Items.Find(change.Name);",
            "var item = MUTANT && change.Sequence % 5 == 0 ? null : collection.Items.Find(change.Name);"),
        Of("rule D3: listing skips its first item", Grains + "State/StateReads.cs",
            "in collection.Items.After(request.After?.Value))",
            "in collection.Items.After(request.After?.Value).Skip(MUTANT ? 1 : 0))"),
        Of("rule D4: entry has another body than its request", Grains + "Items/ItemDecider.cs",
            "UnsafeByteOperations.UnsafeWrap(change.Body);",
            "UnsafeByteOperations.UnsafeWrap(MUTANT ? change.Body[1..] : change.Body);"),
        Of("rule D4: changed item keeps its old sequence", Grains + "State/EntryTransition.cs",
            "        item.Sequence = stamp.Sequence;\n        item.ModifiedUnixMs",
            "        item.Sequence = MUTANT && replaced is not null ? replaced.Sequence : stamp.Sequence;\n        item.ModifiedUnixMs"),
    ];

    private static Mutant Of(string name, string file, string original, string changed) =>
        new(name, new MutantEdit(file, original, changed)) { IsOfSubscribers = true };
}
