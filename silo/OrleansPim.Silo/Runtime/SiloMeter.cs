namespace OrleansPim.Silo.Runtime;

/// <summary>The one meter of this assembly.</summary>
internal static class SiloMeter
{
    public const string Name = "OrleansPim.Silo";
}
