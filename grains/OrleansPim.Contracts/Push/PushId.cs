using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Push;

/// <summary>Identifies a push registration of a subscriber.</summary>
/// <param name="Value">A hash of the push address and the collection, so that a renewal has the same id.</param>
[GenerateSerializer, Immutable, Alias("pim.PushId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct PushId([property: Id(0)] Guid Value)
{
    /// <summary>Returns the id for a push address and a collection.</summary>
    public static PushId Of(string address, CollectionId collection) =>
        new(new Guid(SHA256.HashData(Encoding.UTF8.GetBytes($"{(int)collection.Kind}\n{collection.Name}\n{address}")).AsSpan(0, 16)));

    /// <summary>Parses the output of <see cref="ToString"/>. Returns <see langword="null"/> for any other text.</summary>
    public static PushId? Read(string? text) => Guid.TryParseExact(text, "N", out var value) ? new PushId(value) : null;

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
