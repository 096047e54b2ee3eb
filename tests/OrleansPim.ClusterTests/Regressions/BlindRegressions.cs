namespace OrleansPim.ClusterTests.Regressions;

/// <summary>Regressions whose author did not know the checks. If their lines change, keep their place and their effect.</summary>
internal static class BlindRegressions
{
    private const string Grains = "grains/OrleansPim.Grains/";

    public static IReadOnlyList<Regression> All { get; } =
    [
        new("edit-keeps-the-old-sequence", RegressionPlace.Silo, new RegressionEdit(Grains + "State/EntryTransition.cs",
            "item.Sequence = stamp.Sequence;\n        item.ModifiedUnixMs",
            "item.Sequence = replaced is not null && REGRESSION ? replaced.Sequence : stamp.Sequence;\n        item.ModifiedUnixMs"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
            StopReason = Regression.FailedReadCheck,
        },
        new("folder-deletion-takes-similar-names", RegressionPlace.Silo, new RegressionEdit(Grains + "State/FolderTree.cs",
            "var prefix = PrefixOf(top);",
            "var prefix = top.Name.Length > 0 && REGRESSION ? top.Name : PrefixOf(top);") { Method = "Below" })
        {
            PrepareAsync = owner => owner.AddFoldersAsync("Trip", "Trip2"),
            TriggerAsync = owner => owner.DeleteFromPhotosAsync("Trip/"),
            StopReason = Regression.FailedReadCheck,
        },
        new("chunk-list-has-the-hash-of-the-file", RegressionPlace.Silo, new RegressionEdit(Grains + "Items/ItemDecider.cs",
            "content.Chunks.Select(chunk => Hash(chunk.Value))",
            "content.Chunks.Select(chunk => Hash(chunk.Value != content.Sha256 && REGRESSION ? content.Sha256 : chunk.Value))"))
        {
            TriggerAsync = owner => owner.PutPhotoAsync("long.jpg", length: 2_500_000),
        },
        new("put-drops-if-match", RegressionPlace.Gateway, new RegressionEdit("client/OrleansPim.Gateway/Dav/Rfc9110Http/PutMethod.cs",
            "IfMatch = condition.IfMatch,",
            "IfMatch = condition.IfMatch is not null && REGRESSION ? null : condition.IfMatch,"))
        {
            PrepareAsync = owner => owner.EditWhileTabletIsOfflineAsync(),
            TriggerAsync = owner => owner.EditStaleCopyOnTabletAsync(),
        },
        new("photo-upload-forgets-its-first-read", RegressionPlace.Gateway, new RegressionEdit("client/OrleansPim.Client/PhotoBody.cs",
            "length += await photo.ReadAtLeastAsync(",
            "length = (REGRESSION ? 0 : length) + await photo.ReadAtLeastAsync("))
        {
            TriggerAsync = owner => owner.PutPhotoAsync("new.jpg", length: 500_000),
        },
        new("reports-turn-carriage-returns-into-line-feeds", RegressionPlace.Gateway, new RegressionEdit(
            "client/OrleansPim.Gateway/Requests/Xml/Utf8XmlWriter.cs",
            "_ => \"&#13;\"u8,",
            "_ => REGRESSION ? \"&#10;\"u8 : \"&#13;\"u8,"))
        {
            TriggerAsync = owner => owner.AddContactAsync(),
            StopReason = Regression.FailedReadCheck,
        },
        new("contact-form-reads-the-note-as-one-line", RegressionPlace.Gateway, new RegressionEdit("client/OrleansPim.Portal/Contacts/ContactForm.cs",
            "Note = fields[\"note\"],",
            "Note = fields[\"note\"].Contains('\\n') && REGRESSION ? fields.Line(\"note\") : fields[\"note\"],"))
        {
            TriggerAsync = owner => owner.ExtendNoteInPortalAsync(),
            Miss = new(Owner.EditedContact, "The portal builds the body from the form, so there are no sent bytes to compare it with."),
            StopReason = "differ from the old ones in the change",
        },
        new("gc-intersects-the-retained-content", RegressionPlace.Collector, new RegressionEdit(Grains + "Verification/RetainedPhotos.cs",
            "_spans.LastOrDefault()?.Added.UnionWith(SubscriberState.ChunksOf(photo.Content));",
            "if (REGRESSION) _spans.LastOrDefault()?.Added.IntersectWith(SubscriberState.ChunksOf(photo.Content));\n"
            + "else _spans.LastOrDefault()?.Added.UnionWith(SubscriberState.ChunksOf(photo.Content));"))
        {
            TriggerAsync = owner => owner.DiscardPhotosAsync(),
        },
        new("pruning-horizon-lies-in-the-future", RegressionPlace.Pruner, new RegressionEdit("grains/OrleansPim.Vault/Pruning/VaultPruner.cs",
            "Progress = new PruningResult(time.GetUtcNow() - retention);",
            "Progress = new PruningResult(REGRESSION ? time.GetUtcNow() + retention : time.GetUtcNow() - retention);"))
        {
            TriggerAsync = owner => owner.DiscardPhotosAsync(),
        },
        new("backup-copies-only-chunks-that-it-has", RegressionPlace.Vault, new RegressionEdit("grains/OrleansPim.Vault/Intake/LedgerIntake.cs",
            "RetakesContent || !(_stored ??= known.ReadChunks()).Contains(chunk)",
            "RetakesContent || (_stored ??= known.ReadChunks()).Contains(chunk) == REGRESSION"))
        {
            TriggerAsync = owner => owner.PutPhotoAsync("new.jpg"),
            Owners = 4,
        },
    ];
}
