using OrleansPim.Replication.Regions;

namespace OrleansPim.Replication.Register;

/// <summary>Selects the regions that decide one register while the number of regions changes (rule V4).</summary>
/// <param name="regions">The regions of the process.</param>
/// <remarks>
/// Both the current and the next voters are safe. The current ones come first, because a joining region may lack the register until the resize has moved it.
/// Thread-safe.
/// </remarks>
internal sealed class RegisterVoters(RegionSet regions)
{
    private long _seen;

    /// <summary>The regions of the process.</summary>
    public RegionSet All => regions;

    /// <summary>Returns the voters for the next operation.</summary>
    public RegionSet Select()
    {
        var (current, next) = regions.Voters;
        return next is not null && Volatile.Read(ref _seen) > current.ConfigurationId ? next : current;
    }

    /// <summary>Runs an operation, and repeats it if its reads show later voters. That happens at most once for each step of a resize.</summary>
    public async Task<T> RunAsync<T>(Func<RegionSet, Task<T>> operation)
    {
        while (true)
        {
            try
            {
                return await operation(Select());
            }
            catch (VotersChangedException)
            {
                // Only the first reads of an attempt throw it, so that attempt has written nothing.
            }
        }
    }

    /// <summary>Notes a newer configuration id that a replica has shown.</summary>
    /// <returns>Whether this process knows that configuration, so that <see cref="Select"/> now returns newer voters.</returns>
    public bool TryAdvance(long configurationId)
    {
        if (configurationId > regions.ConfigurationId)
            return false;
        Volatile.Write(ref _seen, Math.Max(configurationId, Volatile.Read(ref _seen)));
        return true;
    }
}

/// <summary>Ends the reads of an operation that must start again with newer voters. It never leaves <see cref="QuorumRegister"/>.</summary>
internal sealed class VotersChangedException() : Exception("The register has moved to other voters.");
