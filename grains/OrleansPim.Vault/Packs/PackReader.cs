using System.Buffers.Binary;
using System.Security.Cryptography;
using OrleansPim.Replication.Blobs;
using OrleansPim.Vault.Keys;
using OrleansPim.Vault.Seals;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Packs;

/// <summary>Reads packs, and proves whatever it returns.</summary>
/// <param name="store">Where the vault lies.</param>
/// <param name="keys">The subscribers' keys; <see langword="null"/> for one that reads them itself once it needs them.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class PackReader(IVaultStore store, KeyRing? keys = null)
{
    /// <summary>The length of the number at the very end.</summary>
    public const int TrailerLength = sizeof(long);

    /// <summary>No footer is longer, in bytes.</summary>
    private const int MaximumFooterLength = 64 * 1024 * 1024;

    /// <summary>Most footers are read together with the trailer.</summary>
    private const int FirstReadLength = 16 * 1024;

    private const int SliceLength = 4 * 1024 * 1024;

    private readonly KeyRing _keys = keys ?? new KeyRing(store);

    /// <summary>What every pack begins with.</summary>
    public static ReadOnlySpan<byte> Magic => "PIMVAULT1\n"u8;

    /// <summary>Reads and proves the end of a pack.</summary>
    /// <param name="file">The pack.</param>
    /// <param name="seals">Tell whether the vault's own process wrote it.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="DamagedPackException">It is cut off or damaged, or has no seal.</exception>
    /// <exception cref="Index.VaultRefusedException">A newer release wrote it.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<Pack> OpenAsync(VaultFile file, VaultSeals seals, CancellationToken cancellationToken)
    {
        var text = file.Name[(file.Name.LastIndexOf('/') + 1)..];
        if (!PackName.TryParse(text, out var name))
            throw new DamagedPackException(text, "its name is not a valid pack name", []);
        try
        {
            var (footer, isSealed) = PackFooter.Read(name, await ReadFooterAsync(file, cancellationToken), seals);
            if (!isSealed)
                throw new DamagedPackException(text, "it has no valid MAC (seal) of this vault", []) { Claims = footer };
            return footer.Pieces.All(piece => piece.Offset >= Magic.Length && piece.Length >= 0 && piece.Offset + piece.Length <= file.Length)
                ? new Pack(name, file.Length, footer)
                : throw new InvalidDataException("it lists pieces beyond its end");
        }
        catch (InvalidDataException exception)
        {
            throw new DamagedPackException(text, exception.Message, []);
        }
    }

    /// <summary>Reads and proves one piece.</summary>
    /// <exception cref="DamagedPackException">The piece is damaged, or its key is lost.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed, or the pack is gone, although its end was read: what a pruning needed of it lies in a new one.</exception>
    public async Task<byte[]> ReadAsync(Pack pack, PackPiece piece, CancellationToken cancellationToken)
    {
        var content = await store.ReadAsync(pack.Name.Path, piece.Offset, piece.Length, cancellationToken)
            ?? throw new VaultUnavailableException($"Pack {pack.Name} is no longer in the vault {store.Place}: 'pim vault prune' may have replaced it.");
        if (piece.Key is { } id)
        {
            var key = await _keys.FindAsync(piece.Subscriber, id, cancellationToken)
                ?? throw new DamagedPackException(pack.Name.ToString(),
                    $"part of it is encrypted with key {id}, which is on no intact key sheet", [piece.Subscriber]);
            content = SaltedCipher.TryDecrypt(key.Secret, content);
        }

        return content is not null && BlobHash.Of(content) == piece.Sha256
            ? content
            : throw Damaged(pack, $"its {piece.Length} bytes at offset {piece.Offset} are damaged");
    }

    /// <summary>Reads all of a pack and compares it with its name.</summary>
    /// <exception cref="DamagedPackException">It is gone or damaged.</exception>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task VerifyAsync(Pack pack, CancellationToken cancellationToken)
    {
        if ((await HashAsync(pack.Name.Path, pack.Length, cancellationToken) ?? throw Damaged(pack, "it is missing")) != pack.Name.Sha256)
            throw Damaged(pack, "its content does not match the hash in its name");
    }

    /// <summary>Whether somebody has put the end of another pack behind something else: a seal covers the end and the time in the name, and whoever may add files makes up the rest.</summary>
    /// <param name="pack">One whose end counts.</param>
    /// <param name="twins">The others with that time in their names: the true one is among them.</param>
    /// <param name="cancellationToken">Stops the wait.</param>
    /// <exception cref="VaultUnavailableException">The storage failed.</exception>
    public async Task<bool> IsCopyAsync(Pack pack, IReadOnlyList<VaultFile> twins, CancellationToken cancellationToken)
    {
        if (twins.Count == 0 || pack.Footer.Body is not { } body || await HoldsAsync(new VaultFile(pack.Name.Path, pack.Length), body, cancellationToken))
            return false;
        foreach (var twin in twins)
        {
            if (await HoldsAsync(twin, body, cancellationToken))
                return true;
        }

        // It has rotted, and the rest of it may still be needed.
        return false;
    }

    private static DamagedPackException Damaged(Pack pack, string reason) =>
        new(pack.Name.ToString(), reason, pack.Subscribers);

    private async Task<bool> HoldsAsync(VaultFile file, BlobHash body, CancellationToken cancellationToken)
    {
        try
        {
            var footer = await ReadFooterAsync(file, cancellationToken);
            return await HashAsync(file.Name, file.Length - footer.Length - TrailerLength, cancellationToken) == body;
        }
        catch (InvalidDataException)
        {
            return false;
        }
    }

    // Of the first bytes of a file; of none if it is gone.
    private async Task<BlobHash?> HashAsync(string name, long length, CancellationToken cancellationToken)
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        for (long offset = 0; offset < length; offset += SliceLength)
        {
            if (await store.ReadAsync(name, offset, (int)Math.Min(SliceLength, length - offset), cancellationToken) is not { } slice)
                return null;
            hash.AppendData(slice);
        }

        return BlobHash.Of(Google.Protobuf.ByteString.CopyFrom(hash.GetHashAndReset()));
    }

    private async Task<byte[]> ReadFooterAsync(VaultFile file, CancellationToken cancellationToken)
    {
        var end = await ReadEndAsync(file, FirstReadLength, cancellationToken);
        if (end.Length < TrailerLength)
            throw new InvalidDataException("it is truncated");
        var length = BinaryPrimitives.ReadInt64BigEndian(end.AsSpan(^TrailerLength..));
        if (length < 0 || length > Math.Min(file.Length, MaximumFooterLength))
            throw new InvalidDataException("it is truncated, or its footer is damaged");
        var needed = (int)length + TrailerLength;
        if (end.Length < needed)
            end = await ReadEndAsync(file, needed, cancellationToken);
        return end.Length >= needed ? end[^needed..^TrailerLength] : throw new InvalidDataException("it is truncated");
    }

    private async Task<byte[]> ReadEndAsync(VaultFile file, int length, CancellationToken cancellationToken) =>
        await store.ReadAsync(file.Name, Math.Max(0, file.Length - length), length, cancellationToken) ?? throw new InvalidDataException("it is missing");
}
