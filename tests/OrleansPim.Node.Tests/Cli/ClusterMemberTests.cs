using System.Net;
using System.Net.Sockets;
using OrleansPim.Cli;
using OrleansPim.Cli.Processes;
using OrleansPim.Clustering.Hosting;
using ClusterMember = OrleansPim.Cli.Processes.ClusterMember;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: <c>pim cluster up</c> never takes another node for its own. Method: somebody else listens where a process is to be reached.</summary>
public sealed class ClusterMemberTests
{
    [Theory, InlineData(true), InlineData(false)]
    public async Task Process_is_not_started_where_somebody_listens_already(bool forPhones)
    {
        using var other = new TcpListener(IPAddress.Loopback, 0);
        other.Start();
        var taken = new Uri($"http://{other.LocalEndpoint}/");
        var free = new Uri($"http://127.0.0.1:{FreePort.Take()}/");
        await using var member = new ClusterMember("gateway-0", MemberKind.Gateway, [], [], "none.log")
        {
            Address = forPhones ? free : taken,
            Phones = forPhones ? taken : free,
        };

        var refusal = await Assert.ThrowsAsync<CliException>(() => member.EnsureFreeAsync(TestContext.Current.CancellationToken));

        Assert.Contains($"{taken}", refusal.Message, StringComparison.Ordinal);
        other.Stop();
        await member.EnsureFreeAsync(TestContext.Current.CancellationToken);
    }
}
