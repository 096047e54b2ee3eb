using System.CommandLine;
using OrleansPim.Cli.Processes;

namespace OrleansPim.Cli.Commands;

/// <summary>The options that choose where a new local cluster stores its regions.</summary>
internal sealed class LocalRegionOptions
{
    private readonly Option<bool> _azurite = new("--azurite") { Description = "Store a new cluster's regions in three Azurite processes instead of folders." };
    private readonly Option<bool> _mixed = new("--mixed")
    {
        Description = "Store one of a new cluster's regions each in Azurite, in SeaweedFS (S3; needs weed on the PATH) and in a folder.",
    };
    private readonly Option<string> _azuriteProgram = new("--azurite-program")
    {
        Description = "Azurite's blob service: an executable, or a .js file for Node.js. Default: azurite-blob on the PATH or in the source tree.",
        HelpName = "PATH",
    };

    /// <summary>All of them.</summary>
    public IEnumerable<Option> All => [_azurite, _mixed, _azuriteProgram];

    /// <summary>Adds the chosen regions to a plan.</summary>
    /// <exception cref="CliException">The options contradict each other, or a program is missing.</exception>
    public ClusterPlan Apply(ClusterPlan plan, ParseResult parsed, CliEnvironment environment) => (parsed.GetValue(_azurite), parsed.GetValue(_mixed)) switch
    {
        (true, true) => throw new CliException(ExitCode.Usage, "Specify either --azurite or --mixed, not both."),
        (true, _) => plan with { Azurite = AzuriteProgramPath.Find(parsed.GetValue(_azuriteProgram), environment) },
        (_, true) => Mix(plan, parsed, environment),
        _ => plan,
    };

    /// <summary>Adds mixed regions to a plan.</summary>
    /// <exception cref="CliException">A program is missing.</exception>
    public ClusterPlan Mix(ClusterPlan plan, ParseResult parsed, CliEnvironment environment) =>
        plan with { Weed = LocalSeaweed.Find(environment), Azurite = AzuriteProgramPath.Find(parsed.GetValue(_azuriteProgram), environment) };
}
