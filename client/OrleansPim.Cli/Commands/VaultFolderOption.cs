using System.CommandLine;

namespace OrleansPim.Cli.Commands;

/// <summary><c>--vault</c>: where the vault lies, for a command that reads it itself.</summary>
internal static class VaultFolderOption
{
    private const int KeyLength = 40;

    // Any of these says where the vault lies, as the node is told it.
    private static readonly string[] Places =
        ["Pim__Vault__Path", "Pim__Vault__Azure__ContainerUri", "Pim__Vault__Azure__ConnectionString", "Pim__Vault__Azure__CredentialFile", "Pim__Vault__S3__Bucket"];

    /// <summary>Makes the option.</summary>
    public static Option<string> New() => new("--vault")
    {
        Description = "The vault's folder. Default: the storage location in Pim__Vault__..., then ./vault.",
        HelpName = "PATH",
    };

    /// <summary>Makes the option for the recovery key: never the key itself, which everybody on the machine would see among the processes.</summary>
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

    /// <summary>The setting with the recovery key; none where the environment has it.</summary>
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

    /// <summary>The setting that the node's program needs; none where the environment has it.</summary>
    public static IEnumerable<(string Name, string Value)> SettingOf(string? folder, CliEnvironment environment)
    {
        if (folder is not null || Places.All(name => string.IsNullOrEmpty(environment.Variable(name))))
            yield return ("Pim__Vault__Path", Path.GetFullPath(folder ?? "vault", environment.Folder));
    }
}
