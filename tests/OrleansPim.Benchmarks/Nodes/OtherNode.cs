namespace OrleansPim.Benchmarks.Nodes;

/// <summary>The node that <c>--beside</c> names: another build's, or this build's without encryption or scheduling.</summary>
/// <param name="Program">Its program; <see langword="null"/> for this build.</param>
/// <param name="Settings">The variables that it gets besides the usual ones.</param>
internal sealed record OtherNode(string? Program, (string Name, string Value)[] Settings)
{
    /// <summary>The argument for this build without encryption.</summary>
    public const string Plaintext = "plaintext";

    /// <summary>The argument for this build without scheduling.</summary>
    public const string Unscheduled = "unscheduled";

    /// <summary>Reads the argument, which is one of the constants or the folder of a build's <c>OrleansPim.Silo.dll</c>.</summary>
    public static OtherNode Parse(string beside) => beside switch
    {
        Plaintext => new OtherNode(Program: null, [("Pim__Replication__FormsEncrypted", "false")]),
        Unscheduled => new OtherNode(Program: null, [("Pim__Scheduling__Enabled", "false")]),
        _ => new OtherNode(Path.GetFullPath(Path.Combine(beside, "OrleansPim.Silo.dll")), []),
    };
}
