namespace TestOrder;

/// <summary>Tests that read the heap or the metrics of the whole process, to which every other running test would add.</summary>
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LoneMeasurementCollection
{
    public const string Name = "measurements";
}
