namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Grains: the state, the holds and the ledger, then the features, then the grain that combines them.</summary>
internal sealed class GrainsHasLayers() : LayerRule(
    Project,
    [
        "State", "Capacity", "Metering", "Holds", "Ledger", "Verification", "Items", "Sync", "Push", "Access", "Scheduling", "Feeds", "History", "Sharing",
        "Accounts", "Loss", "Subscribers", "Hosting",
    ])
{
    private const string Project = "grains/OrleansPim.Grains/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "State/One.cs", "using OrleansPim.Grains.Subscribers; class One { LedgerSighting _mark; }"),
        new(Project + "Holds/One.cs", "using OrleansPim.Grains.Ledger; class One { SubscriberLedger _ledger; }"),
        new(Project + "Ledger/One.cs", "using OrleansPim.Grains.Push; class One { PushHints _hints; }"),
        new(Project + "Items/One.cs", "class One { object _timeout = Subscribers.SubscriberGrain.FlushTimeout; }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}
