using System.IO.Compression;
using System.Net;
using System.Text;
using OrleansPim.Client.Administration;
using OrleansPim.Clustering.Hosting;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Programs;
using OrleansPim.ClusterTests.Replicas;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Operators;

/// <summary>Goal: a bundle explains an outage, and reveals no secret or subscriber. Method: real processes, and a search for planted values.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class DebugBundleTests : IAsyncDisposable
{
    // Every planted value contains this word, or is listed in _secrets.
    private const string Mark = "zaphod";
    private const string Subscriber = $"{Mark}.beeblebrox";
    private const string PhoneNumber = "4915577310942";
    private const string Card = $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{Mark}-uid\r\nFN:Trillian {Mark}\r\nN:{Mark};;;;\r\nTEL:+{PhoneNumber}\r\n"
        + $"ADR:;;42 {Mark} Street;;;;\r\nEMAIL:{Mark}@example.org\r\nEND:VCARD\r\n";

    private readonly ClusterProcesses _cluster = new() { IsPatient = false };
    private readonly TemporaryFolder _folder = new();
    private readonly List<string> _secrets = [Mark, PhoneNumber, "beeblebrox", "Trillian", NodeProcess.Token];
    private readonly string _closed = $"127.0.0.1:{FreePort.Take()}";

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private (string, string)[] Planted =>
    [
        ("Pim__Replication__RecordKeys__0", $"{Mark}-integrity-key-0123456789abcdef0123456789"),
        ("Pim__Gateway__SyncTokenKey", Secret(Convert.ToBase64String(Encoding.ASCII.GetBytes($"{Mark}-sync-token-key-0123456789abcdef")))),
        ("Pim__Mail__Server", $"smtp://{_closed}"), ("Pim__Mail__From", $"{Mark}@example.org"),
        ("Pim__Mail__User", $"{Mark}-user"), ("Pim__Mail__Password", $"{Mark} p@ss/word"),
        ("Pim__Push__Contact", $"mailto:{Mark}@example.org"),
        ("Pim__Traces__Endpoint", $"http://{_closed}/{Mark}"), ("Pim__Mail__PagesUrl", $"http://{Mark}:{Mark}@{_closed}/"),
        ("SOME_API_KEY", $"{Mark}-environment"), ($"{Mark}_VARIABLE", "1"),
    ];

    public async ValueTask DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Bundle_has_every_process_and_no_planted_value_even_without_a_quorum_or_with_a_hung_silo()
    {
        await _cluster.InitializeRegionsAsync();
        var vault = _cluster.NewVault(
            [.. Planted, ("Pim__Admin__Token", $"{Mark}-token-of-the-vault"), ("Pim__Vault__Path", Path.Combine(_folder.Path, Mark))]);
        (string, string)[] ofSilos = [.. Planted, ("Pim__Vault__Url", vault.AdministrationAddress.GetLeftPart(UriPartial.Authority))];
        var (silo, other) = (_cluster.NewSilo("east", ofSilos), _cluster.NewSilo("east", ofSilos));
        await using var gateway = NewGatewayWithoutRegions(silo);
        await silo.StartAsync();
        await Task.WhenAll(other.StartAsync(), gateway.StartAsync(), vault.StartAsync());
        await Eventually.HoldsAsync("all are listed", async () => (await PimAsync(silo, "log-level")).Output.Split(": ready;").Length == 5, _cluster.ToString);

        await PlantAsync(silo, gateway, "OrleansPim", 1, "has the alias");
        await PlantAsync(silo, gateway, "Microsoft", 2, "Request starting");
        var phone = await PlantAsync(silo, gateway, "Orleans", 3, " Trace Orleans.");
        Assert.True(gateway.Log.Contains(Subscriber), "The gateway's own log names the subscriber, so there was something to remove.");
        (await PimAsync(silo, "log-level", "reset")).Succeeded();

        await CollectWithoutQuorumAsync(silo, phone);
        await _cluster.SuspendAsync(other);
        await vault.KillAsync();
        var files = await CollectAsync(silo, exitCode: 1);
        Assert.Matches($@"silo-.*-{other.AdministrationAddress.Port} .*NOT REACHED", files["summary.txt"]);
        Assert.Matches("vault .*NOT REACHED. It cannot be reached", files["summary.txt"]);
        Assert.Matches($@"silo-.*-{silo.AdministrationAddress.Port} .*: ready", files["summary.txt"]);
        Assert.Matches($@"gateway-.*-{gateway.AdministrationAddress.Port} .*: ready", files["summary.txt"]);
    }

    [Fact]
    public async Task Silo_that_cannot_reach_its_regions_explains_that_without_their_credentials()
    {
        var key = Secret(Convert.ToBase64String(Encoding.ASCII.GetBytes($"{Mark}-account-key")));
        await using var silo = new NodeProcess(
        [
            .. Planted, ("Pim__Role", "silo"),
            ("Pim__Regions__0__Azure__ConnectionString", $"AccountName=one;AccountKey={key};BlobEndpoint=http://{_closed}/one"),
            ("Pim__Regions__1__Azure__ConnectionString", $"BlobEndpoint=http://{_closed}/two;SharedAccessSignature=sv=2024-08-04&sp=racwdl&sig={Mark}%2B"),
            ("Pim__Regions__0__Azure__Container", "region"), ("Pim__Regions__1__Azure__Container", "region"),
            ("Pim__Regions__2__S3__Endpoint", $"http://127.0.0.1:{FreePort.Take()}"), ("Pim__Regions__2__S3__Bucket", "region"),
            ("Pim__Regions__2__S3__AccessKey", $"{Mark}access"), ("Pim__Regions__2__S3__SecretKey", $"{Mark}/secret+key"),
            ("Logging__LogLevel__OrleansPim", "Trace"),
        ])
        {
            IsPatient = false,
        };
        silo.Launch();
        await Eventually.HoldsAsync("it waits for its regions", () => Task.FromResult(silo.HasExited || silo.Log.Contains("Not serving")), silo.Log.ToString);
        Assert.False(silo.HasExited, silo.Log.ToString());

        var files = await CollectAsync(silo, exitCode: 1, "--include", $"http://{Mark}:{Mark}@{_closed}/");

        Assert.Contains("NOT READY", files["summary.txt"], StringComparison.Ordinal);
        Assert.Matches($"{_closed} .*NOT REACHED", files["summary.txt"]);
        Assert.Contains("Not serving", Join(files, "log.txt"), StringComparison.Ordinal);
        Assert.Contains("alpha: The account cannot be reached", Join(files, "log.txt"), StringComparison.Ordinal);
        Assert.Contains("Pim:Regions:2:S3:SecretKey = (hidden)", Join(files, "settings.txt"), StringComparison.Ordinal);
    }

    private NodeProcess NewGatewayWithoutRegions(NodeProcess silo) => new(
        [.. Planted.Skip(1), ("Pim__Role", "gateway"), ("Pim__Cluster__Id", "east"), ("Pim__Gateway__Silos__0", $"127.0.0.1:{silo.SiloGateway.Port}")])
    {
        KnowsRegions = false,
    };

    // One round for each category, because a buffer has a limit, and the most verbose category would displace the others.
    private async Task<Phone> PlantAsync(NodeProcess silo, NodeProcess gateway, string category, int round, string expected)
    {
        (await PimAsync(silo, "log-level", "trace", "--category", category, "--reason", $"ticket of {Mark}")).Succeeded();
        var account = await RetryAsync(() => silo.Administration.AddSubscriberAsync($"{Subscriber}{round}", $"{Mark}-phone", Stop));
        await RetryAsync(() => silo.Administration.AddSubscriberAsync($"{PhoneNumber}{round}", null, Stop));
        Secret((await silo.Administration.Trust.AddOperatorAsync($"{Mark}{round}", "viewer", null, Stop)).Token);
        var phone = PhoneSteps.NewPhone(gateway.Gateway, account with { Password = Secret(account.Password) });
        await Eventually.HoldsAsync("the contact is stored", async () => await phone.TryPutContactAsync($"{Mark}.vcf", Card) is { IsSuccess: true });
        await phone.TryPutContactAsync($"{Mark}-bad.vcf", $"BEGIN:VCARD\r\n{Mark} is no vCard", ("User-Agent", Mark), ("Cookie", $"session={Mark}"));
        await phone.ReportAsync(phone.Contacts, $"<{Mark}><unclosed>");
        await phone.SendAsync(Mark.ToUpperInvariant(), $"/{Mark}?token={Mark}");
        Assert.Equal(HttpStatusCode.Unauthorized, (await phone.With($"{Mark}-wrong").TryListAsync("contacts"))?.Status);
        Assert.Equal(5, (await PimAsync(silo, "bundle", "--token", $"pim-{Mark}")).ExitCode);
        await Assert.ThrowsAsync<AdministrationException>(() => silo.Administration.GetSubscriberAsync($"{Mark}-unknown", Stop));

        var files = await CollectAsync(silo, exitCode: 0);

        Assert.Equal(4, Join(files, "metrics.txt").Split('\n').Count(line => line.StartsWith("pim_ready{", StringComparison.Ordinal)));
        Assert.DoesNotContain(files, file => file.Value.StartsWith("# Not available", StringComparison.Ordinal));
        Assert.Equal(5, files["summary.txt"].Split($"log level trace for {category} until").Length);
        Assert.Contains(expected, Join(files, "log.txt"), StringComparison.Ordinal);
        return phone;
    }

    private async Task CollectWithoutQuorumAsync(NodeProcess silo, Phone phone)
    {
        using var beta = RegionLock.Take(_cluster.RegionFolder("beta"));
        using var gamma = RegionLock.Take(_cluster.RegionFolder("gamma"));
        var refused = await phone.TryPutContactAsync($"{Mark}.vcf", Card.Replace("42 ", "43 ", StringComparison.Ordinal));
        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused?.Status);

        var files = await CollectAsync(silo, exitCode: 0);

        Assert.Contains("Answered PUT with 503", Join(files, "log.txt"), StringComparison.Ordinal);
    }

    private async Task<Dictionary<string, string>> CollectAsync(NodeProcess silo, int exitCode, params string[] options)
    {
        var path = Path.Combine(_folder.Path, $"bundle-{Directory.GetFiles(_folder.Path).Length}.zip");
        var result = await PimAsync(silo, ["bundle", "--output", path, .. options]);
        Assert.True(result.ExitCode == exitCode, result.Output);
        await using var zip = await ZipFile.OpenReadAsync(path, Stop);
        var files = new Dictionary<string, string>();
        foreach (var entry in zip.Entries)
        {
            using var reader = new StreamReader(await entry.OpenAsync(Stop));
            files[entry.FullName] = await reader.ReadToEndAsync(Stop);
        }

        Assert.Empty(
            from form in _secrets.SelectMany(Encodings)
            from file in files
            from line in $"{file.Key}\n{file.Value}".Split('\n')
            where line.Contains(form, StringComparison.OrdinalIgnoreCase)
            select $"{form} in {file.Key}: {line}");
        return files;
    }

    // Inside a longer text, a value has three base64 forms, by its offset. Their first and last characters depend on the neighbours.
    private static IEnumerable<string> Encodings(string secret) =>
    [
        secret, Uri.EscapeDataString(secret), WebUtility.UrlEncode(secret), Convert.ToHexString(Encoding.UTF8.GetBytes(secret)),
        .. Enumerable.Range(0, 3)
            .Select(offset => Convert.ToBase64String([.. new byte[offset], .. Encoding.UTF8.GetBytes(secret)]).TrimEnd('=')[(offset + 1)..^1]),
    ];

    private static async Task<SubscriberAdded> RetryAsync(Func<Task<SubscriberAdded>> add)
    {
        SubscriberAdded? added = null;
        await Eventually.HoldsAsync("the subscriber is added", async () =>
        {
            try
            {
                return (added = await add()) is not null;
            }
            catch (AdministrationException exception) when (exception.Error == AdministrationError.Unavailable)
            {
                return false;
            }
        });
        return added!;
    }

    private static string Join(Dictionary<string, string> files, string name) =>
        string.Concat(files.Where(file => file.Key.EndsWith(name, StringComparison.Ordinal)).Select(file => file.Value));

    private string Secret(string value)
    {
        _secrets.Add(value);
        return value;
    }

    private Task<ProgramResult> PimAsync(NodeProcess silo, params string[] arguments) => ExternalProgram.Dotnet.RunAsync(
        _folder.Path,
        new Dictionary<string, string> { ["PIM_ADMIN_URL"] = $"{silo.AdministrationAddress}", ["PIM_ADMIN_TOKEN"] = NodeProcess.Token },
        [Path.Combine(AppContext.BaseDirectory, "pim.dll"), "debug", .. arguments]);
}
