using System.Buffers.Binary;
using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Silo.Rollouts;

/// <summary>The subscribers that the new version hosts. A cohort contains every smaller cohort of the same rollout.</summary>
/// <remarks>Two versions must compute the same cohort, so the hash never changes.</remarks>
/// <param name="Rollout">The rollout's id.</param>
/// <param name="Share">The percentage of all subscribers.</param>
/// <param name="Listed">Further subscribers.</param>
[GenerateSerializer, Immutable, Alias("pim.Cohort")]
internal sealed record Cohort([property: Id(0)] Guid Rollout, [property: Id(1)] double Share, [property: Id(2)] HashSet<string> Listed)
{
    private const int Buckets = 1_000_000;

    /// <summary>Tells a gateway to send samples of reads. A judge of version 0.5.0 does not know that call.</summary>
    [Id(3)]
    public bool ComparesReads { get; init; }

    /// <summary>A judge of version 0.6.0, whose gateways take no passed requests, tells a gateway that its version was stopped.</summary>
    [Id(4)]
    public bool RefusesRequests { get; init; }

    /// <summary>Tells a gateway the subscribers that the revert will cover.</summary>
    [Id(5)]
    public string[]? Damaged { get; init; }

    /// <summary>Tells a gateway where to pass requests; <see langword="null"/> if the judge does not know yet, or runs version 0.6.0.</summary>
    [Id(6)]
    public GatewayRoutes? Routes { get; init; }

    public bool Contains(string subscriber) => Hash(subscriber) % Buckets < Share * (Buckets / 100) || Listed.Contains(subscriber);

    /// <summary>The subscriber's group in <see cref="CallCounts"/>, which is independent of its place in the cohort.</summary>
    public int GroupOf(string subscriber) => (int)(Hash(subscriber) / Buckets % CallCounts.Groups);

    private ulong Hash(string subscriber) =>
        XxHash3.HashToUInt64(Encoding.UTF8.GetBytes(subscriber), BinaryPrimitives.ReadInt64LittleEndian(Rollout.ToByteArray()));
}
