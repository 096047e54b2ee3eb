using System.CommandLine;
using OrleansPim.Cli.Processes;

namespace OrleansPim.Cli.Commands;

/// <summary><c>pim doctor</c>: runs the node's program, which reads the stores itself, so no node needs to run.</summary>
internal static class DoctorCommand
{
    public static Command Create(CommandContext context)
    {
        var (locations, key, program) = (new LocationOptions(context.Environment), VaultFolderOption.NewKey(), NodeProgramPath.NewOption());
        var command = new Command(
            "doctor",
            "Start here if data is missing or the node does not start. Read the regions, the data folder and the vault of the node's settings (Pim__...), "
            + "and show what happened, the next command, and what it would lose. Changes nothing, and needs no running node. Exits with 1 if action is needed.")
        {
            locations.Data, locations.Vault, key, program,
        };
        command.SetAction(async (parsed, cancellationToken) =>
        {
            var node = NodeProgramPath.Find(parsed.GetValue(program), context.Environment);
            (string Name, string Value)[] settings = [("Pim__Role", "doctor"), .. locations.FindSettingsOf(parsed), .. ReadKey(parsed)];
            if (context.Environment.ShowsProgress)
                await context.Environment.Error.WriteLineAsync(
                    "Reading the regions, the data folder and the vault.", CancellationToken.None).ConfigureAwait(false);
            return await NodeTask.RunAsync(node, context.IsJson(parsed) ? ["--json"] : [], settings, context.Environment, cancellationToken)
                .ConfigureAwait(false);
        });
        return command;

        // The prompt must not become a part of the JSON.
        IEnumerable<(string Name, string Value)> ReadKey(ParseResult parsed)
        {
            var environment = context.Environment;
            var prompts = context.IsJson(parsed) ? environment.Error : environment.Output;
            return VaultFolderOption.KeySettingOf(parsed.GetValue(key), environment with { Output = prompts });
        }
    }
}

/// <summary><c>--data</c> and <c>--vault</c>, for a command that must look where the node does. Without them, the node's own defaults apply.</summary>
internal sealed class LocationOptions(CliEnvironment environment)
{
    public Option<string> Data { get; } = VaultFolderOption.NewData("The node's data folder.");

    public Option<string> Vault { get; } = new("--vault")
    {
        Description = "The vault's folder. Default: the storage location in Pim__Vault__..., then the node's default beside the data folder.",
        HelpName = "PATH",
    };

    /// <summary>The location settings for a command that assesses data loss. They fall back to the default folder of <c>pim cluster up</c>.</summary>
    /// <exception cref="CliException">That cluster's regions are in servers of its own, so they would seem to be lost.</exception>
    public IEnumerable<(string Name, string Value)> FindSettingsOf(ParseResult parsed)
    {
        var (name, data) = VaultFolderOption.DataSettingOf(parsed.GetValue(Data), environment);
        var cluster = Path.Combine(data, "cluster");
        var isCluster = parsed.GetValue(Data) is null && string.IsNullOrEmpty(environment.Variable(name))
            && Directory.Exists(cluster) && Directory.GetFileSystemEntries(data).Length == 1;
        data = isCluster ? cluster : data;
        if (Directory.Exists(Path.Combine(data, "azurite")) && environment.Variable("Pim__Regions__0__Azure__ConnectionString") is null)
        {
            throw new CliException(
                ExitCode.Failed,
                $"The regions of the local cluster in {data} are in servers that respond only while pim cluster up runs. Nothing was changed. "
                + $"Start it with its usual options, then run:{Environment.NewLine}  pim status");
        }

        return isCluster ? SettingsOf(parsed).Append((name, data)) : SettingsOf(parsed);
    }

    /// <summary>The settings for the options that were given.</summary>
    public IEnumerable<(string Name, string Value)> SettingsOf(ParseResult parsed)
    {
        if (parsed.GetValue(Data) is { } data)
            yield return VaultFolderOption.DataSettingOf(data, environment);
        if (parsed.GetValue(Vault) is { } vault)
            yield return ("Pim__Vault__Path", Path.GetFullPath(vault, environment.Folder));
    }
}
