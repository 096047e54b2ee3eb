namespace OrleansPim.Cli.Commands;

/// <summary><c>pim vault restore --keys --print</c>: prints a cluster's restored secrets, for a container from which no file can be copied.</summary>
internal static class PrintedKeys
{
    private static readonly string[] Files = ["silo.secrets", "gateway.secrets"];

    /// <summary>Prints the files that a restore has written into a data folder.</summary>
    /// <exception cref="CliException">There are none, because the vault belongs to a single node.</exception>
    public static async Task WriteAsync(string data, TextWriter output, CancellationToken cancellationToken)
    {
        var paths = Files.Select(file => Path.Combine(data, file)).Where(File.Exists).ToList();
        if (paths.Count == 0)
            throw new CliException(ExitCode.Failed, $"--print needs the vault of a cluster. The keys of this one were restored into {data}.");
        foreach (var path in paths)
        {
            var settings = await File.ReadAllTextAsync(path, cancellationToken).ConfigureAwait(false);
            await output.WriteAsync(settings, CancellationToken.None).ConfigureAwait(false);
        }
    }
}
