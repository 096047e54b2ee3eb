namespace OrleansPim.Stores.S3;

/// <summary>The size of a test that only one of several concurrent conditional writes is accepted.</summary>
/// <param name="Writers">The number of concurrent writes in each round.</param>
/// <param name="Rounds">The number of rounds.</param>
internal readonly record struct RaceSize(int Writers, int Rounds)
{
    /// <summary>The most writers that race on SeaweedFS.</summary>
    public const int SeaweedWriters = 3;

    /// <summary>Returns a size with fewer writers and more rounds. It does not time out on SeaweedFS, unless other processes join the race.</summary>
    /// <remarks>
    /// SeaweedFS 4.18 locks the object, and all losers retry after the same growing pauses. Often only one gets the lock each time, so the third write
    /// waits 4.5 s and the eighth over 30 s. On SeaweedFS 4.09, whose conditions are not atomic, three writers reveal that almost as often as eight.
    /// </remarks>
    public RaceSize ForSeaweed() => Writers > SeaweedWriters ? new RaceSize(SeaweedWriters, 2 * Rounds) : this;
}
