using System.CommandLine;

namespace OrleansPim.Cli.Commands;

/// <summary><c>--vault</c> and related options, for commands that access the vault directly.</summary>
internal static class VaultFolderOption
{
    private const int KeyLength = 40;

    // The node settings that specify the vault's storage location.
    private static readonly string[] Places =
        ["Pim__Vault__Path", "Pim__Vault__Azure__ContainerUri", "Pim__Vault__Azure__ConnectionString", "Pim__Vault__Azure__CredentialFile", "Pim__Vault__S3__Bucket"];

    /// <summary>Creates the option for the vault's folder.</summary>
    public static Option<string> New() => new("--vault")
    {
        Description = "The vault's folder. Default: the storage location in Pim__Vault__..., then ./vault.",
        HelpName = "PATH",
    };

    /// <summary>Creates the option for the recovery key's file. The key itself is never an argument, because the process list would expose it.</summary>
    public static Option<string> NewKey() => new("--recovery-key")
    {
        Description = "A file that contains the recovery key, if the vault is locked. Use - to enter it in the terminal. Default: Pim__Vault__RecoveryKeys__0.",
        HelpName = "FILE",
    };

    /// <summary>Makes the option for the node's data folder.</summary>
    public static Option<string> NewData(string description) =>
        new("--data") { Description = $"{description} Default: Pim__DataPath, then ./data.", HelpName = "PATH" };

    /// <summary>The setting with the data folder.</summary>
    public static (string Name, string Value) DataSettingOf(string? folder, CliEnvironment environment) =>
        ("Pim__DataPath", Path.GetFullPath(folder ?? (environment.Variable("Pim__DataPath") is { Length: > 0 } data ? data : "data"), environment.Folder));

    /// <summary>Returns the settings with the recovery keys; none if no file is given, so that the environment applies.</summary>
    /// <exception cref="CliException">The file cannot be read.</exception>
    public static IEnumerable<(string Name, string Value)> KeySettingOf(string? file, CliEnvironment environment)
    {
        if (file is null)
            yield break;
        if (file == "-")
            environment.Output.Write("Recovery key: ");
        var text = (file == "-" ? environment.Input.ReadLine() : Read(Path.GetFullPath(file, environment.Folder)))?.Trim() ?? string.Empty;

        // One key may be written on several lines, so the lines are separate keys only if each has a key's length.
        var lines = text.Split('\n', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);
        foreach (var (index, key) in (lines.Length > 1 && Array.TrueForAll(lines, line => line.Length >= KeyLength) ? lines : [text]).Index())
            yield return ($"Pim__Vault__RecoveryKeys__{index}", key);
    }

    private static string Read(string path)
    {
        try
        {
            return File.ReadAllText(path);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new CliException(ExitCode.Usage, $"--recovery-key: {exception.Message}");
        }
    }

    /// <summary>Returns the setting with the vault's folder; none if no folder is given and the environment specifies a location.</summary>
    /// <param name="folder">The option's value.</param>
    /// <param name="environment">The shell.</param>
    /// <param name="data">A data folder. If it records a vault's folder, that one is the default.</param>
    public static IEnumerable<(string Name, string Value)> SettingOf(string? folder, CliEnvironment environment, string? data = null)
    {
        if (folder is not null || Places.All(name => string.IsNullOrEmpty(environment.Variable(name))))
            yield return ("Pim__Vault__Path", Path.GetFullPath(folder ?? FindRecorded(data) ?? "vault", environment.Folder));
    }

    private static string? FindRecorded(string? data)
    {
        try
        {
            var place = data is null ? null : File.ReadAllText(Path.Combine(data, "vault.seen")).Trim();
            return Path.IsPathRooted(place) && Directory.Exists(place) ? place : null;
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The command then names the default folder, and says if that has no vault.
            return null;
        }
    }
}
