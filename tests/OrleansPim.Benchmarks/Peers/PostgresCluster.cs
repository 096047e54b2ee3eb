using Npgsql;
using OrleansPim.Clustering.Hosting;

namespace OrleansPim.Benchmarks.Peers;

/// <summary>A PostgreSQL primary and two replicas, one of which has flushed a commit before it is acknowledged.</summary>
internal sealed class PostgresCluster(NpgsqlDataSource primary) : IDisposable
{
    private const string Versions = "/usr/lib/postgresql";
    private const string User = "postgres";
    private const int Connections = 300;

    /// <summary>The programs of the newest version that Debian's packages have installed; <see langword="null"/> if there is none.</summary>
    public static string? Programs => Directory.Exists(Versions)
        ? Directory.GetDirectories(Versions).Select(version => Path.Combine(version, "bin")).Where(bin => File.Exists(Path.Combine(bin, "initdb"))).Max()
        : null;

    public static async Task<PostgresCluster> StartAsync(PeerServers servers, CancellationToken cancellationToken)
    {
        if (Environment.IsPrivilegedProcess)
            await servers.RunAsync(["chown", User, servers.Folder], cancellationToken);
        var port = FreePort.Take();
        await servers.RunAsync(Command("initdb", "--pgdata=primary", "--auth=trust", $"--username={User}"), cancellationToken);
        servers.Start([.. Server("primary", port), "-c", "synchronous_standby_names=ANY 1 (*)"]);
        var primary = NpgsqlDataSource.Create(
            $"Host=127.0.0.1;Port={port};Username={User};SSL Mode=Disable;GSS Encryption Mode=Disable;Maximum Pool Size={Connections};"
            + "Max Auto Prepare=4;No Reset On Close=true;Timeout=60");
        await servers.WaitUntilAsync(() => ExecuteAsync(primary, "select 1", cancellationToken), cancellationToken);
        foreach (var replica in (string[])["replica1", "replica2"])
        {
            await servers.RunAsync(
                Command("pg_basebackup", $"--pgdata={replica}", "--host=127.0.0.1", $"--port={port}", $"--username={User}", "-R", "--checkpoint=fast",
                    "--create-slot", $"--slot={replica}"),
                cancellationToken);
            servers.Start(Server(replica, FreePort.Take()));
        }

        // The division fails until both replicas count towards the quorum.
        const string BothStream = "select 1 / (count(*) / 2) from pg_stat_replication where sync_state = 'quorum'";
        await servers.WaitUntilAsync(() => ExecuteAsync(primary, BothStream, cancellationToken), cancellationToken);
        await ExecuteAsync(primary, "create table items (key text primary key, value bytea not null)", cancellationToken);
        return new PostgresCluster(primary);
    }

    public async Task PutAsync(string key, byte[] value, CancellationToken cancellationToken)
    {
        await using var command = primary.CreateCommand("insert into items values ($1, $2) on conflict (key) do update set value = excluded.value");
        command.Parameters.Add(new NpgsqlParameter<string> { TypedValue = key });
        command.Parameters.Add(new NpgsqlParameter<byte[]> { TypedValue = value });
        await command.ExecuteNonQueryAsync(cancellationToken);
    }

    public void Dispose() => primary.Dispose();

    private static string[] Server(string folder, int port) => Command(
        "postgres", "-D", folder, "-p", $"{port}", "-c", "listen_addresses=127.0.0.1", "-c", "unix_socket_directories=", "-c",
        $"max_connections={Connections + 10}");

    // PostgreSQL refuses to run as root.
    private static string[] Command(string program, params string[] arguments)
    {
        string[] user = Environment.IsPrivilegedProcess ? ["setpriv", $"--reuid={User}", $"--regid={User}", "--clear-groups"] : [];
        return [.. user, Path.Combine(Programs!, program), .. arguments];
    }

    private static async Task ExecuteAsync(NpgsqlDataSource source, string sql, CancellationToken cancellationToken)
    {
        await using var command = source.CreateCommand(sql);
        await command.ExecuteNonQueryAsync(cancellationToken);
    }
}
