namespace OrleansPim.Contracts.Subscribers;

/// <summary>Stores the account's phone number. The number reaches the account only while its record points there.</summary>
/// <param name="Number">The digits; empty for none.</param>
/// <param name="FormerHolder">The provider's identity of the number's last holder, who must not link this account.</param>
[GenerateSerializer, Immutable, Alias("pim.SetNumber")]
internal sealed record SetNumber([property: Id(0)] string Number, [property: Id(1)] Guid? FormerHolder) : AccountChange;
