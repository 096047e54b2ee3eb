namespace OrleansPim.Contracts.Scheduling;

/// <summary>The base of the changes that <see cref="ISchedulingGrain.ChangeSchedulingAsync"/> accepts.</summary>
[GenerateSerializer, Immutable, Alias("pim.SchedulingChange")]
public abstract record SchedulingChange;
