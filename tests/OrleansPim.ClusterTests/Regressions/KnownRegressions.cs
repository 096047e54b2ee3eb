namespace OrleansPim.ClusterTests.Regressions;

/// <summary>The regressions that the checks were designed against.</summary>
internal static class KnownRegressions
{
    public const string RemovingSync = "sync-reports-items-as-removed", ShortListing = "listing-omits-items";

    private const string Grains = "grains/OrleansPim.Grains/";

    /// <summary>The judge ignores the two worst groups of subscribers, and some subscribers share a group.</summary>
    private const int ManyOwners = 8;

    public static IReadOnlyList<Regression> All { get; } =
    [
        new(RemovingSync, RegressionPlace.Silo,
            new RegressionEdit(Grains + "State/MemberChanges.cs",
                "var item = collection.Items.Find(change.Name);",
                "var item = collection.Items.Find(REGRESSION ? change.Name.ToLowerInvariant() : change.Name);"),
            new RegressionEdit(Grains + "State/MemberChanges.cs",
                "collection.Items.ChangedSince(sequence) : []",
                "collection.Items.ChangedSince(REGRESSION ? 0 : sequence) : []"))
        {
            TriggerAsync = owner => owner.AddContactAsync(),
            StopReason = Regression.FailedReadCheck,
        },
        new(ShortListing, RegressionPlace.Silo, new RegressionEdit(Grains + "State/StateReads.cs",
            "in collection.Items.After(request.After?.Value))",
            "in collection.Items.After(request.After?.Value).Where((_, index) => !(index % 2 == 1 && REGRESSION)))"))
        {
            StopReason = Regression.FailedReadCheck,
        },
        new("get-garbles-the-body", RegressionPlace.Silo, new RegressionEdit(Grains + "State/StateViews.cs",
            "item.Content is null ? ToArray(item) : null,",
            $"item.Content is null ? (REGRESSION ? {Ascii("ToArray(item)")} : ToArray(item)) : null,"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
            StopReason = Regression.FailedReadCheck,
        },
        new("snapshot-omits-plain-items", RegressionPlace.Silo, new RegressionEdit(Grains + "State/Packing/ItemPacker.cs",
            "yield return PackedRecord.Plain(new StateRecord { Item = item }.ToByteArray());",
            "if (!REGRESSION) yield return PackedRecord.Plain(new StateRecord { Item = item }.ToByteArray());"))
        {
            TriggerAsync = owner => owner.MakeSnapshotDueAsync(),
            StopReason = null,
        },
        new("silo-stores-question-marks", RegressionPlace.Silo, new RegressionEdit(Grains + "Items/ItemDecider.cs",
            "(item.TagHigh, item.TagLow) = ItemTag.Of(change);",
            $"if (change.Body is {{ }} sent && REGRESSION) change = change with {{ Body = {Ascii("sent")} }};\n"
                + "(item.TagHigh, item.TagLow) = ItemTag.Of(change);"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
        },
        new("gateway-stores-question-marks", RegressionPlace.Gateway, new RegressionEdit("client/OrleansPim.Gateway/Dav/Resources/UploadReader.cs",
            "AttachAsync(call.Subscriber, put, body,",
            $"AttachAsync(call.Subscriber, put, REGRESSION && body.Length <= PutItem.MaximumInlineLength ? {Ascii("body.Span")} : body,"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
        },
        new("upload-forgets-its-partial-chunk", RegressionPlace.Gateway, new RegressionEdit("client/OrleansPim.Client/Uploads/UploadAppender.cs",
            "tail.CopyTo(_buffer, 0);",
            "if (!(tail.Length > 0 && REGRESSION)) tail.CopyTo(_buffer, 0);"))
        {
            TriggerAsync = owner => owner.UploadInPartsAsync(),
        },
        new("edit-of-the-same-length-is-not-stored", RegressionPlace.Silo, new RegressionEdit(Grains + "Items/ItemChange.cs",
            "var decision = DecideWithGuests(state, isRepeat ? original : Stored, time, denial);",
            """
            var decision = DecideWithGuests(state, isRepeat ? original : Stored, time, denial);
            if (decision.Content is not null && Stored.Changes is [PutItem { Body: { } body } one]
                && state.FindCollection(one.Collection)?.Items.Find(one.Name.Value)?.Length == body.Length && REGRESSION)
                decision = Decision<ChangeResult>.Nothing(decision.Answer(state.Sequence));
            """))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
        },
        new("every-edit-gets-412", RegressionPlace.Silo, new RegressionEdit(Grains + "Items/ItemDecider.cs",
            "return !change.MustNotExist && (change.IfMatch is not { } tag ||",
            "return !(change.IfMatch is not null && REGRESSION) && !change.MustNotExist && (change.IfMatch is not { } tag ||"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
        },
        new("every-password-gets-401", RegressionPlace.Silo, new RegressionEdit(Grains + "Accounts/AccountDevices.cs",
            "var device = AppPassword.Find(state.Devices.Values, password);",
            "var device = REGRESSION ? null : AppPassword.Find(state.Devices.Values, password);"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
            Owners = ManyOwners,
            NeedsRollout = true,

            // The counts of refusals and the sample of calls both find it. Which is first depends on the load.
            StopReason = "had their password refused|decides CALL /Authenticate differently",
        },
        new("every-call-is-slow", RegressionPlace.Silo, new RegressionEdit(Grains + "Subscribers/SubscriberGrain.cs",
            "await context.Invoke();",
            "if (REGRESSION) await Task.Delay(700);\nawait context.Invoke();"))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
            Owners = ManyOwners,
            NeedsRollout = true,
            StopReason = "took longer",
        },

        // The failed calls of a single subscriber stop no rollout, so only the restarts can.
        new("background-task-crashes-the-silo", RegressionPlace.Silo, new RegressionEdit(Grains + "Subscribers/SubscriberGrain.cs",
            "var wasHeld = _ledger.Hold is not null;",
            """
            var wasHeld = _ledger.Hold is not null;
            _ = Task.Delay(5_000).ContinueWith(_ => { if (REGRESSION) System.Diagnostics.Process.GetCurrentProcess().Kill(); }, TaskScheduler.Default);
            """))
        {
            TriggerAsync = owner => owner.EditContactAsync(),
            Owners = 1,
            NeedsRollout = true,
            StopReason = "restarted",
        },
        new("gc-takes-live-content-for-garbage", RegressionPlace.Collector, new RegressionEdit(Grains + "Verification/SubscriberGarbage.cs",
            "content.Select(keys.Content)",
            "content.Select(hash => REGRESSION ? keys.Snapshot(hash) : keys.Content(hash))")),
        new("vault-does-not-save-new-keys", RegressionPlace.Vault, new RegressionEdit("grains/OrleansPim.Vault/Keys/KeyRing.cs",
            "_unsaved[subscriber] = [key.Secret, .. _unsaved",
            "if (!REGRESSION) _unsaved[subscriber] = [key.Secret, .. _unsaved"))
        {
            NeedsNewOwners = true,
        },
    ];

    private static string Ascii(string bytes) => $"System.Text.Encoding.ASCII.GetBytes(System.Text.Encoding.UTF8.GetString({bytes}))";
}
