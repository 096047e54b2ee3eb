using System.Net;
using System.Net.Http.Headers;
using System.Net.Sockets;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Clustering.Hosting;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Settings.Certificates;
using OrleansPim.TestKit.Network;
using OrleansPim.Tests.Cli;

namespace OrleansPim.Tests.Silo.Hosting;

/// <summary>Goal: phones and operators reach a node by HTTPS without a proxy, and renewing its certificate needs no restart. Method: a real node, and clients that trust one authority only.</summary>
[Trait("Category", "Slow")]
public sealed class HttpsTests
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Node_serves_https_with_the_certificate_that_lies_in_its_files_now()
    {
        using var authority = new TestAuthority();
        var path = authority.Issue("node");
        await using var node = new RunningNode
        {
            MoreArguments =
            [
                "--Pim:Gateway:Url=https://127.0.0.1:0", $"--Pim:Gateway:Certificate:Path={path}", $"--Pim:Gateway:Certificate:KeyPath={Path.ChangeExtension(path, "key")}",
                "--Pim:Admin:Url=https://127.0.0.1:0", $"--Pim:Admin:Certificate:Path={Path.ChangeExtension(path, "pfx")}",
            ],
        };
        await node.StartAsync();
        var first = X509CertificateLoader.LoadCertificateFromFile(path).Thumbprint;
        Assert.Equal(first, await AskAsync(node.Gateway, authority, HttpVersion.Version11));
        Assert.Equal(first, await AskAsync(node.Gateway, authority, HttpVersion.Version20));
        Assert.Equal(first, await AskAsync(node.Administration, authority, HttpVersion.Version11));

        var second = X509CertificateLoader.LoadCertificateFromFile(authority.Issue("node")).Thumbprint;
        node.Node.Services.GetRequiredService<CertificateWatch>().Find(CertificateUse.Phones).Look();
        Assert.Equal(second, await AskAsync(node.Gateway, authority, HttpVersion.Version11));

        var trusting = await CommandLine.RunInAsync(node.Folder, new() { ["PIM_ADMIN_CA"] = authority.RootPath }, "operator", "list");
        var distrusting = await CommandLine.RunInAsync(node.Folder, [], "operator", "list");
        Assert.Equal((0, 4), (trusting.ExitCode, distrusting.ExitCode));
        Assert.Contains("--ca-file", distrusting.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Silo_takes_tokens_only_by_tls_or_from_its_own_machine_and_still_answers_probes()
    {
        const string Secret = "a-secret-of-more-than-thirty-two-characters";
        using var authority = new TestAuthority();
        var path = authority.Issue("silo");
        var tlsPort = FreePort.Take();
        await using var template = new RunningNode { MoreArguments = [$"--Pim:Admin:Token={Secret}", $"--Pim:Replication:RecordKeys:0={Secret}"] };
        Assert.Equal(0, await NodeProgram.RunAsync([.. template.Arguments, "--Pim:Role=init"], TextWriter.Null, TextWriter.Null));
        string[] arguments =
        [
            .. template.Arguments, "--Pim:Role=silo", "--Pim:TokensNeedTls=true", $"--Pim:Silo:AdminTlsPort={tlsPort}",
            $"--Pim:Cluster:Certificate:Path={Path.ChangeExtension(path, "pfx")}", $"--Pim:Cluster:Certificate:AuthorityPath={authority.RootPath}",
        ];
        await using var silo = PimNode.Build(arguments, TextWriter.Null);
        await silo.StartAsync(Stop);
        var plain = silo.AdministrationAddress;
        var secure = new Uri($"https://127.0.0.1:{tlsPort}");

        Assert.Equal(403, await GetAsync("127.0.0.2", plain, "/admin/regions"));
        Assert.Equal(403, await GetAsync("127.0.0.2", plain, "/desk"));
        Assert.Equal(200, await GetAsync("127.0.0.2", plain, "/health/live"));
        Assert.Equal(200, await GetAsync("127.0.0.2", plain, "/metrics"));
        Assert.Equal(200, await GetAsync("127.0.0.2", secure, "/admin/regions"));
        Assert.Equal(200, await GetAsync("127.0.0.1", plain, "/admin/regions"));
        await silo.StopAsync(Stop);

        async Task<int> GetAsync(string source, Uri server, string route)
        {
            using var http = new HttpClient(new SocketsHttpHandler
            {
                SslOptions = { CertificateChainPolicy = Trust(authority) },
                ConnectCallback = async (context, cancellationToken) =>
                {
                    var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
                    socket.Bind(new IPEndPoint(IPAddress.Parse(source), 0));
                    await socket.ConnectAsync(context.DnsEndPoint, cancellationToken);
                    return new NetworkStream(socket, ownsSocket: true);
                },
            });
            http.DefaultRequestHeaders.Authorization = new AuthenticationHeaderValue("Bearer", Secret);
            using var answer = await http.GetAsync(new Uri(server, route), Stop);
            return (int)answer.StatusCode;
        }
    }

    private static X509ChainPolicy Trust(TestAuthority authority) => new()
    {
        TrustMode = X509ChainTrustMode.CustomRootTrust,
        RevocationMode = X509RevocationMode.NoCheck,
        CustomTrustStore = { X509CertificateLoader.LoadCertificateFromFile(authority.RootPath) },
    };

    private static async Task<string?> AskAsync(Uri address, TestAuthority authority, Version version)
    {
        string? seen = null;
        using var http = new HttpClient(new SocketsHttpHandler
        {
            SslOptions =
            {
                CertificateChainPolicy = Trust(authority),
                RemoteCertificateValidationCallback = (_, certificate, _, errors) =>
                {
                    seen = ((X509Certificate2?)certificate)?.Thumbprint;
                    return errors == System.Net.Security.SslPolicyErrors.None;
                },
            },
        });
        using var request = new HttpRequestMessage(new HttpMethod("PROPFIND"), new Uri(address, "/dav/")) { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact };
        request.Headers.Authorization = new AuthenticationHeaderValue("Basic", Convert.ToBase64String("demo:wrong"u8));
        using var answer = await http.SendAsync(request, Stop);
        Assert.Equal(version, answer.Version);
        return seen;
    }
}
