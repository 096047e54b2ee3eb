using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace OrleansPim.Contracts.Identity;

/// <summary>An idempotency key. A retry with the same id takes effect only once and returns the first result.</summary>
/// <param name="Value">128 random bits; <see cref="Guid.Empty"/> is refused.</param>
/// <remarks>
/// The ledger remembers a subscriber's last <see cref="Remembered"/> ids. A request that reuses one of them with different bodies, deletions or counts is
/// refused with <see cref="InvalidReason.RequestId"/>. Names are not compared.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.RequestId")]
[JsonConverter(typeof(IdJsonConverter))]
public readonly record struct RequestId([property: Id(0)] Guid Value)
{
    /// <summary>The number of request ids that are remembered per subscriber.</summary>
    public const int Remembered = 1_024;

    /// <summary>Parses a request id.</summary>
    /// <exception cref="InvalidException">The text is malformed.</exception>
    public static RequestId Parse(string text) => TryParse(text, out var id)
        ? id
        : throw new InvalidException(InvalidReason.RequestId, "A request id must be a GUID that is not all zeros.");

    /// <summary>Tries to parse a request id, which is a GUID in any format.</summary>
    public static bool TryParse([NotNullWhen(true)] string? text, out RequestId id)
    {
        id = Guid.TryParse(text, out var value) ? new RequestId(value) : default;
        return id != default;
    }

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
