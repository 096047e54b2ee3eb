namespace OrleansPim.Benchmarks.Bill;

/// <summary>What a storage provider charges for.</summary>
/// <param name="Reads">Read requests.</param>
/// <param name="Writes">Write requests.</param>
/// <param name="Listings">Pages of listings.</param>
/// <param name="RemoteBytes">Bytes read from or written to other regions than the first.</param>
/// <param name="RemoteListed">Blobs listed in other regions than the first.</param>
/// <param name="WrittenBytes">Bytes written to all regions.</param>
internal readonly record struct Usage(
    double Reads = 0, double Writes = 0, double Listings = 0, double RemoteBytes = 0, double RemoteListed = 0, double WrittenBytes = 0)
{
    public static Usage operator +(Usage one, Usage other) => new(
        one.Reads + other.Reads, one.Writes + other.Writes, one.Listings + other.Listings,
        one.RemoteBytes + other.RemoteBytes, one.RemoteListed + other.RemoteListed, one.WrittenBytes + other.WrittenBytes);

    public static Usage operator -(Usage one, Usage other) => one + (other * -1);

    public static Usage operator *(Usage usage, double factor) => new(
        usage.Reads * factor, usage.Writes * factor, usage.Listings * factor,
        usage.RemoteBytes * factor, usage.RemoteListed * factor, usage.WrittenBytes * factor);

    public static Usage operator /(Usage usage, double divisor) => usage * (1 / divisor);
}
