namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Silo.</summary>
internal sealed class SiloHasLayers() : LayerRule(
    Project,
    [
        "Runtime", "Settings", "Regions", "Diagnoses", "Security", "Webhooks", "Vault", "Processes", "Rollouts", "Cluster", "Monitoring", "Faults",
        "StatusPage", "Subscribers", "AdminApi", "Desk", "Hosting", "",
    ])
{
    private const string Project = "silo/OrleansPim.Silo/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "Settings/One.cs", "using OrleansPim.Silo.Hosting; class One { PimNode _node; }"),
        new(Project + "Security/Audit/One.cs", "using OrleansPim.Silo.Vault; class One { VaultKeeper _keeper; }"),
        new(Project + "AdminApi/One.cs", "class One { string _home = Desk.DeskEndpoints.Home; }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}
