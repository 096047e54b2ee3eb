using dotnet_etcd;
using Etcdserverpb;
using Google.Protobuf;
using Grpc.Core;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>Three members of etcd with their default durability, and a client of each.</summary>
internal sealed class EtcdCluster(List<EtcdClient> clients, int leader) : IDisposable
{
    public const string Program = "/usr/bin/etcd";

    /// <summary>The history of all turns must fit, because nothing compacts it.</summary>
    private const long Quota = 8L << 30;

    private static readonly TimeSpan RetryPeriod = TimeSpan.FromMilliseconds(100);

    /// <summary>The index of the member that led at the start.</summary>
    public int Leader => leader;

    public static void Require()
    {
        if (!File.Exists(Program))
            throw new InvalidOperationException("The benchmark peers needs Debian's package etcd-server.");
    }

    public static async Task<EtcdCluster> StartAsync(PeerServers servers, CancellationToken cancellationToken)
    {
        var members = Enumerable.Range(0, 3).Select(index => (Name: $"m{index}", Clients: NewUrl(), Peers: NewUrl())).ToList();
        var all = string.Join(',', members.Select(member => $"{member.Name}={member.Peers}"));
        foreach (var (name, clientUrl, peers) in members)
        {
            servers.Start(
            [
                Program, $"--name={name}", $"--data-dir={Path.Combine(servers.Folder, name)}", $"--initial-cluster={all}", $"--quota-backend-bytes={Quota}",
                $"--listen-client-urls={clientUrl}", $"--advertise-client-urls={clientUrl}", $"--listen-peer-urls={peers}",
                $"--initial-advertise-peer-urls={peers}",
            ]);
        }

        var clients = members.ConvertAll(
            member => new EtcdClient(member.Clients, configureChannelOptions: options => options.Credentials = ChannelCredentials.Insecure));
        foreach (var client in clients)
            await servers.WaitUntilAsync(() => client.PutAsync("ready", "yes", cancellationToken: cancellationToken), cancellationToken);
        foreach (var (index, client) in clients.Index())
        {
            var status = await client.StatusAsync(new StatusRequest(), cancellationToken: cancellationToken);
            if (status.Leader == status.Header.MemberId)
                return new EtcdCluster(clients, index);
        }

        throw new InvalidOperationException("The leader of etcd changed during the start. Run the benchmark again.");
    }

    public Task PutAsync(string key, byte[] value, CancellationToken cancellationToken) => clients[leader].PutAsync(
        new PutRequest { Key = ByteString.CopyFromUtf8(key), Value = UnsafeByteOperations.UnsafeWrap(value) }, cancellationToken: cancellationToken);

    /// <summary>Writes a value. A write that the follower has passed to a lost leader would wait for 7 s, so it is repeated until one succeeds.</summary>
    public async Task<Outcome> PutThroughFollowerAsync(int number)
    {
        var follower = clients[(leader + 1) % clients.Count];
        using var end = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var done = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        while (!done.Task.IsCompleted && !end.IsCancellationRequested)
            await Task.WhenAny(AttemptAsync(), done.Task, Task.Delay(RetryPeriod, TimeProvider.System));
        await end.CancelAsync();
        return done.Task.IsCompleted ? Outcome.Served : Outcome.Failed;

        async Task AttemptAsync()
        {
            Task put = follower.PutAsync($"key-{number}", "value", cancellationToken: end.Token);
            await put.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (put.IsCompletedSuccessfully)
                done.TrySetResult();
            else
                await Task.Delay(RetryPeriod, TimeProvider.System);
        }
    }

    public void Dispose() => clients.ForEach(client => client.Dispose());

    private static string NewUrl() => $"http://127.0.0.1:{FreePort.Take()}";
}
