using System.Buffers.Binary;
using System.Diagnostics;
using System.IO.Hashing;
using System.Text;

namespace OrleansPim.Grains.Items;

/// <summary>Hashes the targets of a request: its kinds of changes, collections, names and properties, in order. Pure.</summary>
/// <remarks>
/// The hash omits bodies, whose tags are stored as outcomes, and preconditions, which a client may drop on a retry. It is stored with the outcomes, so
/// different inputs would need a new field. It runs for every commit, so it avoids allocating strings.
/// </remarks>
internal static class RequestTargets
{
    /// <summary>The longest text whose bytes stay on the stack.</summary>
    private const int MaximumStackBytes = 512;

    /// <summary>Computes the hash. It is never 0, which marks a request that an older version committed.</summary>
    public static ulong Of(IReadOnlyList<Change> changes)
    {
        var sum = new XxHash3();
        for (var index = 0; index < changes.Count; index++)
            Add(sum, changes[index]);
        return sum.GetCurrentHashAsUInt64() | 1;
    }

    private static void Add(XxHash3 sum, Change change)
    {
        Add(sum, change.Collection);
        switch (change)
        {
            case PutItem put:
                Add(sum, 1);
                Add(sum, put.Name.Value);
                break;
            case DeleteItem delete:
                Add(sum, 2);
                Add(sum, delete.Name.Value);
                break;
            case MoveItem move:
                Add(sum, move.Copy ? 3 : 4);
                Add(sum, move.Name.Value);
                Add(sum, move.Destination);
                Add(sum, move.DestinationName.Value);
                break;
            case PutItemProperties properties:
                Add(sum, 5);
                Add(sum, properties.Name.Value);
                Add(sum, properties.Properties);
                break;
            case PutCollectionProperties properties:
                Add(sum, 6);
                Add(sum, properties.Properties);
                break;
            case CreateCollection create:
                Add(sum, 7);
                Add(sum, string.Join(' ', create.Components));
                Add(sum, create.Properties.Select(property => KeyValuePair.Create(property.Key, (string?)property.Value)));
                break;
            case DeleteCollection:
                Add(sum, 8);
                break;
            case TransferCollection transfer:
                Add(sum, transfer.Copy ? 9 : 10);
                Add(sum, transfer.WithoutItems ? 1 : 0);
                Add(sum, transfer.Destination);
                break;
            default:
                throw new UnreachableException($"No request targets are defined for {change.GetType().Name}.");
        }
    }

    private static void Add(XxHash3 sum, CollectionId collection)
    {
        Add(sum, (int)collection.Kind);
        Add(sum, collection.Name);
    }

    private static void Add(XxHash3 sum, IEnumerable<KeyValuePair<string, string?>> properties)
    {
        foreach (var (name, value) in properties.OrderBy(property => property.Key, StringComparer.Ordinal))
        {
            Add(sum, name);
            Add(sum, value is null ? 0 : 1);
            Add(sum, value ?? string.Empty);
        }
    }

    // The length prefix keeps different sequences of strings from producing the same bytes.
    private static void Add(XxHash3 sum, string part)
    {
        var longest = Encoding.UTF8.GetMaxByteCount(part.Length);
        var bytes = longest <= MaximumStackBytes ? stackalloc byte[MaximumStackBytes] : new byte[longest];
        var length = Encoding.UTF8.GetBytes(part, bytes);
        Add(sum, length);
        sum.Append(bytes[..length]);
    }

    private static void Add(XxHash3 sum, int number)
    {
        Span<byte> bytes = stackalloc byte[sizeof(int)];
        BinaryPrimitives.WriteInt32LittleEndian(bytes, number);
        sum.Append(bytes);
    }
}
