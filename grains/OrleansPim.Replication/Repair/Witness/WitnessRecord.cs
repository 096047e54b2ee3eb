using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>A store's record for rollback detection: its own counter, and the high-water marks of the other stores.</summary>
/// <param name="Deployment">As in the store's marker.</param>
/// <param name="Region">The region that owns the counter.</param>
/// <param name="Incarnation">The incarnation in which it was counted.</param>
/// <param name="Counter">The counter, starting at 1.</param>
/// <param name="Version">The <see cref="ClusterConfiguration.Version"/> that the writer knew; it names <paramref name="Incarnation"/>.</param>
/// <param name="Sightings">The high-water marks of the other stores, by region.</param>
/// <param name="RaiseId">A random id of this increment; <see cref="Guid.Empty"/> from older versions.</param>
/// <remarks>
/// Bytes: magic <c>PIMW</c>, a <c>WitnessMessage</c>, and the XxHash128 of all that came before (16). The seal (<see cref="RecordSealer"/>) is the message's last
/// field, and needs reader 2: an older version ignores such a record, and does not overwrite it.
/// </remarks>
internal sealed record WitnessRecord(
    Guid Deployment, RegionName Region, StoreIncarnation Incarnation, long Counter, long Version, IReadOnlyDictionary<RegionName, Sighting> Sightings, Guid RaiseId)
{
    /// <summary>The longest blob that is read, in bytes; five regions take under 500.</summary>
    public const int MaximumLength = 4_096;

    private const uint Reader = 1;
    private const uint ReaderOfSeals = 2;
    private const int IdLength = 16;
    private const int MessageAt = 4;
    private const int ChecksumLength = 16;

    /// <summary>The record's key in every store.</summary>
    public static BlobKey Key { get; } = StoreBlobs.Witness;

    /// <summary>Which regions the configuration named, and which incarnation of each one's store, as far as the writer knew.</summary>
    /// <remarks>The sightings list every other region and, for stores with blob versioning, also its pulse. Pulses are left out here.</remarks>
    public IReadOnlyDictionary<RegionName, StoreIncarnation> Incarnations
    {
        get
        {
            var all = Sightings.ToDictionary(line => line.Key, line => line.Value.Incarnation);
            all[Region] = Incarnation;
            return all.ExceptBy(all.Keys.Select(PulseOf), line => line.Key).ToDictionary();
        }
    }

    private static ReadOnlySpan<byte> Magic => "PIMW"u8;

    /// <summary>The name under which a region's second counter (its pulse) is recorded. Older versions see it as an unknown region.</summary>
    public static RegionName PulseOf(RegionName region) =>
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes($"pulse of {region}")))[..RegionName.MaximumLength]);

    /// <summary>Serializes the record.</summary>
    /// <param name="sealer">Adds the MAC; <see langword="null"/> in a deployment without MACs.</param>
    public byte[] ToBytes(RecordSealer? sealer = null)
    {
        var message = new WitnessMessage
        {
            MinimumReader = sealer is null ? Reader : ReaderOfSeals,
            Deployment = ByteString.CopyFrom(Deployment.ToByteArray()),
            Region = Region.Value,
            Incarnation = ByteString.CopyFrom(Incarnation.Value.ToByteArray()),
            Counter = Counter,
            ConfigurationVersion = Version,
            RaiseId = WriteId(RaiseId),
        };
        foreach (var (name, sighting) in Sightings.OrderBy(line => line.Key.Value, StringComparer.Ordinal))
        {
            message.Sightings.Add(new SightingMessage
            {
                Region = name.Value,
                Incarnation = ByteString.CopyFrom(sighting.Incarnation.Value.ToByteArray()),
                Counter = sighting.Counter,
                ConfigurationVersion = sighting.Version,
                HasGoneBack = sighting.HasGoneBack,
                RaiseId = WriteId(sighting.RaiseId),
            });
        }

        // Reserve space for the MAC. Fields are written in order, so it comes last.
        if (sealer is not null)
            message.Seal = ByteString.CopyFrom(new byte[RecordSealer.Length]);
        var checksumAt = MessageAt + message.CalculateSize();
        var bytes = new byte[checksumAt + ChecksumLength];
        Magic.CopyTo(bytes);
        message.WriteTo(bytes.AsSpan(MessageAt, checksumAt - MessageAt));
        sealer?.Seal(bytes.AsSpan(0, checksumAt), checksumAt - RecordSealer.Length, default);
        XxHash128.Hash(bytes.AsSpan(0, checksumAt), bytes.AsSpan(checksumAt));
        return bytes;
    }

    /// <summary>Reads a blob without verifying its MAC.</summary>
    /// <inheritdoc cref="TryRead(ReadOnlySpan{byte}, RecordSeals?, out bool)"/>
    public static WitnessRecord? TryRead(ReadOnlySpan<byte> bytes, out bool isTooNew) => TryRead(bytes, null, out isTooNew);

    /// <summary>Reads a blob.</summary>
    /// <param name="bytes">The blob.</param>
    /// <param name="seals">Verifies the MAC; <see langword="null"/> to trust any intact record.</param>
    /// <param name="isTooNew">Whether reading it needs a newer version or another integrity key.</param>
    /// <returns>The record; <see langword="null"/> if it is invalid, too new or not authenticated.</returns>
    public static WitnessRecord? TryRead(ReadOnlySpan<byte> bytes, RecordSeals? seals, out bool isTooNew)
    {
        isTooNew = false;
        Span<byte> checksum = stackalloc byte[ChecksumLength];
        if (bytes.Length is < MessageAt + ChecksumLength or > MaximumLength || !bytes.StartsWith(Magic))
            return null;
        XxHash128.Hash(bytes[..^ChecksumLength], checksum);
        if (!checksum.SequenceEqual(bytes[^ChecksumLength..]))
            return null;
        try
        {
            var message = WitnessMessage.Parser.ParseFrom(bytes[MessageAt..^ChecksumLength]);
            var isSealed = message.MinimumReader >= ReaderOfSeals;
            var finding = seals is null ? SealFinding.Good : isSealed ? seals.Judge(bytes[..^ChecksumLength]) : seals.JudgeUnsealed();
            if (finding is SealFinding.Missing or SealFinding.Forged)
                return null;
            isTooNew = message.MinimumReader > ReaderOfSeals || finding == SealFinding.UnknownKey;
            return isTooNew ? null : Read(message);
        }
        catch (InvalidProtocolBufferException)
        {
            return null;
        }
    }

    /// <summary>The key that a sealed record names.</summary>
    public static RecordKeyId KeyOf(ReadOnlySpan<byte> bytes) => RecordSealer.KeyOf(bytes[..^ChecksumLength]);

    /// <summary>Whether a blob is a valid record under the integrity key that currently creates MACs.</summary>
    public static bool IsSealedNow(ReadOnlySpan<byte> bytes, RecordSeals seals) =>
        TryRead(bytes, seals, out _) is not null && WitnessMessage.Parser.ParseFrom(bytes[MessageAt..^ChecksumLength]).MinimumReader >= ReaderOfSeals
        && KeyOf(bytes) == seals.Keys.Sealing;

    private static WitnessRecord? Read(WitnessMessage message)
    {
        var sightings = new Dictionary<RegionName, Sighting>();
        foreach (var line in message.Sightings)
        {
            if (!RegionName.IsValid(line.Region) || line.Incarnation.Length != IdLength || line.Counter < 0 || line.ConfigurationVersion < 1
                || !IsIdOrNothing(line.RaiseId))
                return null;
            var sighting = new Sighting(ReadIncarnation(line.Incarnation), line.Counter, line.ConfigurationVersion, line.HasGoneBack, ReadId(line.RaiseId));
            if (!sightings.TryAdd(new RegionName(line.Region), sighting))
                return null;
        }

        return RegionName.IsValid(message.Region) && message.Deployment.Length == IdLength && message.Incarnation.Length == IdLength
            && message.Counter > 0 && message.ConfigurationVersion > 0 && IsIdOrNothing(message.RaiseId)
                ? new WitnessRecord(
                    new Guid(message.Deployment.Span),
                    new RegionName(message.Region),
                    ReadIncarnation(message.Incarnation),
                    message.Counter,
                    message.ConfigurationVersion,
                    sightings,
                    ReadId(message.RaiseId))
                : null;
    }

    private static StoreIncarnation ReadIncarnation(ByteString bytes) => new(new Guid(bytes.Span));

    private static ByteString WriteId(Guid id) => id == Guid.Empty ? ByteString.Empty : ByteString.CopyFrom(id.ToByteArray());

    private static bool IsIdOrNothing(ByteString bytes) => bytes.Length is 0 or IdLength;

    private static Guid ReadId(ByteString bytes) => bytes.IsEmpty ? Guid.Empty : new Guid(bytes.Span);
}
