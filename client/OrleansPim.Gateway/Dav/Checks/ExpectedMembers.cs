using System.IO.Hashing;
using System.Runtime.InteropServices;
using System.Security.Cryptography;
using System.Text;

namespace OrleansPim.Gateway.Dav.Checks;

/// <summary>The members that the grain has returned and the response has not shown yet, by the hash of their last path segment.</summary>
/// <remarks>It holds about one page. Only the items that a filtered query omits accumulate, at 60 bytes each. For one request; not thread-safe.</remarks>
internal sealed class ExpectedMembers
{
    // Unknown to clients, so that they cannot choose names that collide.
    private static readonly long Seed = BitConverter.ToInt64(RandomNumberGenerator.GetBytes(sizeof(long)));

    private readonly Dictionary<ulong, ExpectedMember> _members = [];

    // An item that changes during a sync is in two pages, and the second may arrive before the first was written.
    private readonly List<(ulong Key, ExpectedMember Member)> _repeated = [];

    /// <summary>How many members the response must still show.</summary>
    public int Required { get; private set; }

    /// <summary>Writes a name as a path segment. It must agree with the handlers' spelling, because phones identify items by it.</summary>
    public static string Encode(string name) => Uri.EscapeDataString(name).Replace("%40", "@", StringComparison.Ordinal);

    /// <summary>The key of an item.</summary>
    public static ulong KeyOf(ItemName name) => Hash(Encode(name.Value));

    /// <summary>The key of a collection in its home, or of a folder in its parent.</summary>
    public static ulong KeyOf(CollectionId id) => Hash($"{Encode(id.Name[(id.Name.LastIndexOf('/') + 1)..])}/");

    public static ulong Hash(ReadOnlySpan<byte> text) => XxHash3.HashToUInt64(text, Seed);

    /// <summary>Hashes a short text of ASCII characters like its bytes.</summary>
    public static ulong Hash(string text)
    {
        const int Longest = (3 * ItemName.MaximumLength) + 1;
        var length = Math.Min(text.Length, Longest);
        Span<byte> bytes = stackalloc byte[length];
        Encoding.ASCII.GetBytes(text.AsSpan(0, length), bytes);
        return Hash(bytes);
    }

    public void Add(ulong key, ExpectedMember member)
    {
        Required += member.IsRequired ? 1 : 0;
        if (!_members.TryAdd(key, member))
            _repeated.Add((key, member));
    }

    /// <summary>Adds the hash of a body that was downloaded later.</summary>
    public void SetBody(ulong key, ulong? body)
    {
        if (_members.ContainsKey(key))
            CollectionsMarshal.GetValueRefOrNullRef(_members, key).Body = body;
    }

    public bool TryTake(ulong key, out ExpectedMember member)
    {
        if (!_members.Remove(key, out member))
            return false;
        Required -= member.IsRequired ? 1 : 0;
        for (var index = 0; index < _repeated.Count; index++)
        {
            if (_repeated[index].Key != key)
                continue;
            _members.Add(key, _repeated[index].Member);
            _repeated.RemoveAt(index);
            break;
        }

        return true;
    }
}

/// <summary>The expected entry of one member in a response.</summary>
/// <param name="Kind">Whether the member is an item, a collection or missing.</param>
/// <param name="IsRequired">Whether the response must show it.</param>
/// <param name="Tag">The hash of an item's ETag.</param>
/// <param name="Body">The hash of an item's body; <see langword="null"/> if the response may hold another form of it.</param>
internal record struct ExpectedMember(MemberKind Kind, bool IsRequired = true, ulong Tag = 0, ulong? Body = null)
{
    /// <summary>Whether an item is stored with the media type of its collection. Some clients take one with another type for deleted.</summary>
    public bool HasUsualType { get; init; }
}

/// <summary>The kind of member that the grain returned for a name.</summary>
internal enum MemberKind : byte
{
    Item = 1,
    Collection = 2,

    /// <summary>It was removed, or does not exist.</summary>
    Missing = 3,
}
