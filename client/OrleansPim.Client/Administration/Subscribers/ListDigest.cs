using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;

namespace OrleansPim.Client.Administration;

/// <summary>Identifies a list of subscribers, so that a two-person approval covers exactly that list.</summary>
/// <param name="Count">The number of subscribers on the list.</param>
/// <param name="Hash">The hexadecimal SHA-256 of the ids in ordinal order or, for a list that spans several requests, of its parts.</param>
public sealed partial record ListDigest(int Count, string Hash)
{
    /// <summary>The header in which each request of a multi-part list names all parts, separated by commas.</summary>
    public const string Header = "Pim-List";

    /// <summary>The maximum number of parts in a list. Servers reject much longer headers.</summary>
    public const int MaximumParts = 100;

    /// <summary>Computes the digest of the list in one request. Invalid and duplicate ids are ignored.</summary>
    public static ListDigest Of(IEnumerable<string> ids)
    {
        var subscribers = ids.Where(id => SubscriberId.TryParse(id, out _)).Distinct(StringComparer.Ordinal).Order(StringComparer.Ordinal).ToList();
        return new ListDigest(subscribers.Count, HashOf(subscribers));
    }

    /// <summary>Computes the digest of a whole list from its parts.</summary>
    /// <param name="parts">The digests of its parts, in order; at least one.</param>
    public static ListDigest OfParts(IReadOnlyList<ListDigest> parts) =>
        parts.Count == 1 ? parts[0] : new ListDigest(parts.Sum(part => part.Count), HashOf(parts.Select(part => $"{part}")));

    /// <summary>Parses the parts named in a header.</summary>
    /// <returns>The parts, or an empty list if the header is not valid.</returns>
    public static IReadOnlyList<ListDigest> ReadParts(string header)
    {
        var parts = header.Split(',', StringSplitOptions.TrimEntries).Select(text => Pattern().Match(text)).ToList();
        return parts.Count <= MaximumParts && parts.All(part => part.Success)
            ? [.. parts.Select(part => new ListDigest(int.Parse(part.Groups[1].ValueSpan, CultureInfo.InvariantCulture), part.Groups[2].Value))]
            : [];
    }

    /// <summary>Returns the digest in the header's format.</summary>
    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Count}:{Hash}");

    private static string HashOf(IEnumerable<string> lines) => Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(string.Join('\n', lines))));

    [GeneratedRegex(@"^([0-9]{1,4}):([0-9a-f]{64})\z")]
    private static partial Regex Pattern();
}
