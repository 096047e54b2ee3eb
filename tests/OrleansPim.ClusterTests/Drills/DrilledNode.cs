using OrleansPim.Cli;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.Drills.Targets;

namespace OrleansPim.ClusterTests.Drills;

/// <summary>A node that may be broken on purpose, one for all drills.</summary>
/// <remarks>The criteria of the drills assume the product's own timeouts.</remarks>
public sealed class DrilledNode : IAsyncLifetime
{
    internal NodeProcess Node { get; } = new(("Pim__Faults__Allowed", "true")) { IsPatient = false };

    /// <summary>A node as drills see it: one silo, one gateway.</summary>
    internal static DrillTarget TargetOf(NodeProcess node) => new(
        new SiloGroup([new DrillSilo("node", node.Administration, node.Administration)]), [node.Gateway], null, "default", Processes: null);

    /// <summary>The environment in which <c>pim</c> finds a node.</summary>
    internal static Dictionary<string, string> Variables(NodeProcess node) => new()
    {
        ["PIM_ADMIN_URL"] = node.AdministrationAddress.ToString(),
        ["PIM_ADMIN_TOKEN"] = NodeProcess.Token,
        ["PIM_GATEWAY_URL"] = node.Gateway.ToString(),
    };

    /// <summary>Runs <c>pim drill</c> in this process, asserts its exit code, and returns its output.</summary>
    internal async Task<string> TellAsync(StringWriter output, TemporaryFolder folder, int expected, params string[] arguments)
    {
        var console = TextWriter.Synchronized(output);
        string[] where = arguments is ["run", ..] ? ["--folder", folder.Path] : [];
        var code = await PimProgram.RunAsync(
            ["drill", .. arguments, .. where], new CliEnvironment(console, console, name => Variables(Node).GetValueOrDefault(name), folder.Path));
        Assert.True(code == expected, $"pim drill {string.Join(' ', arguments)} returned {code}, not {expected}:\n{output}\n{Node.Log}");
        return output.ToString();
    }

    public async ValueTask InitializeAsync() => await Node.StartAsync();

    public ValueTask DisposeAsync() => Node.DisposeAsync();
}
