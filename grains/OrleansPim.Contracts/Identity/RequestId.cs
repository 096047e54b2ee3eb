namespace OrleansPim.Contracts.Identity;

/// <summary>An idempotency key. A retry with the same id takes effect only once and returns the first result.</summary>
/// <param name="Value">128 random bits; <see cref="Guid.Empty"/> is refused.</param>
/// <remarks>
/// The ledger remembers a subscriber's last <see cref="Remembered"/> ids. A request that reuses one of them with different bodies, deletions or counts is
/// refused with <see cref="InvalidReason.RequestId"/>. Names are not compared.
/// </remarks>
[GenerateSerializer, Immutable, Alias("pim.RequestId")]
public readonly record struct RequestId([property: Id(0)] Guid Value)
{
    /// <summary>The number of request ids that are remembered per subscriber.</summary>
    public const int Remembered = 1_024;

    /// <inheritdoc/>
    public override string ToString() => Value.ToString("N");
}
