using System.Buffers;
using System.Text;
using Google.Protobuf;
using OrleansPim.Formats;
using OrleansPim.Grains.State.Format;
using OrleansPim.Replication.Blobs;
using OrleansPim.Replication.Ledger;

namespace OrleansPim.Grains.State.Packing;

/// <summary>Writes the items of one snapshot as blocks of items and blocks of bodies.</summary>
/// <remarks>
/// Only ordinary contacts and events are packed. An item with anything else, such as properties, content or a field of a newer release, stays a plain
/// record, so packing never has to understand it.
/// </remarks>
internal sealed class ItemPacker
{
    /// <summary>The most items of one block: with the longest texts, still shorter than <see cref="StoredShape.MaximumRecordLength"/>.</summary>
    public const int BlockItems = 1_024;

    /// <summary>The longest body of a packed item, in bytes.</summary>
    public const int MaximumBodyLength = 32 * 1024;

    private readonly Dictionary<ItemTag, (long Offset, ByteString Body)> _known = [];
    private readonly ArrayBufferWriter<byte> _bodies = new(PackedBodies.BlockLength);
    private long _bodiesStart;
    private StoredItemBlock _block = new();
    private long _bodyEnd;
    private int _unpackedLength;

    /// <summary>Whether a packed item may have this text.</summary>
    public static bool IsShortAscii(string text) => text.Length <= byte.MaxValue && Ascii.IsValid(text);

    /// <summary>The records of one collection's items, and the blocks of bodies that fill up meanwhile.</summary>
    /// <param name="items">The items.</param>
    /// <param name="plainUids">The UIDs of items that stay plain records, so that a partial state has their bodies.</param>
    public IEnumerable<PackedRecord> Pack(ItemIndex items, IEnumerable<string> plainUids)
    {
        // During a revert, two items can briefly have the same UID. They stay plain records, which preserve the item that the UID belongs to.
        var unpacked = items.Items.Where(item => item.Uid.Length > 0).CountBy(item => item.Uid, StringComparer.Ordinal)
            .Where(uid => uid.Value > 1).Select(uid => uid.Key).Concat(plainUids).ToHashSet(StringComparer.Ordinal);
        foreach (var item in items.Items)
        {
            if (!IsOrdinary(item) || unpacked.Contains(item.Uid))
            {
                yield return PackedRecord.Plain(new StateRecord { Item = item }.ToByteArray());
                continue;
            }

            if (_bodies.WrittenCount + item.Body.Length > PackedBodies.BlockLength)
                yield return CloseBodies();
            Add(item);
            if (_block.Name.Count == BlockItems)
                yield return CloseItems();
        }

        if (_block.Name.Count > 0)
            yield return CloseItems();
    }

    /// <summary>The last block of bodies, after all collections.</summary>
    public IEnumerable<PackedRecord> Complete() => _bodies.WrittenCount > 0 ? [CloseBodies()] : [];

    private static bool IsOrdinary(StoredItem item)
    {
        if (item.Body.Length is 0 or > MaximumBodyLength || item.Length != item.Body.Length
            || !IsShortAscii(item.Name) || !IsShortAscii(item.Uid) || !IsShortAscii(item.Component) || !IsShortAscii(item.ContentType))
            return false;
        var packed = new StoredItem
        {
            Name = item.Name,
            Uid = item.Uid,
            Component = item.Component,
            ContentType = item.ContentType,
            Length = item.Length,
            TagHigh = item.TagHigh,
            TagLow = item.TagLow,
            Sequence = item.Sequence,
            CreatedUnixMs = item.CreatedUnixMs,
            ModifiedUnixMs = item.ModifiedUnixMs,
            Body = item.Body,
            HasOrganizer = item.HasOrganizer,

            // Version is packed only with HasOrganizer. A restore sets it on other items too, while a release that cannot unpack it may still return.
            Version = item is { HasOrganizer: true, Version: { } version } ? ItemTag.Of(version).ToStored() : null,
        };

        // Any other field, known or not, makes the item longer.
        return packed.CalculateSize() == item.CalculateSize();
    }

    private static StoredItemForm FormOf(StoredItem item) => new()
    {
        Component = item.Component,
        ContentType = item.ContentType,
        HasOrganizer = item.HasOrganizer,
        HasVersion = item.Version is not null,
        OrganizerLine = item.Component != "VEVENT" ? OrganizerLine.Unknown
            : OrganizerScan.MayHaveOrganizer(item.Body.Span) ? OrganizerLine.Present : OrganizerLine.Absent,
    };

    private void Add(StoredItem item)
    {
        var form = FormOf(item);
        if (!_block.Forms.Contains(form))
            _block.Forms.Add(form);
        var prefix = item.Name.AsSpan().CommonPrefixLength(item.Uid);
        var offset = AddBody(item);
        _block.Form.Add((uint)_block.Forms.IndexOf(form));
        _block.Name.Add(item.Name);
        _block.UidPrefix.Add((uint)prefix);
        _block.UidSuffix.Add(item.Uid[prefix..]);
        _block.Tags.Add(item.TagHigh);
        _block.Tags.Add(item.TagLow);
        if (item.Version is { } version)
            _block.Versions.Add([version.High, version.Low]);
        _block.Sequence.Add(item.Sequence);
        _block.CreatedUnixMs.Add(item.CreatedUnixMs);
        _block.ModifiedAfterMs.Add(item.ModifiedUnixMs - item.CreatedUnixMs);
        _block.BodyLength.Add((uint)item.Body.Length);
        _block.BodyDistance.Add(offset - _bodyEnd);
        _bodyEnd = offset + item.Body.Length;
        _unpackedLength += item.CalculateSize() - item.Body.Length;
    }

    private long AddBody(StoredItem item)
    {
        // Equal bodies are stored once. The bytes are compared too, because a faulty release may have stored a wrong tag.
        if (_known.TryGetValue(ItemTag.Of(item), out var known) && known.Body.Equals(item.Body))
            return known.Offset;
        var offset = _bodiesStart + _bodies.WrittenCount;
        _bodies.Write(item.Body.Span);
        _known[ItemTag.Of(item)] = (offset, item.Body);
        return offset;
    }

    private PackedRecord CloseItems()
    {
        var record = new PackedRecord(new StateRecord { ItemBlock = _block }.ToByteArray(), _unpackedLength, IsDeferred: false);
        (_block, _bodyEnd, _unpackedLength) = (new StoredItemBlock(), 0, 0);
        return record;
    }

    private PackedRecord CloseBodies()
    {
        var compressed = Brotli.Compress(_bodies.WrittenSpan, Brotli.Small, headerLength: 0);
        var block = new StoredBodyBlock { Length = (uint)_bodies.WrittenCount, Brotli = UnsafeByteOperations.UnsafeWrap(compressed) };
        _bodiesStart += _bodies.WrittenCount;
        _bodies.ResetWrittenCount();
        return new PackedRecord(new StateRecord { BodyBlock = block }.ToByteArray(), (int)block.Length, IsDeferred: true);
    }
}
