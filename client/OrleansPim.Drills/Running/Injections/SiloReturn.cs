using OrleansPim.Client.Administration;
using OrleansPim.Drills.Targets;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Waits until a silo serves again.</summary>
/// <param name="silos">The silos.</param>
/// <param name="processes">Their processes.</param>
/// <param name="time">The clock.</param>
internal sealed class SiloReturn(SiloGroup silos, IClusterProcesses processes, TimeProvider time)
{
    /// <summary>How long a silo may take to become ready again.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(250);

    /// <summary>Waits, for <see cref="Limit"/> at most.</summary>
    /// <param name="silo">The silo's name.</param>
    /// <param name="former">The id of the old process, which must have been replaced; <see langword="null"/> to accept any process.</param>
    /// <param name="say">Receives a message on timeout.</param>
    /// <returns>The elapsed seconds; <see langword="null"/> on timeout.</returns>
    public async Task<double?> AwaitAsync(string silo, int? former, Action<string> say)
    {
        var begin = time.GetTimestamp();
        while (time.GetElapsedTime(begin) < Limit)
        {
            if (processes.FindProcess(silo) is { } process && process != former && await AnswersAsync(silo).ConfigureAwait(false))
                return Math.Round(time.GetElapsedTime(begin).TotalSeconds, 1);
            await Task.Delay(Pause, time, CancellationToken.None).ConfigureAwait(false);
        }

        say($"{silo} was not ready again within {Limit.TotalSeconds:0} s; check its log");
        return null;
    }

    private async Task<bool> AnswersAsync(string silo)
    {
        try
        {
            // A silo reports its regions while it is still starting, but its faults only once it serves subscribers.
            var look = silos.All.First(known => known.Name == silo).Look;
            await look.GetFaultsAsync(CancellationToken.None).ConfigureAwait(false);
            return (await look.GetRegionsAsync(CancellationToken.None).ConfigureAwait(false)).HasQuorum;
        }
        catch (AdministrationException)
        {
            return false;
        }
    }
}
