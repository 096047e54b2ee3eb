namespace OrleansPim.Ci.Results;

/// <summary>What a piece of work took, in seconds.</summary>
/// <param name="Elapsed">The time on the clock.</param>
/// <param name="Cpu">The processor time, with that of all child processes.</param>
internal readonly record struct Cost(double Elapsed, double Cpu)
{
    public static Cost operator +(Cost left, Cost right) => new(left.Elapsed + right.Elapsed, left.Cpu + right.Cpu);

    public static Cost operator -(Cost left, Cost right) => new(left.Elapsed - right.Elapsed, left.Cpu - right.Cpu);
}
