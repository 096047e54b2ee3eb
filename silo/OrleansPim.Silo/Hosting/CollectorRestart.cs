using System.Diagnostics;
using System.Runtime.InteropServices;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Hosting;

/// <summary>Starts the program again with the <see cref="CollectorSettings"/> that suit its role and its heap limit.</summary>
/// <remarks>
/// The runtime reads these settings before the program knows its role. <c>execv</c> replaces the program within the same process, so the process id, the
/// standard streams, signals and the exit code are unaffected. Windows has no such call, and keeps the program's settings.
/// </remarks>
internal static partial class CollectorRestart
{
    private static readonly string[] Prefixes = ["DOTNET_", "COMPlus_"];

    /// <summary>Does not return if it starts the program again, so call it before the process has written or consumed anything.</summary>
    public static void Apply(IConfiguration configuration)
    {
        if (OperatingSystem.IsWindows() || Debugger.IsAttached || Environment.ProcessPath is not { } program)
            return;
        var isVault = Enum.TryParse<NodeRole>(configuration[$"{NodeOptions.Section}:Role"], ignoreCase: true, out var role) && role.WorksOnVault();
        var corrections = isVault ? CollectorSettings.Current.VaultCorrections : CollectorSettings.Current.ServingCorrections;

        // Variables that are already set are kept. That respects the operator's choice, and keeps the restarted program from restarting again.
        var missing = corrections.Where(variable => !IsSet(variable.Name)).ToList();
        if (missing.Count == 0 || !missing.TrueForAll(variable => SetVariable(Prefixes[0] + variable.Name, variable.Value, overwrite: 1) == 0))
            return;
        DeleteDiagnosticEndpoints();
        Execute(program, [.. ReadCommandLine(program), null]);
        Console.Error.WriteLine(
            $"The program could not restart itself ({Marshal.GetLastPInvokeErrorMessage()}), and continues with its default garbage collector settings. "
            + $"Under a memory limit, set {string.Join(" and ", missing.Select(variable => $"{Prefixes[0]}{variable.Name}={variable.Value}"))}.");
    }

    private static bool IsSet(string name) => Prefixes.Any(prefix => !string.IsNullOrEmpty(Environment.GetEnvironmentVariable(prefix + name)));

    private static string[] ReadCommandLine(string program)
    {
        // Only the kernel's copy has the options of the dotnet command itself, such as --runtimeconfig. Each argument ends with a zero byte.
        const string KernelCopy = "/proc/self/cmdline";
        if (File.Exists(KernelCopy))
            return File.ReadAllText(KernelCopy).Split('\0')[..^1];

        // The runtime's first argument is the assembly, which only the dotnet command needs.
        return [program, .. Environment.GetCommandLineArgs().Skip(Path.GetFileName(program) == "dotnet" ? 0 : 1)];
    }

    // The endpoints' names contain the process id, which execv keeps. The new runtime could not create them, and dotnet-dump would not find it.
    private static void DeleteDiagnosticEndpoints()
    {
        try
        {
            foreach (var kind in (string[])["dotnet-diagnostic", "clr-debug-pipe"])
                Array.ForEach(Directory.GetFiles(Path.GetTempPath(), $"{kind}-{Environment.ProcessId}-*"), File.Delete);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            // The temporary folder is missing or belongs to another user. At worst, the diagnostic tools cannot attach.
        }
    }

    [LibraryImport("libc", EntryPoint = "setenv", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int SetVariable(string name, string value, int overwrite);

    [LibraryImport("libc", EntryPoint = "execv", StringMarshalling = StringMarshalling.Utf8, SetLastError = true)]
    private static partial void Execute(string program, [In] string?[] arguments);
}
