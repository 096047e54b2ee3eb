namespace OrleansPim.Formats.Rfc5545ICalendar;

/// <summary>
/// Limits the work of expanding recurrences; one step is the cost of testing one candidate instance. A caller that exhausts the budget must assume that there
/// are more instances.
/// </summary>
/// <remarks>For one request; not thread-safe.</remarks>
internal sealed class StepBudget(int steps, StepBudget? parent = null)
{
    /// <summary>The steps for one calendar object: about a millisecond.</summary>
    public const int ForObject = 100_000;

    /// <summary>The steps for one request.</summary>
    public const int ForRequest = 5_000_000;

    private int _left = steps;

    /// <summary>Whether this budget or its parent was exceeded.</summary>
    public bool IsExhausted => _left < 0 || (parent?.IsExhausted ?? false);

    /// <summary>Caches the zone transitions that this request has computed, so that only the first object with a copy of a zone is charged for them.</summary>
    public Dictionary<(string Zone, int Year), List<(DateTime Onset, TimeSpan Offset)>> Onsets => parent?.Onsets ?? (field ??= []);

    /// <summary>Charges steps to this budget and its parent.</summary>
    /// <returns><see langword="false"/> if there are none left.</returns>
    public bool TrySpend(int count)
    {
        if (_left >= 0)
            _left -= count;
        return (parent?.TrySpend(count) ?? true) && _left >= 0;
    }

    /// <summary>Creates a budget for one object, whose steps are also charged to this budget.</summary>
    public StepBudget NewForObject() => new(ForObject, this);
}
