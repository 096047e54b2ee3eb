using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Client;

/// <summary>Defines the item property that records, on one of two similar contacts, a subscriber's decision that they are different people.</summary>
public static class DifferentPeople
{
    /// <summary>The name of the property. Its value is the marks of the other contacts, separated by spaces.</summary>
    public const string Property = "{urn:orleanspim}other-people";

    /// <summary>Returns the mark of the contact with the given UID: 16 hexadecimal digits.</summary>
    public static string MarkOf(string? uid) => Convert.ToHexStringLower(XxHash3.Hash(Encoding.UTF8.GetBytes(uid ?? string.Empty)));

    /// <summary>Returns a stored contact's own mark and its value of <see cref="Property"/>, which is empty if the property is not set.</summary>
    public static (string Mark, string Others) Of(ItemInfo contact) => (MarkOf(contact.Uid), contact.Properties.GetValueOrDefault(Property, string.Empty));
}
