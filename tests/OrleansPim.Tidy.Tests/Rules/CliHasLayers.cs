namespace OrleansPim.Tests.Tidy.Rules;

/// <summary>The layers of Cli: the environment and exit codes, the work behind the commands, the commands, and the entry point.</summary>
internal sealed class CliHasLayers() : LayerRule(
    Project,
    [
        "", "Output", "Processes", "Connecting", "Bulk", "Adding", "Checking", "Debugging", "Drilling", "Commands", "PimProgram.cs", "Program.cs",
    ])
{
    private const string Project = "client/OrleansPim.Cli/";

    public override IReadOnlyList<SourceFile> Offenders { get; } =
    [
        new(Project + "Output/One.cs", "class One { Commands.CommandContext _context; }"),
        new(Project + "Commands/One.cs", "namespace OrleansPim.Cli.Commands; class One { object _type = typeof(PimProgram); }"),
        new(Project + "Elsewhere/One.cs", "class One;"),
    ];
}
