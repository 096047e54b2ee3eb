using System.Buffers.Binary;
using System.IO.Hashing;
using System.Security.Cryptography;
using Google.Protobuf;
using OrleansPim.Replication.Seals;
using OrleansPim.Replication.Stores;

namespace OrleansPim.Replication.Regions;

/// <summary>Represents the blob that identifies the current incarnation of a region store.</summary>
/// <param name="Deployment">The deployment that the store belongs to. A store of another deployment never gets a vote.</param>
/// <param name="Region">The region that the store belongs to, which reveals stores with swapped addresses.</param>
/// <param name="Incarnation">The store's incarnation.</param>
/// <param name="Replaces">
/// The incarnation that the configuration listed when this one started, or the default value for the first incarnation. Only while the configuration still
/// lists it does this marker indicate an interrupted rebuild rather than an old copy.
/// </param>
/// <param name="Since">
/// The <see cref="ClusterConfiguration.Version"/> that listed the replaced incarnation when this one started, or 0 for the first incarnation.
/// </param>
/// <remarks>
/// Layout: magic <c>PIMM</c>, format (1 byte), deployment (16), incarnation (16), replaced incarnation (16), since (8, little endian), length of the region
/// name (1), the name in ASCII, and the XxHash128 of all preceding bytes (16). Format 1 has no "since" field, which is read as 0. Format 3 has the role (1)
/// before the name length, and is written only when a region is replaced; a software version that does not support it gives such a store no vote. Format 4 is
/// format 3 with a MAC (<see cref="RecordSealer"/>) before the checksum; the MAC covers all bytes before it. Formats 5 and 6 are formats 3 and 4 with
/// the configuration id (8, little endian) after the name. They are written only once the number of regions changes, and take the store's vote away from
/// versions before 0.5.0. So does format 7, which is format 6 with the store's secret (32) after the configuration id.
/// </remarks>
public sealed record StoreMarker(Guid Deployment, RegionName Region, StoreIncarnation Incarnation, StoreIncarnation Replaces = default, long Since = 0)
{
    private const byte Format = 2;
    private const byte FormatWithRole = 3;
    private const byte FormatWithSeal = 4;
    private const byte FormatWithId = 5;
    private const byte FormatWithIdAndSeal = 6;
    private const byte FormatWithSecret = 7;
    private const int SecretLength = 32;
    private const int SinceAt = 53;
    private const int SinceLength = 8;
    private const int NameAt = SinceAt + SinceLength + 1;
    private const int ChecksumLength = 16;

    /// <summary>Gets the key of the marker in every store.</summary>
    public static BlobKey Key { get; } = StoreBlobs.Marker;

    /// <summary>Gets the role of the store in a replacement of its region, if there is one.</summary>
    public MarkerRole Role { get; init; }

    /// <summary>The newest configuration id that was written to the store. Under an earlier one, its holes and first writes do not count (rule V4).</summary>
    internal long ConfigurationId { get; init; } = ClusterConfiguration.FirstId;

    /// <summary>Random bytes that only this store has. With another store's, they open the key ring. Only a sealed marker has them.</summary>
    internal ByteString? Secret { get; init; }

    private static ReadOnlySpan<byte> Magic => "PIMM"u8;

    /// <summary>Creates a value for <see cref="Secret"/>.</summary>
    internal static ByteString NewSecret() => ByteString.CopyFrom(RandomNumberGenerator.GetBytes(SecretLength));

    /// <summary>Whether this incarnation may be current: it had not already ended when the configuration was chosen.</summary>
    /// <remarks>
    /// An incarnation starts under the version that names its predecessor, and is admitted only while the predecessor is still named. If the configuration
    /// names neither of them, this incarnation started either earlier (it has ended, or will never be admitted) or later. A process that missed some
    /// incarnations distinguishes these cases by the version. A region that is not named either replaced another later, or has left; its marker's version was
    /// raised to the one that named it.
    /// </remarks>
    internal bool MayLiveUnder(ClusterConfiguration configuration) =>
        Deployment == configuration.Deployment
        && (configuration.Incarnations.TryGetValue(Region, out var named) ? MayFollow(named, configuration.Version) : Since > configuration.Version);

    /// <summary>Whether this incarnation is the one that a configuration version names, or may be a later one.</summary>
    internal bool MayFollow(StoreIncarnation named, long version) => Incarnation == named || Replaces == named || Since > version;

    /// <summary>Serializes the marker without a MAC.</summary>
    public byte[] ToBytes() => ToBytes(null);

    /// <summary>The marker's bytes.</summary>
    /// <param name="sealer">Adds the MAC; <see langword="null"/> in a deployment without MACs.</param>
    internal byte[] ToBytes(RecordSealer? sealer)
    {
        var format = Secret is not null && sealer is not null ? FormatWithSecret
            : ConfigurationId != ClusterConfiguration.FirstId ? (sealer is null ? FormatWithId : FormatWithIdAndSeal)
            : sealer is not null ? FormatWithSeal
            : Role == MarkerRole.Member ? Format : FormatWithRole;
        var nameAt = NameAt + (format == Format ? 0 : 1);
        var sealAt = nameAt + Region.Value.Length + TailLengthOf(format);
        var checksumAt = sealAt + (sealer is null ? 0 : RecordSealer.Length);
        var bytes = new byte[checksumAt + ChecksumLength];
        Magic.CopyTo(bytes);
        bytes[4] = format;
        Deployment.TryWriteBytes(bytes.AsSpan(5));
        Incarnation.Value.TryWriteBytes(bytes.AsSpan(21));
        Replaces.Value.TryWriteBytes(bytes.AsSpan(37));
        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(SinceAt), Since);
        if (format != Format)
            bytes[NameAt - 1] = (byte)Role;
        bytes[nameAt - 1] = checked((byte)Region.Value.Length);
        System.Text.Encoding.ASCII.GetBytes(Region.Value, bytes.AsSpan(nameAt));
        if (format >= FormatWithId)
            BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(nameAt + Region.Value.Length), ConfigurationId);
        if (format == FormatWithSecret)
            Secret!.CopyTo(bytes, sealAt - SecretLength);
        sealer?.Seal(bytes.AsSpan(0, checksumAt), sealAt, default);
        XxHash128.Hash(bytes.AsSpan(0, checksumAt), bytes.AsSpan(checksumAt));
        return bytes;
    }

    /// <summary>Parses a marker without authenticating it.</summary>
    /// <returns>The marker, or <see langword="null"/> if the bytes are not a valid marker.</returns>
    public static StoreMarker? TryRead(ReadOnlySpan<byte> bytes) => IsWhole(bytes) ? ReadWhole(bytes) : null;

    /// <summary>Parses and authenticates a marker. Returns <see langword="null"/> if either fails.</summary>
    internal static StoreMarker? TryRead(ReadOnlySpan<byte> bytes, RecordSeals seals) =>
        IsWhole(bytes) && JudgeSeal(bytes, seals) == SealFinding.Good ? ReadWhole(bytes) : null;

    /// <summary>Verifies a marker's MAC. Returns <see cref="SealFinding.Good"/> if the bytes are not a marker at all.</summary>
    internal static SealFinding JudgeSeal(ReadOnlySpan<byte> bytes, RecordSeals seals) =>
        !IsWhole(bytes) ? SealFinding.Good : IsSealed(bytes[4]) ? seals.Judge(bytes[..^ChecksumLength]) : seals.JudgeUnsealed();

    /// <summary>Which key a sealed marker names.</summary>
    internal static RecordKeyId KeyOf(ReadOnlySpan<byte> bytes) => RecordSealer.KeyOf(bytes[..^ChecksumLength]);

    private static bool IsSealed(byte format) => format is FormatWithSeal or FormatWithIdAndSeal or FormatWithSecret;

    private static int TailLengthOf(byte format) => (format >= FormatWithId ? sizeof(long) : 0) + (format == FormatWithSecret ? SecretLength : 0);

    private static bool IsWhole(ReadOnlySpan<byte> bytes)
    {
        if (bytes.Length < NameAt - SinceLength + 1 + ChecksumLength || !bytes[..4].SequenceEqual(Magic) || bytes[4] is < 1 or > FormatWithSecret)
            return false;
        Span<byte> checksum = stackalloc byte[ChecksumLength];
        XxHash128.Hash(bytes[..^ChecksumLength], checksum);
        return checksum.SequenceEqual(bytes[^ChecksumLength..]);
    }

    private static StoreMarker? ReadWhole(ReadOnlySpan<byte> bytes)
    {
        var nameAt = bytes[4] switch { 1 => NameAt - SinceLength, Format => NameAt, _ => NameAt + 1 };
        var nameEnd = bytes.Length - ChecksumLength - (IsSealed(bytes[4]) ? RecordSealer.Length : 0) - TailLengthOf(bytes[4]);
        if (nameAt > nameEnd || nameAt + bytes[nameAt - 1] != nameEnd)
            return null;
        var name = System.Text.Encoding.ASCII.GetString(bytes[nameAt..nameEnd]);
        var role = bytes[4] >= FormatWithRole ? (MarkerRole)bytes[NameAt - 1] : MarkerRole.Member;
        return RegionName.IsValid(name) && Enum.IsDefined(role)
            ? new StoreMarker(
                new Guid(bytes.Slice(5, 16)),
                new RegionName(name),
                new StoreIncarnation(new Guid(bytes.Slice(21, 16))),
                new StoreIncarnation(new Guid(bytes.Slice(37, 16))),
                bytes[4] == 1 ? 0 : BinaryPrimitives.ReadInt64LittleEndian(bytes[SinceAt..]))
            {
                Role = role,
                ConfigurationId = bytes[4] >= FormatWithId ? BinaryPrimitives.ReadInt64LittleEndian(bytes[nameEnd..]) : ClusterConfiguration.FirstId,
                Secret = bytes[4] == FormatWithSecret ? ByteString.CopyFrom(bytes.Slice(nameEnd + sizeof(long), SecretLength)) : null,
            }
            : null;
    }
}
