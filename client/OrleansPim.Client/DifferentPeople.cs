using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Client;

/// <summary>How a subscriber's answer that two similar contacts are different people is stored: as an item property of one of them.</summary>
public static class DifferentPeople
{
    /// <summary>The name of the property. Its value is the marks of the other contacts, separated by spaces.</summary>
    public const string Property = "{urn:orleanspim}other-people";

    /// <summary>The mark of the contact with a UID: 16 hexadecimal digits.</summary>
    public static string MarkOf(string? uid) => Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes(uid ?? string.Empty)));

    /// <summary>A stored contact's own mark, and its value of <see cref="Property"/>; that is empty if it has none.</summary>
    public static (string Mark, string Others) Of(ItemInfo contact) => (MarkOf(contact.Uid), contact.Properties.GetValueOrDefault(Property, string.Empty));
}
