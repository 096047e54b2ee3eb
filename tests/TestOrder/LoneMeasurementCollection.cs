using System.Diagnostics.CodeAnalysis;

namespace TestOrder;

/// <summary>Tests that read the heap or the metrics of the whole process, to which every other running test would add.</summary>
[SuppressMessage("Usage", "xUnit1073", Justification = "Every test project compiles this file, and only some use it.")]
[CollectionDefinition(Name, DisableParallelization = true)]
public sealed class LoneMeasurementCollection
{
    public const string Name = "measurements";
}
