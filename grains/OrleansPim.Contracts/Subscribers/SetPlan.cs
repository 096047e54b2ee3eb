namespace OrleansPim.Contracts.Subscribers;

/// <summary>Replaces the plan of the account.</summary>
/// <param name="Plan">The new plan.</param>
[GenerateSerializer, Immutable, Alias("pim.SetPlan")]
public sealed record SetPlan([property: Id(0)] AccountPlan Plan) : AccountChange;
