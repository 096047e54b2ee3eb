namespace OrleansPim.Tests.Lifetimes.Checks;

/// <summary>What the service may have of one item or setting.</summary>
/// <remarks>
/// The history lists the values in the order in which they may have been stored. The service must have the one at <see cref="Floor"/> or a later one. An
/// acknowledgement or an observation raises the floor, and a disaster lowers it to what the survivors are known to have.
/// </remarks>
/// <param name="account">The owner's id.</param>
/// <param name="key">The item's path, or the setting's name.</param>
internal sealed class Fact(string account, string key)
{
    private readonly List<(Value Value, DateTimeOffset? AcknowledgedAt)> _history = [(Value.Absent, null)];
    private readonly List<Value> _entered = [];

    public string Account { get; } = account;

    public string Key { get; } = key;

    public int Floor { get; private set; }

    /// <summary>The length of the history.</summary>
    public int Count => _history.Count;

    /// <summary>What a person chose last.</summary>
    public Value Wanted { get; private set; } = Value.Absent;

    /// <summary>Whether a disaster may have taken an acknowledged change, and no observation has shown that it survived.</summary>
    public bool HasLostChange { get; private set; }

    /// <summary>Whether a disaster has struck while no survivor was known to have the newest value.</summary>
    public bool WasUnprotected { get; private set; }

    /// <summary>When the newest acknowledged change was made; <see langword="null"/> if there is none.</summary>
    public DateTimeOffset? LastAcknowledgedAt => _history.Max(entry => entry.AcknowledgedAt);

    /// <summary>All values that a person has entered.</summary>
    public IReadOnlyList<Value> Entered => _entered;

    /// <summary>The values of which the service has one.</summary>
    public IReadOnlyList<Value> Possible => Between(Floor, Count);

    /// <summary>The value that the service has; <see langword="null"/> if several are possible.</summary>
    public Value? Certain => Possible is [var only] ? only : null;

    /// <summary>A part of the history, without the end.</summary>
    public IReadOnlyList<Value> Between(int start, int end) => [.. _history[start..end].Select(entry => entry.Value).Distinct()];

    /// <summary>Records that a person replaces the wanted value.</summary>
    public void Choose(Value value)
    {
        if (Wanted.Exists)
            Wanted.MayBeDropped = true;
        Wanted = value;
        if (!value.Exists)
            return;
        value.MayBeDropped = false;
        if (!_entered.Contains(value))
            _entered.Add(value);
    }

    /// <summary>Records a request that may store a value.</summary>
    public void Attempt(Value value)
    {
        if (_history[^1].Value != value)
            _history.Add((value, null));
    }

    public void Acknowledge(Value value, DateTimeOffset time)
    {
        // Nobody can find out any more whether an earlier change that is in doubt has survived.
        HasLostChange |= _history.Skip(Floor + 1).Any(entry => entry.AcknowledgedAt is not null);
        _history.Add((value, time));
        Floor = Count - 1;
    }

    public void FallBackTo(int floor)
    {
        WasUnprotected |= floor < Count - 1;
        LowerFloor(floor);
    }

    public void LowerFloor(int floor) => Floor = Math.Min(Floor, floor);

    /// <summary>Records what the service has.</summary>
    /// <returns>When the first change that it has lost was acknowledged; <see langword="null"/> if it has lost none.</returns>
    /// <exception cref="Violation">The value is not a possible one.</exception>
    public DateTimeOffset? Observe(string mark)
    {
        var index = _history.FindLastIndex(entry => entry.Value.Mark == mark);
        if (index < Floor)
            throw new Violation(Rule.LeastLoss, $"The service has {new Value(mark)} for {this}, instead of {string.Join(" or ", Possible)}.");
        var lostAt = _history.Skip(index + 1).Min(entry => entry.AcknowledgedAt);

        // A change and its undo leave the same value, whether both were lost or neither.
        var earliest = _history.FindIndex(Floor, entry => entry.Value.Mark == mark);
        HasLostChange |= _history.Skip(earliest).Any(entry => entry.AcknowledgedAt is not null && entry.Value.Mark != mark);
        Attempt(_history[index].Value);
        Floor = Count - 1;
        return lostAt;
    }

    public override string ToString() => $"{Account}'s {Key}";
}
