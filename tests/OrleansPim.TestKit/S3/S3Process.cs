using System.Collections.Concurrent;
using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using OrleansPim.TestKit.Programs;

namespace OrleansPim.TestKit.S3;

/// <summary>One S3 provider: a SeaweedFS or MinIO process on the loopback address, with its own folder and ports.</summary>
/// <remarks>SeaweedFS has three keys with one secret. MinIO has only <see cref="AdminKey"/>.</remarks>
internal sealed class S3Process : IAsyncDisposable
{
    /// <summary>A key that reads, lists, writes and deletes objects. It cannot create a bucket.</summary>
    public const string AccessKey = "store";

    /// <summary>A key that only reads and lists.</summary>
    public const string ReadOnlyKey = "reader";

    /// <summary>A key that may do everything. SeaweedFS creates a missing bucket when this key writes to it.</summary>
    public const string AdminKey = "admin";

    /// <summary>The secret of every key.</summary>
    public const string SecretKey = "secret-of-the-tests";

    private const string Identities = $$"""
        {"identities":[
        {"name":"admin","credentials":[{"accessKey":"{{AdminKey}}","secretKey":"{{SecretKey}}"}],"actions":["Admin","Read","Write","List"]},
        {"name":"store","credentials":[{"accessKey":"{{AccessKey}}","secretKey":"{{SecretKey}}"}],"actions":["Read","Write","List"]},
        {"name":"reader","credentials":[{"accessKey":"{{ReadOnlyKey}}","secretKey":"{{SecretKey}}"}],"actions":["Read","List"]}]}
        """;

    private static readonly TimeSpan StartLimit = TimeSpan.FromMinutes(3);

    private readonly string _folder = Directory.CreateTempSubdirectory("pim-s3-").FullName;
    private readonly ConcurrentQueue<string> _log = new();
    private readonly S3Program _program;

    // Linux lets the server listen on a port that is bound here, and gives it to no other socket meanwhile.
    private readonly Socket[] _ports = [.. Enumerable.Range(0, 8).Select(_ => Reserve())];
    private Process? _process;

    private S3Process(S3Program program)
    {
        _program = program;
        var config = new AmazonS3Config { ServiceURL = Endpoint, ForcePathStyle = true, AuthenticationRegion = "us-east-1", MaxErrorRetry = 0 };
        config.RequestChecksumCalculation = RequestChecksumCalculation.WHEN_REQUIRED;
        Admin = new AmazonS3Client(new BasicAWSCredentials(AdminKey, SecretKey), config);
    }

    /// <summary>The value of the setting <c>Endpoint</c>.</summary>
    public string Endpoint => $"http://127.0.0.1:{Port(0)}";

    /// <summary>A client with <see cref="AdminKey"/>.</summary>
    public AmazonS3Client Admin { get; }

    /// <summary>Starts SeaweedFS without buckets.</summary>
    public static Task<S3Process> StartNewAsync(CancellationToken cancellationToken) => StartNewAsync(S3Program.SeaweedFs, cancellationToken);

    /// <summary>Starts a server without buckets.</summary>
    public static async Task<S3Process> StartNewAsync(S3Program program, CancellationToken cancellationToken)
    {
        var server = new S3Process(program);
        try
        {
            await server.StartAsync(cancellationToken);
            return server;
        }
        catch
        {
            await server.DisposeAsync();
            throw;
        }
    }

    /// <summary>Starts the process, with its previous ports and data if it ran before, and waits until it accepts writes.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (_process is { HasExited: false })
            throw new InvalidOperationException("The process is already running.");
        Directory.CreateDirectory(Path.Combine(_folder, "data"));
        await File.WriteAllTextAsync(Path.Combine(_folder, "s3.json"), Identities, cancellationToken);
        _process?.Dispose();
        _process = Process.Start(Command(_program == S3Program.Minio ? MinioArguments : SeaweedArguments))!;
        _process.OutputDataReceived += Log;
        _process.ErrorDataReceived += Log;
        _process.BeginOutputReadLine();
        _process.BeginErrorReadLine();
        await CreateWritableBucketAsync("start-check", cancellationToken);
    }

    /// <summary>Raises SeaweedFS's limit for a name from 255 bytes to S3's 1,024.</summary>
    public async Task AllowLongNamesAsync(CancellationToken cancellationToken)
    {
        var shell = Command(["shell", $"-master=127.0.0.1:{Port(2)}.{Port(3)}", $"-filer=127.0.0.1:{Port(6)}.{Port(7)}"]);
        shell.RedirectStandardInput = true;
        using var process = Process.Start(shell)!;
        await process.StandardInput.WriteLineAsync("fs.configure -locationPrefix=/buckets/ -maxFileNameLength=1100 -apply");
        process.StandardInput.Close();
        var output = await Task.WhenAll(process.StandardOutput.ReadToEndAsync(cancellationToken), process.StandardError.ReadToEndAsync(cancellationToken));
        await process.WaitForExitAsync(cancellationToken);
        if (!output[0].Contains("1100", StringComparison.Ordinal))
            throw new InvalidOperationException($"weed shell failed: {string.Concat(output)}");
    }

    /// <summary>Creates an empty bucket.</summary>
    public Task CreateBucketAsync(string name, CancellationToken cancellationToken) => Admin.PutBucketAsync(name, cancellationToken);

    /// <summary>Creates an empty bucket, and waits until it accepts writes.</summary>
    /// <remarks>SeaweedFS allocates a bucket's volume at the first write, which can fail with 500 on a busy machine.</remarks>
    public async Task CreateWritableBucketAsync(string name, CancellationToken cancellationToken)
    {
        for (var began = TimeProvider.System.GetTimestamp(); ; await Task.Delay(TimeSpan.FromMilliseconds(200), TimeProvider.System, cancellationToken))
        {
            try
            {
                if ((await Admin.ListBucketsAsync(cancellationToken)).Buckets?.Exists(found => found.BucketName == name) != true)
                    await CreateBucketAsync(name, cancellationToken);
                var write = new PutObjectRequest { BucketName = name, Key = "ready", ContentBody = "yes", UseChunkEncoding = false };
                await Admin.PutObjectAsync(write, cancellationToken);
                await Admin.DeleteObjectAsync(name, write.Key, cancellationToken);
                return;
            }
            catch (Exception failure) when (failure is AmazonServiceException or HttpRequestException or IOException or SocketException)
            {
                if (_process!.HasExited || TimeProvider.System.GetElapsedTime(began) > StartLimit)
                    throw new InvalidOperationException($"{_program.Name} accepts no write to {name}:\n{string.Join('\n', _log)}", failure);
            }
        }
    }

    /// <summary>Deletes a bucket of SeaweedFS with all its objects.</summary>
    public Task DeleteBucketAsync(string name, CancellationToken cancellationToken) => Admin.DeleteBucketAsync(name, cancellationToken);

    /// <summary>Returns the names of the first 1,000 objects of a bucket.</summary>
    public async Task<IReadOnlyList<string>> NamesAsync(string bucket, CancellationToken cancellationToken) =>
        [.. ((await Admin.ListObjectsV2Async(new ListObjectsV2Request { BucketName = bucket }, cancellationToken)).S3Objects ?? []).Select(line => line.Key)];

    /// <summary>Ends the process at once.</summary>
    public async Task KillAsync()
    {
        _process!.Kill();
        await _process.WaitForExitAsync(CancellationToken.None);
    }

    /// <summary>Lets the process accept connections and answer nothing.</summary>
    public Task FreezeAsync(CancellationToken cancellationToken) => ShortProgram.RunAsync("sh", ["-c", $"kill -STOP {_process!.Id}"], cancellationToken);

    /// <summary>Lets a frozen process continue.</summary>
    public Task ThawAsync(CancellationToken cancellationToken) => ShortProgram.RunAsync("sh", ["-c", $"kill -CONT {_process!.Id}"], cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_process is { HasExited: false })
            await KillAsync();
        _process?.Dispose();
        _process = null;
        Admin.Dispose();
        Array.ForEach(_ports, port => port.Dispose());
        if (Directory.Exists(_folder))
            Directory.Delete(_folder, recursive: true);
    }

    private string[] MinioArguments => ["server", "--quiet", "--address", $"127.0.0.1:{Port(0)}", "--certs-dir", "certs", "data"];

    // Without -ip, SeaweedFS binds the machine's outer address.
    private string[] SeaweedArguments =>
    [
        "server", $"-dir={_folder}/data", "-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-master.telemetry=false",
        "-s3", "-s3.config=s3.json", "-s3.iam=false", "-s3.port.iceberg=0", $"-s3.port={Port(0)}", $"-s3.port.grpc={Port(1)}",
        $"-master.port={Port(2)}", $"-master.port.grpc={Port(3)}", $"-volume.port={Port(4)}", $"-volume.port.grpc={Port(5)}",
        $"-filer.port={Port(6)}", $"-filer.port.grpc={Port(7)}", $"-filer.localSocket={_folder}/filer.sock", $"-s3.localSocket={_folder}/s3.sock",
        "-master.volumeSizeLimitMB=256", "-volume.max=1000", "-volume.preStopSeconds=0", "-volume.minFreeSpace=0",
    ];

    private static Socket Reserve()
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        return socket;
    }

    private int Port(int index) => ((IPEndPoint)_ports[index].LocalEndPoint!).Port;

    private ProcessStartInfo Command(string[] arguments) => new(_program.Path ?? throw new InvalidOperationException(_program.Missing), arguments)
    {
        WorkingDirectory = _folder,
        RedirectStandardOutput = true,
        RedirectStandardError = true,
        Environment =
        {
            ["HOME"] = _folder,
            ["TMPDIR"] = _folder,
            ["AWS_EC2_METADATA_DISABLED"] = "true",

            // By default, each bucket takes seven volumes.
            ["WEED_MASTER_VOLUME_GROWTH_COPY_1"] = "1",
            ["MINIO_ROOT_USER"] = AdminKey,
            ["MINIO_ROOT_PASSWORD"] = SecretKey,
            ["MINIO_UPDATE"] = "off",
            ["MINIO_BROWSER"] = "off",
            ["MINIO_CALLHOME_ENABLE"] = "off",
        },
    };

    private void Log(object sender, DataReceivedEventArgs line)
    {
        _log.Enqueue(line.Data ?? string.Empty);
        if (_log.Count > 20)
            _log.TryDequeue(out _);
    }
}
