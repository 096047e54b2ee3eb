using OrleansPim.Drills.Running.Alerts;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Injects and removes one kind of fault.</summary>
internal interface IInjection
{
    /// <summary>The names of the affected parts, such as regions, a silo or a second cluster.</summary>
    IReadOnlyList<string> Targets { get; }

    /// <summary>Injects the fault, and returns when it is in effect.</summary>
    /// <param name="pulse">The index of this repetition of the fault, from 0.</param>
    /// <param name="cancellationToken">Cancels the injection; <see cref="HealAsync"/> is still called.</param>
    Task BreakAsync(int pulse, CancellationToken cancellationToken);

    /// <summary>Whether the fault can end before its planned duration. It is polled while the fault lasts.</summary>
    Task<bool> IsOverAsync(CancellationToken cancellationToken);

    /// <summary>Inspects the damage just before the fault is removed.</summary>
    Task InspectAsync(CancellationToken cancellationToken);

    /// <summary>Runs the first steps of a repair that leave the service down on purpose, and so count as part of the fault.</summary>
    Task PrepareHealingAsync(Action<string> say) => Task.CompletedTask;

    /// <summary>Removes the fault, if there is one. It never throws and cannot be canceled.</summary>
    Task HealAsync(Action<string> say);

    /// <summary>The injection's own results, in addition to those of the workload.</summary>
    InjectionFindings Findings { get; }

    /// <summary>The requests of phones that are part of the fault, such as an overloading crowd.</summary>
    IEnumerable<PhoneRequest> PhoneRequests => [];
}
