using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Stores;
using OrleansPim.Silo.Runtime;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Silo.Vault;

/// <summary>Turns the failures of a full restore or a repair into exit codes. After a pruning has deleted a listed file, the work starts again.</summary>
internal static class RestoreFailures
{
    private const int MaximumRestarts = 60;

    /// <summary>The pause before every restart but the first, in which the pruning may finish.</summary>
    private static readonly TimeSpan RestartDelay = TimeSpan.FromMinutes(1);

    /// <summary>Runs work that resumes from its recorded progress.</summary>
    /// <exception cref="StartRefusedException">It failed; the message says what to do.</exception>
    public static async Task RunAsync(string name, Func<Task> work, TextWriter console, TimeProvider time, CancellationToken cancellationToken)
    {
        for (var restart = 0; ; restart++)
        {
            try
            {
                await work();
                return;
            }
            catch (VaultUnavailableException exception) when (exception.IsOutdated && restart < MaximumRestarts)
            {
                await console.WriteLineAsync($"{exception.Message} The {name} lists the vault again, and continues.", CancellationToken.None);
                await Task.Delay(restart == 0 ? TimeSpan.Zero : RestartDelay, time, cancellationToken);
            }
            catch (VaultRefusedException exception)
            {
                throw new StartRefusedException(NodeExitCode.DataMissing, exception.Message, exception);
            }
            catch (Exception exception) when (exception is VaultUnavailableException or ReplicationException or RegionUnavailableException or IOException
                or UnauthorizedAccessException)
            {
                throw new StartRefusedException(
                    NodeExitCode.Failed,
                    $"The {name} was interrupted: {exception.Message} Fix the cause, then run the same command again to resume.",
                    exception);
            }
        }
    }
}
