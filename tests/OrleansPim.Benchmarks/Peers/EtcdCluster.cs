using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Three members of etcd with their default durability, and a client of the leader.</summary>
internal sealed class EtcdCluster(EtcdClient leader) : IDisposable
{
    public const string Program = "/usr/bin/etcd";

    /// <summary>The history of all turns must fit, because nothing compacts it.</summary>
    private const long Quota = 8L << 30;

    public static async Task<EtcdCluster> StartAsync(PeerServers servers, CancellationToken cancellationToken)
    {
        var members = Enumerable.Range(0, 3).Select(index => (Name: $"m{index}", Clients: NewUrl(), Peers: NewUrl())).ToList();
        var all = string.Join(',', members.Select(member => $"{member.Name}={member.Peers}"));
        foreach (var (name, clients, peers) in members)
        {
            servers.Start(
            [
                Program, $"--name={name}", $"--data-dir={Path.Combine(servers.Folder, name)}", $"--initial-cluster={all}", $"--quota-backend-bytes={Quota}",
                $"--listen-client-urls={clients}", $"--advertise-client-urls={clients}", $"--listen-peer-urls={peers}",
                $"--initial-advertise-peer-urls={peers}",
            ]);
        }

        foreach (var member in members)
        {
            var client = new EtcdClient(member.Clients, configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure);
            await servers.WaitUntilAsync(() => client.PutAsync("ready", "yes", cancellationToken: cancellationToken), cancellationToken);
            var status = await client.StatusAsync(new StatusRequest(), cancellationToken: cancellationToken);
            if (status.Leader == status.Header.MemberId)
                return new EtcdCluster(client);
            client.Dispose();
        }

        throw new InvalidOperationException("The leader of etcd changed during the start. Run the benchmark again.");
    }

    public Task PutAsync(string key, byte[] value, CancellationToken cancellationToken) => leader.PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) }, cancellationToken: cancellationToken);

    public void Dispose() => leader.Dispose();

    private static string NewUrl() => $"http://127.0.0.1:{FreePort.Take()}";
}
