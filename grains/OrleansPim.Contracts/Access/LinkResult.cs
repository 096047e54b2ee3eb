namespace OrleansPim.Contracts.Access;

/// <summary>The result of a <see cref="LinkRequest"/>.</summary>
/// <param name="Link">The link, or <see langword="null"/> if the request was refused.</param>
/// <param name="Refusal">
/// <see cref="RefusalReason.NotAllowed"/> if the account is deleted or the requester lacks the right; <see cref="RefusalReason.LimitReached"/> if the device
/// limit is reached or too many mailed links are open; <see cref="RefusalReason.ItemMissing"/> if the phone to replace does not exist.
/// </param>
[GenerateSerializer, Immutable, Alias("pim.LinkResult")]
public sealed record LinkResult([property: Id(0)] OneTimeLink? Link, [property: Id(1)] RefusalReason? Refusal)
{
    /// <summary>Gets the scope of the link's password. A silo before 0.6.0 ignores <see cref="LinkRequest.Scope"/>, and returns the default.</summary>
    [Id(220)]
    public DeviceScope Scope { get; init; }
}
