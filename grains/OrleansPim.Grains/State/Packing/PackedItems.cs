using System.Runtime.InteropServices;
using System.Text;
using OrleansPim.Grains.State.Format;

namespace OrleansPim.Grains.State.Packing;

/// <summary>The items of one collection as a packed snapshot had them: some 110 bytes each instead of 550 and a body. Immutable.</summary>
/// <remarks>An item is known by its position in the order of names. Names and UIDs are ASCII, so bytes sort as the strings do.</remarks>
internal sealed class PackedItems
{
    private const int BytesPerItem = 72;

    private readonly PackedRow[] _rows;
    private readonly byte[] _text;
    private readonly StoredItemForm[] _forms;
    private readonly PackedBodies _bodies;
    private readonly int[] _byUid;
    private readonly int[] _bySequence;

    /// <summary>Takes rows in the order of names.</summary>
    public PackedItems(PackedRow[] rows, byte[] text, StoredItemForm[] forms, PackedBodies bodies)
    {
        (_rows, _text, _forms, _bodies) = (rows, text, forms, bodies);
        _byUid = [.. Enumerable.Range(0, rows.Length)];
        _bySequence = [.. _byUid];
        Array.Sort(_byUid, (one, other) => Uid(one).SequenceCompareTo(Uid(other)));
        Array.Sort(_bySequence, (one, other) => (rows[one].Sequence, one).CompareTo((rows[other].Sequence, other)));
    }

    public static PackedItems None { get; } = new([], [], [], PackedBodies.None);

    public int Count => _rows.Length;

    /// <summary>Bytes of heap, without the bodies.</summary>
    public long EstimatedMemory => ((long)Count * BytesPerItem) + _text.Length + (_forms.Length * 200L);

    /// <summary>Makes the item at a position.</summary>
    public StoredItem Get(int position)
    {
        ref readonly var row = ref _rows[position];
        return new StoredItem
        {
            Name = NameAt(position),
            Uid = Encoding.ASCII.GetString(Uid(position)),
            Component = _forms[row.Form].Component,
            ContentType = _forms[row.Form].ContentType,
            Length = row.BodyLength,
            TagHigh = row.Tag.High,
            TagLow = row.Tag.Low,
            Sequence = row.Sequence,
            CreatedUnixMs = row.CreatedUnixMs,
            ModifiedUnixMs = row.ModifiedUnixMs,
            Body = _bodies.Get(row.BodyOffset, row.BodyLength),
            HasOrganizer = _forms[row.Form].HasOrganizer,
            Version = _forms[row.Form].HasVersion ? VersionOf(row) : null,
        };
    }

    public OrganizerLine OrganizerLineAt(int position) => _forms[_rows[position].Form].OrganizerLine;

    public string NameAt(int position) => Encoding.ASCII.GetString(Name(position));

    public ItemTag TagAt(int position) => _rows[position].Tag;

    public long SequenceAt(int position) => _rows[position].Sequence;

    /// <summary>Adds up <see cref="StateDigests.Of(StoredItem)"/> of all items.</summary>
    public ulong Sum()
    {
        Span<char> name = stackalloc char[byte.MaxValue];
        var sum = 0UL;
        for (var position = 0; position < Count; position++)
            sum += StateDigests.Of(name[..Encoding.ASCII.GetChars(Name(position), name)], TagAt(position));
        return sum;
    }

    public SequencedName ChangeAt(int position) => new(_rows[position].Sequence, NameAt(position));

    /// <summary>The position of a name; -1 if it is not there.</summary>
    public int IndexOf(string name) => Count > 0 && CountThrough(name) - 1 is >= 0 and var last && Compare(Name(last), name) == 0 ? last : -1;

    /// <summary>The position of the item with a UID; -1 if there is none.</summary>
    public int IndexOfUid(string uid) =>
        Count > 0 && uid.Length > 0
        && CountWhile(uid, static (items, at, uid) => Compare(items.Uid(items._byUid[at]), uid) <= 0) - 1 is >= 0 and var last
        && Compare(Uid(_byUid[last]), uid) == 0 ? _byUid[last] : -1;

    /// <summary>The positions above a name (exclusive), in the order of names.</summary>
    public IEnumerable<int> After(string? name)
    {
        var start = name is null ? 0 : CountThrough(name);
        return Enumerable.Range(start, Count - start);
    }

    /// <summary>The positions of items that changed above a sequence (exclusive), in the order of sequence and name.</summary>
    public IEnumerable<int> ChangedSince(long sequence) =>
        _bySequence.Skip(CountWhile(sequence, static (items, at, sequence) => items._rows[items._bySequence[at]].Sequence <= sequence));

    private static int Compare(ReadOnlySpan<byte> ascii, string text)
    {
        for (var at = 0; at < ascii.Length && at < text.Length; at++)
        {
            if (ascii[at] != text[at])
                return ascii[at] - text[at];
        }

        return ascii.Length - text.Length;
    }

    private int CountThrough(string name) => CountWhile(name, static (items, at, name) => Compare(items.Name(at), name) <= 0);

    // A binary search: the condition holds for the first places of an order and for no others.
    private int CountWhile<T>(T key, Func<PackedItems, int, T, bool> holds)
    {
        var (low, high) = (0, Count);
        while (low < high)
        {
            var middle = (low + high) / 2;
            (low, high) = holds(this, middle, key) ? (middle + 1, high) : (low, middle);
        }

        return low;
    }

    private StoredTag VersionOf(in PackedRow row) => new()
    {
        High = MemoryMarshal.Read<ulong>(_text.AsSpan(row.NameOffset - (2 * sizeof(ulong)))),
        Low = MemoryMarshal.Read<ulong>(_text.AsSpan(row.NameOffset - sizeof(ulong))),
    };

    private ReadOnlySpan<byte> Name(int position) => _text.AsSpan(_rows[position].NameOffset, _rows[position].NameLength);

    private ReadOnlySpan<byte> Uid(int position) => _text.AsSpan(_rows[position].UidOffset, _rows[position].UidLength);
}

/// <summary>One packed item, in 64 bytes. Its name and UID are in the collection's text buffer. A UID that is a prefix of the name shares its bytes.</summary>
/// <remarks><c>Form</c> indexes the fields that many items share. If that form has a version, the version's 16 bytes precede the name.</remarks>
internal readonly record struct PackedRow(
    ItemTag Tag,
    long Sequence,
    long CreatedUnixMs,
    long ModifiedUnixMs,
    long BodyOffset,
    int NameOffset,
    int UidOffset,
    int Form,
    ushort BodyLength,
    byte NameLength,
    byte UidLength);
