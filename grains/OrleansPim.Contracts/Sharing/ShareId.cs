using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Sharing;

/// <summary>Identifies a share: the grant in the owner's ledger and the share mount in the recipient's.</summary>
/// <param name="Value">128 random bits. The value is not a secret, because a grant is valid for only one recipient.</param>
[GenerateSerializer, Immutable, Alias("pim.ShareId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct ShareId([property: Id(0)] Guid Value)
{
    private const string Prefix = "shared-";

    /// <summary>Returns the share whose mount has this address, or <see langword="null"/> if it is not the address of a share mount.</summary>
    public static ShareId? Of(CollectionId address) =>
        address.Kind != CollectionKind.Photos && address.Name.StartsWith(Prefix, StringComparison.Ordinal) ? Read(address.Name[Prefix.Length..]) : null;

    /// <summary>Parses the output of <see cref="ToString"/>. Returns <see langword="null"/> for any other text.</summary>
    public static ShareId? Read(string? text) => Guid.TryParseExact(text, "N", out var value) && value.ToString("N") == text ? new ShareId(value) : null;

    /// <summary>Returns the address of the share mount in the recipient's home. It reveals nothing about the owner.</summary>
    public CollectionId AddressIn(CollectionKind home) => new(home, Prefix + this);

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
