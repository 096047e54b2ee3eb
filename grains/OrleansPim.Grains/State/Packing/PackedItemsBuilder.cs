using System.Buffers;
using System.Runtime.InteropServices;
using System.Text;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State.Packing;

/// <summary>Checks the item blocks of one collection, and makes <see cref="PackedItems"/> of them.</summary>
internal sealed class PackedItemsBuilder
{
    private readonly List<PackedRow> _rows = [];
    private readonly ArrayBufferWriter<byte> _text = new();
    private readonly Dictionary<StoredItemForm, int> _formPositions = [];
    private readonly List<StoredItemForm> _forms = [];
    private string _lastName = string.Empty;

    /// <summary>Takes the next block.</summary>
    /// <returns>The size of its items.</returns>
    /// <exception cref="Replication.Errors.CorruptReplicasException">It is not what <see cref="ItemPacker"/> writes.</exception>
    public StateSize Add(StoredItemBlock block)
    {
        var count = block.Name.Count;
        int[] columns =
        [
            block.Form.Count, block.UidPrefix.Count, block.UidSuffix.Count, block.Sequence.Count,
            block.CreatedUnixMs.Count, block.ModifiedAfterMs.Count, block.BodyLength.Count, block.BodyDistance.Count,
        ];
        if (count > ItemPacker.BlockItems || block.Forms.Count > count || block.Tags.Count != 2 * count || Array.Exists(columns, column => column != count))
            throw StoredShape.Refuse("block of items");
        var forms = block.Forms.Select(AddForm).ToArray();
        if (block.Form.Any(form => form >= forms.Length) || block.Versions.Count != 2 * block.Form.Count(form => _forms[forms[form]].HasVersion))
            throw StoredShape.Refuse("block of items");
        var (bodyEnd, bytes, recordBytes, versions) = (0L, 0L, 0L, 0);
        for (var index = 0; index < count; index++)
        {
            if (_forms[forms[block.Form[index]]].HasVersion)
                _text.Write(MemoryMarshal.AsBytes<ulong>([block.Versions[versions++], block.Versions[versions++]]));
            var row = ReadRow(block, index, forms, bodyEnd);
            _rows.Add(row);
            (bodyEnd, bytes) = (row.BodyOffset + row.BodyLength, bytes + row.BodyLength);
            recordBytes += StateSize.RecordOverhead + row.NameLength + row.UidLength + _forms[row.Form].ContentType.Length + _forms[row.Form].Component.Length;
        }

        return new StateSize(count, bytes, 0, bytes, recordBytes);
    }

    /// <exception cref="Replication.Errors.CorruptReplicasException">The body of an item is not among these.</exception>
    public PackedItems Build(PackedBodies bodies)
    {
        if (!_rows.TrueForAll(row => bodies.Contains(row.BodyOffset, row.BodyLength)))
            throw StoredShape.Refuse("body of an item");
        return _rows.Count == 0 ? PackedItems.None : new PackedItems([.. _rows], _text.WrittenSpan.ToArray(), [.. _forms], bodies);
    }

    private int AddForm(StoredItemForm form)
    {
        if (!ItemPacker.IsShortAscii(form.Component) || !ItemPacker.IsShortAscii(form.ContentType))
            throw StoredShape.Refuse("content type");
        var known = new StoredItemForm
        {
            Component = form.Component,
            ContentType = form.ContentType,
            HasOrganizer = form.HasOrganizer,
            HasVersion = form.HasVersion,
            OrganizerLine = form.OrganizerLine,
        };
        if (_formPositions.TryAdd(known, _forms.Count))
            _forms.Add(known);
        return _formPositions[known];
    }

    private PackedRow ReadRow(StoredItemBlock block, int index, int[] forms, long bodyEnd)
    {
        var (name, prefix, suffix) = (block.Name[index], block.UidPrefix[index], block.UidSuffix[index]);
        var (created, modified) = (block.CreatedUnixMs[index], block.CreatedUnixMs[index] + block.ModifiedAfterMs[index]);
        var isRight = ItemName.IsValid(name) && ItemPacker.IsShortAscii(name) && string.CompareOrdinal(name, _lastName) > 0
            && prefix <= name.Length && prefix + suffix.Length <= byte.MaxValue && Ascii.IsValid(suffix)
            && StoredShape.IsTime(created) && StoredShape.IsTime(modified)
            && block.BodyLength[index] is > 0 and <= ItemPacker.MaximumBodyLength;
        if (!isRight)
            throw StoredShape.Refuse("item");
        _lastName = name;
        var nameOffset = AddText(name);
        return new PackedRow(
            new ItemTag(block.Tags[2 * index], block.Tags[(2 * index) + 1]),
            block.Sequence[index],
            created,
            modified,
            bodyEnd + block.BodyDistance[index],
            nameOffset,
            suffix.Length == 0 ? nameOffset : AddText(string.Concat(name.AsSpan(0, (int)prefix), suffix)),
            forms[block.Form[index]],
            (ushort)block.BodyLength[index],
            (byte)name.Length,
            (byte)(prefix + suffix.Length));
    }

    private int AddText(string text)
    {
        var offset = _text.WrittenCount;
        _text.Advance(Encoding.ASCII.GetBytes(text, _text.GetSpan(text.Length)));
        return offset;
    }
}
