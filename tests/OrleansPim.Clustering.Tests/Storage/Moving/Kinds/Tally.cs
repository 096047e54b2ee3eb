namespace OrleansPim.Tests.Clustering.Storage.Moving.Kinds;

/// <summary>What such grains keep.</summary>
[GenerateSerializer, Alias("OrleansPim.Tests.Tally")]
public sealed class Tally
{
    /// <summary>The number.</summary>
    [Id(0)]
    public int Value { get; set; }

    /// <summary>What an event does to it.</summary>
    public void Apply(TallyEvent more)
    {
        ArgumentNullException.ThrowIfNull(more);
        Value++;
    }
}
