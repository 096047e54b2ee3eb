using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Clustering.Membership;
using OrleansPim.Contracts.Identity;
using OrleansPim.Silo.Faults;
using OrleansPim.Silo.Hosting;
using OrleansPim.TestKit.Phones;
using OrleansPim.Tests.Silo;
using OrleansPim.Tests.Tidy;

namespace OrleansPim.Tests.Releases;

/// <summary>The folders that a release left, under a node of this version.</summary>
/// <remarks>The node's clock starts at a fixed distance from the recording, so today's date never decides what has expired.</remarks>
internal sealed class StoredRelease : IAsyncDisposable
{
    private const string Extension = ".tar.gz";

    private static readonly string Fixtures = Path.Combine(Repository.Root, "tests", "releases");

    private HttpClient? _http;
    private TimeSpan _clockOffset;

    private StoredRelease()
    {
    }

    /// <summary>The releases that have a fixture.</summary>
    public static IEnumerable<string> Versions =>
        Directory.GetFiles(Fixtures, "*" + Extension).Select(path => Path.GetFileName(path)[..^Extension.Length]).Order(StringComparer.Ordinal);

    public RunningNode Node { get; } = new();

    public Recording Seen { get; private set; } = null!;

    /// <summary>The port on loopback to which the node sends mail.</summary>
    public int MailPort { get; } = FreePort.Take();

    /// <summary>Whether the release had an integrity key. If not, the node gets one from its settings.</summary>
    public bool IsSealed { get; private set; }

    public string VaultPath => Path.Combine(Node.Folder, "vault");

    public AdministrationClient Administration => new(_http!, Node.Token);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    /// <param name="version">The release.</param>
    /// <param name="age">The time that has passed for the node since the recording.</param>
    public static async Task<StoredRelease> UnpackAsync(string version, TimeSpan age)
    {
        var release = new StoredRelease();
        await using var archive = new GZipStream(File.OpenRead(Path.Combine(Fixtures, version + Extension)), CompressionMode.Decompress);
        await TarFile.ExtractToDirectoryAsync(archive, release.Node.Folder, overwriteFiles: false, Stop);
        var seen = await File.ReadAllTextAsync(Path.Combine(release.Node.Folder, "seen.json"), Stop);
        release.Seen = JsonSerializer.Deserialize<Recording>(seen, JsonSerializerOptions.Web)!;
        release.IsSealed = File.Exists(Path.Combine(release.Node.DataPath, "record.key"));
        release._clockOffset = release.Seen.RecordedAt + age - TimeProvider.System.GetUtcNow();
        release.Node.ReplaceServices = release.SetClock;
        release.Node.MoreArguments = release.Settings();
        return release;
    }

    public Phone PhoneOf(string subscriber) =>
        new(Node.Gateway, SubscriberId.Parse(subscriber), Seen.Accounts.Single(account => account.Id == subscriber).Password);

    /// <summary>Starts the node, and waits until its regions are healthy.</summary>
    public async Task StartAsync()
    {
        await Node.InitializeAsync();
        _http?.Dispose();
        _http = Node.NewAdministrationClient(withToken: false);
    }

    /// <summary>Runs a full restore into the data folder, which throws unless it brings everything back.</summary>
    public async Task RestoreAsync()
    {
        await using var job = PimNode.Build([.. Node.Arguments, "--Pim:Role=restore"], TextWriter.Null, replace: SetClock);
        await job.RunOnceAsync(TextWriter.Null, Stop);
    }

    public async ValueTask DisposeAsync()
    {
        _http?.Dispose();
        await Node.DisposeAsync();
    }

    // Orleans' membership keeps the system clock: it compares its clock with system times, and declares the silo dead if they differ.
    private void SetClock(IServiceCollection services) => services
        .AddSingleton<TimeProvider>(new ShiftedClock { Offset = _clockOffset })
        .AddSingleton(new SteadyClock(TimeProvider.System));

    private string[] Settings()
    {
        string[] key = IsSealed ? [] : [$"--Pim:Replication:RecordKeys:0={new string('7', 64)}"];
        string[] mail = Seen.WaitingMail is null ? [] :
        [
            $"--Pim:Mail:Server=smtp://127.0.0.1:{MailPort}", "--Pim:Mail:PlainText=true", "--Pim:Mail:From=calendar@example.org",
            "--Pim:Mail:PagesUrl=https://pim.example.org", "--Pim:Scheduling:SendMail=true", "--Pim:Scheduling:Enabled=true",
        ];
        return ["--Pim:Demo:Subscriber=", .. key, .. mail];
    }
}
