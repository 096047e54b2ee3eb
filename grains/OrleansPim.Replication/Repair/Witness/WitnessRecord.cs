using System.IO.Hashing;
using System.Security.Cryptography;
using System.Text;
using Google.Protobuf;
using OrleansPim.Replication.Regions;
using OrleansPim.Replication.Repair.Wire;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Repair.Witness;

/// <summary>What one store holds as a witness: its own counter, and how far the others were seen.</summary>
/// <param name="Deployment">As in the store's marker.</param>
/// <param name="Region">Whose counter it is.</param>
/// <param name="Incarnation">The incarnation in which it was counted.</param>
/// <param name="Counter">From 1.</param>
/// <param name="Version">The <see cref="ClusterConfiguration.Version"/> that the writer knew; it names <paramref name="Incarnation"/>.</param>
/// <param name="Sightings">How far the other stores were seen, by region.</param>
/// <param name="RaiseId">Random, of this very raise; <see cref="Guid.Empty"/> from older releases.</param>
/// <remarks>
/// Bytes: magic <c>PIMW</c>, a <c>WitnessMessage</c>, and the XxHash128 of all that came before (16). The seal (<see cref="RecordSealer"/>) is the message's last
/// field, and needs reader 2: a release that does not know it learns nothing from the record, and leaves it.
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

    /// <summary>Where it lies in every store.</summary>
    public static BlobKey Key { get; } = StoreBlobs.Witness;

    /// <summary>Which regions the configuration named, and which incarnation of each one's store, as far as the writer knew.</summary>
    /// <remarks>Every other region was noted down, and where stores keep versions each one's pulse beside it.</remarks>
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

    /// <summary>The name under which a region's pulse is counted and witnessed, beside its own: to older releases it is that of a region which they do not know.</summary>
    public static RegionName PulseOf(RegionName region) =>
        new(Convert.ToHexStringLower(SHA256.HashData(Encoding.ASCII.GetBytes($"pulse of {region}")))[..RegionName.MaximumLength]);

    /// <summary>The blob.</summary>
    /// <param name="sealer">Seals it; <see langword="null"/> where nothing is sealed.</param>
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

        // A place for the seal, which fields that are written in their order leave at the end.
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

    /// <summary>Reads a blob; whoever wrote it is believed.</summary>
    /// <inheritdoc cref="TryRead(ReadOnlySpan{byte}, RecordSeals?, out bool)"/>
    public static WitnessRecord? TryRead(ReadOnlySpan<byte> bytes, out bool isTooNew) => TryRead(bytes, null, out isTooNew);

    /// <summary>Reads a blob.</summary>
    /// <param name="bytes">The blob.</param>
    /// <param name="seals">Judges its seal; <see langword="null"/> to believe whatever is whole.</param>
    /// <param name="isTooNew">Whether only a newer release may read it, or somebody with another record key.</param>
    /// <returns>The record; <see langword="null"/> if these bytes are none that this process may believe.</returns>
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

    /// <summary>Whether a blob is a record that is sealed with the key that seals now.</summary>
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
