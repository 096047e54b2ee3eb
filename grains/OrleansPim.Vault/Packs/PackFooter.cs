using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>The end of a pack: what is in it.</summary>
/// <param name="Check">The SHA-256 of the footer with 64 zeros in the place of this, so that a footer is proven without reading the whole pack.</param>
/// <param name="Format">The version of the format.</param>
/// <param name="Deployment">Whose pack it is.</param>
/// <param name="Previous">The name of the pack before; <see langword="null"/> of the first.</param>
/// <param name="WrittenAt">What the writer's clock said.</param>
/// <param name="Pieces">In the order in which they lie in the pack.</param>
internal sealed record PackFooter(
    string Check,
    int Format,
    Guid Deployment,
    [property: JsonIgnore(Condition = JsonIgnoreCondition.Never)] string? Previous,
    DateTimeOffset WrittenAt,
    IReadOnlyList<PackPiece> Pieces)
{
    private const int CheckLength = 2 * SHA256.HashSizeInBytes;

    private static readonly string Zeros = new('0', CheckLength);

    /// <summary>The placeholder in a pack of which only the name and length are kept in memory.</summary>
    public static PackFooter Omitted { get; } = new(Zeros, 0, Guid.Empty, null, default, []);

    /// <summary>The names of packs in whose place this one and those before it are: they may be gone. <see langword="null"/> of most.</summary>
    public IReadOnlyList<string>? Replaces { get; init; }

    /// <summary>The SHA-256 of all that comes before the footer; <see langword="null"/> in packs of former releases.</summary>
    public BlobHash? Body { get; init; }

    // The check is the first member, so it always lies in the same place.
    private static int CheckOffset { get; } = "{\"check\":\"".Length;

    /// <summary>Makes one that says all of a pack.</summary>
    public static PackFooter Of(Guid deployment, string? previous, DateTimeOffset writtenAt, IReadOnlyList<PackPiece> pieces, IReadOnlyList<string>? replaces)
    {
        var format = pieces.All(piece => piece is { Key: null, Kind: not PieceKind.Ended }) ? VaultJson.PlainFormat : VaultJson.Format;
        return new PackFooter(Zeros, format, deployment, previous, writtenAt, pieces) { Replaces = replaces };
    }

    /// <summary>Makes its bytes, for a pack that gets a name of that time.</summary>
    public byte[] Write(VaultSeals seals, DateTimeOffset time)
    {
        var bytes = seals.Seal(PackName.PlaceOf(time), JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(bytes)), bytes.AsSpan(CheckOffset));
        return bytes;
    }

    /// <summary>Reads a footer.</summary>
    /// <param name="name">The pack's name.</param>
    /// <param name="bytes">The end of the pack.</param>
    /// <param name="seals">Tell whether the vault's own process wrote it.</param>
    /// <param name="listed">The checksum that their inventory has for the pack; empty if any counts.</param>
    /// <returns>What it says, and whether that counts.</returns>
    /// <exception cref="InvalidDataException">It is damaged; the message says how.</exception>
    /// <exception cref="VaultRefusedException">A newer release wrote it.</exception>
    public static (PackFooter Footer, bool IsSealed) Read(PackName name, byte[] bytes, VaultSeals seals, string? listed = null)
    {
        if (FindCheck(bytes) is not var (check, proven))
            throw new InvalidDataException("its footer is damaged");
        var isSealed = seals.Prove(name.Path, proven, isListed: listed is "" || listed == check);
        if (isSealed)
            NewerFormat.Refuse(name.Path, bytes, VaultJson.Format);
        try
        {
            return (JsonSerializer.Deserialize<PackFooter>(bytes, VaultJson.Options) ?? throw new InvalidDataException("its footer is empty"), isSealed);
        }
        catch (JsonException exception)
        {
            throw new InvalidDataException($"its footer is not a valid list of pieces: {exception.Message}", exception);
        }
    }

    // What it says of itself, and the bytes of which that was made, if it is true.
    private static (string Check, byte[] Bytes)? FindCheck(byte[] bytes)
    {
        if (bytes.Length < CheckOffset + CheckLength)
            return null;
        var copy = bytes.ToArray();
        var place = copy.AsSpan(CheckOffset, CheckLength);
        var check = Encoding.ASCII.GetString(place);
        place.Fill((byte)'0');
        return check == Convert.ToHexStringLower(SHA256.HashData(copy)) ? (check, copy) : null;
    }
}

/// <summary>A pack whose end was read.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Length">All of its bytes.</param>
/// <param name="Footer">What is in it.</param>
internal sealed record Pack(PackName Name, long Length, PackFooter Footer)
{
    /// <summary>Whether only a base says that the pack exists. Its absence then is a loss, and no sign of an outdated listing.</summary>
    public bool IsUnlisted { get; init; }

    /// <summary>Who is in it.</summary>
    public IReadOnlyList<string> Subscribers => [.. Footer.Pieces.Select(piece => piece.Subscriber).Distinct(StringComparer.Ordinal)];
}
