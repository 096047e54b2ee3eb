using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Files;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>The table of contents at the end of a pack.</summary>
/// <param name="Check">The footer's SHA-256, computed with 64 zeros in this field. It verifies the footer without reading the whole pack.</param>
/// <param name="Format">The version of the format.</param>
/// <param name="Deployment">The deployment that wrote the pack.</param>
/// <param name="Previous">The name of the previous pack; <see langword="null"/> for the first.</param>
/// <param name="WrittenAt">The time of writing.</param>
/// <param name="Pieces">The pieces, in their order in the pack.</param>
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

    /// <summary>The packs that this one and its predecessors replace, and that may therefore be deleted. Usually <see langword="null"/>.</summary>
    public IReadOnlyList<string>? Replaces { get; init; }

    /// <summary>The SHA-256 of all bytes before the footer; <see langword="null"/> in packs of older versions.</summary>
    public BlobHash? Body { get; init; }

    /// <summary>The <see cref="BackupTime.CompleteAt"/> of this pack and its predecessors; <see langword="null"/> in packs of older versions.</summary>
    public DateTimeOffset? CompleteAt { get; init; }

    // The checksum is the first member, so its offset is fixed.
    private static int CheckOffset { get; } = "{\"check\":\"".Length;

    /// <summary>Creates the footer for a pack's pieces, in the oldest format that supports them.</summary>
    public static PackFooter Of(Guid deployment, string? previous, DateTimeOffset writtenAt, IReadOnlyList<PackPiece> pieces, IReadOnlyList<string>? replaces)
    {
        var format = pieces.All(piece => piece is { Key: null, Kind: not PieceKind.Ended }) ? VaultJson.PlainFormat : VaultJson.Format;
        return new PackFooter(Zeros, format, deployment, previous, writtenAt, pieces) { Replaces = replaces };
    }

    /// <summary>Serializes the footer with its MAC and checksum, for a pack with this time in its name.</summary>
    public byte[] Write(VaultSeals seals, DateTimeOffset time)
    {
        var bytes = seals.Seal(PackName.PlaceOf(time), JsonSerializer.SerializeToUtf8Bytes(this, VaultJson.Options));
        Encoding.ASCII.GetBytes(Convert.ToHexStringLower(SHA256.HashData(bytes)), bytes.AsSpan(CheckOffset));
        return bytes;
    }

    /// <summary>Reads a footer.</summary>
    /// <param name="name">The pack's name.</param>
    /// <param name="bytes">The footer's bytes.</param>
    /// <param name="seals">Authenticates the footer.</param>
    /// <param name="listed">The pack's checksum in the inventory; empty to accept any.</param>
    /// <returns>The footer, and whether it is trusted.</returns>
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

    // Returns the stored checksum and the bytes that it covers, or null if it does not match.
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

/// <summary>A pack whose footer was read.</summary>
/// <param name="Name">Its name.</param>
/// <param name="Length">The file's length in bytes.</param>
/// <param name="Footer">Its table of contents.</param>
internal sealed record Pack(PackName Name, long Length, PackFooter Footer)
{
    /// <summary>Whether only a base says that the pack exists. Its absence then is a loss, and no sign of an outdated listing.</summary>
    public bool IsUnlisted { get; init; }

    /// <summary>The subscribers with pieces in the pack.</summary>
    public IReadOnlyList<string> Subscribers => [.. Footer.Pieces.Select(piece => piece.Subscriber).Distinct(StringComparer.Ordinal)];
}
