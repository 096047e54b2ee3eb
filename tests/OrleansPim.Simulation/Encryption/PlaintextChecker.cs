using OrleansPim.Simulation.Registers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Encryption;

/// <summary>Checks that only a process which cannot know of the encryption yet writes plaintext.</summary>
/// <remarks>A write is judged when its process issues it, so a pause or a slow network may deliver plaintext at any later time (rule K1).</remarks>
/// <param name="world">The world.</param>
/// <param name="processes">All processes that have started so far.</param>
internal sealed class PlaintextChecker(RegisterWorld world, IEnumerable<SimulatedProcess> processes)
{
    private readonly HashSet<SimulatedProcess> _encrypting = [];

    // The processes that may have read the configuration before it had an active key; null until a writer has seen that key.
    private HashSet<SimulatedProcess>? _earlier;

    /// <summary>Checks a write of a blob that encryption covers.</summary>
    public void Check(NetworkRequest write, bool isEnvelope)
    {
        var writer = processes.First(process => process.Gate.Name == write.Process);
        var hasSeenKey = writer.Supervisor.Configuration?.KeyRing?.Active is not null;

        // After a forced recovery from a configuration without a ring, a new process cannot know of the encryption either.
        if (world.Configuration()?.KeyRing?.Active is null)
            _earlier = null;
        else if (hasSeenKey)
            _earlier ??= [.. processes];
        if (isEnvelope)
        {
            _encrypting.Add(writer);
            return;
        }

        var reason = hasSeenKey ? "it has read a configuration with an active key"
            : _encrypting.Contains(writer) ? "it has encrypted before"
            : _earlier?.Contains(writer) == false ? "it started after a key became active"
            : null;
        if (reason is not null)
            world.Fail("plaintext", $"{write.Process} writes {write.Key} to r{write.Region} without encryption, although {reason}.");
    }
}
