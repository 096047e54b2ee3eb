using System.ComponentModel;
using System.Diagnostics;

namespace OrleansPim.TestKit.Programs;

/// <summary>A folder under <c>tests</c> with pinned npm packages, which are installed when a test first needs them.</summary>
/// <param name="name">The folder's name.</param>
internal sealed class NpmFolder(string name)
{
    private static readonly TimeSpan InstallTimeout = TimeSpan.FromMinutes(8);

    private readonly Lazy<string?> _folder = new(() => Install(name));

    /// <summary>Returns the path of a file in the folder, or <see langword="null"/> if npm is missing or failed.</summary>
    public string? Find(string file) => _folder.Value is { } folder ? Path.Combine(folder, file) : null;

    private static string? Install(string name)
    {
        var root = new DirectoryInfo(AppContext.BaseDirectory);
        while (root is not null && !File.Exists(Path.Combine(root.FullName, "OrleansPim.sln")))
            root = root.Parent;
        if (root is null)
            return null;

        // Test projects run in parallel processes, and `npm ci` first deletes node_modules.
        using var turn = new Mutex(false, $"OrleansPim.npm.{name}", new NamedWaitHandleOptions { CurrentSessionOnly = false });
        if (!turn.WaitOne(InstallTimeout))
            throw new TimeoutException($"Another test process is still installing the npm packages of tests/{name}.");
        try
        {
            var folder = Path.Combine(root.FullName, "tests", name);
            return IsInstalled(folder) || RunNpm(folder) ? folder : null;
        }
        finally
        {
            turn.ReleaseMutex();
        }
    }

    // npm writes this file last.
    private static bool IsInstalled(string folder) =>
        File.GetLastWriteTimeUtc(Path.Combine(folder, "node_modules", ".package-lock.json"))
        >= File.GetLastWriteTimeUtc(Path.Combine(folder, "package-lock.json"));

    private static bool RunNpm(string folder)
    {
        string[] arguments = ["ci", "--ignore-scripts", "--omit=optional", "--no-audit", "--no-fund", "--loglevel=error"];
        try
        {
            return ShortProgram.Run(new ProcessStartInfo("npm", arguments) { WorkingDirectory = folder, RedirectStandardOutput = true }) == 0;
        }
        catch (Win32Exception)
        {
            // npm is not installed.
            return false;
        }
    }
}
