using System.IO.Hashing;
using System.Text;
using OrleansPim.Formats.Fields;

namespace OrleansPim.Gateway.ImportExport;

/// <summary>Detects different contacts with the same UID in a file. A contact that was created by copying another often keeps its UID.</summary>
/// <remarks>For one import; not thread-safe. UIDs and names are stored as hashes to save memory.</remarks>
internal sealed class SharedUids
{
    private readonly Dictionary<UInt128, UInt128> _names = [];

    /// <summary>Records a contact, and returns whether the first contact with its UID had a different name.</summary>
    public bool IsOfAnother(CollectionId book, VCard card, ContactKey key)
    {
        var (uid, name) = (HashOf($"{book.Name}/{card.Uid}"), HashOf(key.Name));
        return !_names.TryAdd(uid, name) && _names[uid] != name;
    }

    private static UInt128 HashOf(string text) => XxHash128.HashToUInt128(Encoding.UTF8.GetBytes(text));
}
