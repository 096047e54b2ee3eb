using Google.Protobuf;
using OrleansPim.Clustering.Membership.Wire;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Regions;

namespace OrleansPim.Clustering.Membership;

/// <summary>A silo's periodic report that it is alive, with the formats that it reads.</summary>
/// <param name="Silo">The silo's address.</param>
/// <param name="AliveAt">UTC, by that silo's own clock.</param>
internal sealed record Heartbeat(SiloAddress Silo, DateTime AliveAt)
{
    private const uint Reader = 1;

    /// <summary>Whether the silo can read sealed records.</summary>
    public bool ReadsSeals { get; init; } = true;

    /// <summary>The newest blob format that the silo reads; 0 from releases before 0.3.0.</summary>
    public uint BlobFormat { get; init; } = RegionSet.NewestBlobFormat;

    /// <summary>The id of the silo's first integrity key; empty if it has none, and <see langword="null"/> from releases before 0.6.0.</summary>
    public string? FirstKey { get; init; }

    /// <summary>Serializes the heartbeat.</summary>
    public byte[] ToBytes()
    {
        var message = new HeartbeatMessage
        {
            MinimumReader = Reader,
            Silo = Silo.ToParsableString(),
            AliveAt = AliveAt.Ticks,
            ReadsSeals = ReadsSeals,
            BlobFormat = BlobFormat,
        };
        if (FirstKey is not null)
            message.FirstKey = FirstKey;
        return message.ToByteArray();
    }

    /// <summary>Parses a stored heartbeat.</summary>
    /// <exception cref="CorruptReplicasException">These bytes are no heartbeat that this release may read.</exception>
    public static Heartbeat Read(ReadOnlyMemory<byte> bytes)
    {
        try
        {
            var message = HeartbeatMessage.Parser.ParseFrom(bytes.Span);
            return message.MinimumReader is > 0 and <= Reader
                ? new Heartbeat(RowCodec.AddressOf(message.Silo), RowCodec.TimeOf(message.AliveAt))
                {
                    ReadsSeals = message.ReadsSeals,
                    BlobFormat = message.BlobFormat,
                    FirstKey = message.HasFirstKey ? message.FirstKey : null,
                }
                : throw new CorruptReplicasException($"A heartbeat needs reader version {message.MinimumReader}, but this build has reader version {Reader}.");
        }
        catch (InvalidProtocolBufferException exception)
        {
            throw new CorruptReplicasException("A heartbeat cannot be parsed.", exception);
        }
    }
}
