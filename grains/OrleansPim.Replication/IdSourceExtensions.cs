namespace OrleansPim.Replication;

/// <summary>Derives random numbers from an <see cref="IIdSource"/>, so that a simulation can replay them.</summary>
internal static class IdSourceExtensions
{
    /// <summary>Returns a random number from 0 to 1, for the jitter of a delay.</summary>
    public static double NextFraction(this IIdSource ids) => BitConverter.ToUInt16(ids.NextId().ToByteArray()) / (double)ushort.MaxValue;
}
