namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Vault: storage and files, the packs and their caches, the reader, and then the jobs that use the reader.</summary>
internal sealed class VaultHasLayers() : LayerRule(
    Project,
    [
        "Reporting", "Storage", "Files", "Recovery", "Seals", "Secrets", "Keys", "Packs", "Notes", "Sorted", "History", "Runs", "Bases", "Reading", "Index",
        "Checkpoints", "Verifying", "Forks", "Pruning", "Restoring", "Rehearsing", "Intake",
    ])
{
    private const string Project = "grains/OrleansPim.Vault/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "Storage/One.cs", "using OrleansPim.Vault.Packs; class One { PackName _name; }"),
        new(Project + "Pruning/One.cs", "using OrleansPim.Vault.Intake; class One { VaultWriter _writer; }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}
