using System.IO.Hashing;
using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Tells people apart to whom a file gives one UID: whoever copies a contact to make another one of it seldom changes that.</summary>
/// <remarks>For one import; not thread-safe. UIDs and names by their hashes, since there may be very many.</remarks>
internal sealed class SharedUids
{
    private readonly Dictionary<UInt128, UInt128> _names = [];

    /// <summary>Whether somebody of another name had this UID before.</summary>
    public bool IsOfAnother(CollectionId book, VCard card, ContactKey key)
    {
        var (uid, name) = (HashOf($"{book.Name}/{card.Uid}"), HashOf(key.Name));
        return !_names.TryAdd(uid, name) && _names[uid] != name;
    }

    private static UInt128 HashOf(string text) => XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(text));
}
