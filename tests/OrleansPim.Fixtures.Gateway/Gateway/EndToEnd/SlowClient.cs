using System.Globalization;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Gateway.Requests.Limits;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Tests.Gateway.EndToEnd;

/// <summary>A client that begins requests and leaves them unfinished, each on a connection of its own.</summary>
/// <param name="host">The gateway.</param>
/// <param name="headers">Header lines of every request.</param>
internal sealed class SlowClient(GatewayHost host, params string[] headers) : IDisposable
{
    private readonly List<SlowRequest> _requests = [];

    /// <summary>The loopback address from which it connects.</summary>
    public IPAddress Address { get; init; } = IPAddress.Loopback;

    /// <summary>Starts a gateway with the limits of a 256 MiB heap, which waits for a slow body as long as a test needs.</summary>
    public static async Task<GatewayHost> StartHostAsync(Action<IServiceCollection>? configure = null)
    {
        var host = new GatewayHost
        {
            Configure = services =>
            {
                services.AddSingleton(provider => ActivatorUtilities.CreateInstance<GatewayLimits>(provider, 256L * 1024 * 1024));
                services.Configure<KestrelServerOptions>(kestrel => kestrel.Limits.MinRequestBodyDataRate = null);
                configure?.Invoke(services);
            },
        };
        await host.InitializeAsync();
        return host;
    }

    /// <summary>A client with a phone's password.</summary>
    public static SlowClient Of(GatewayHost host, Phone phone) => new(host, $"Authorization: {Phone.Credential(phone.Subscriber.Value, phone.Password)}");

    /// <summary>A client with a session of the portal.</summary>
    public static async Task<SlowClient> SignInAsync(GatewayHost host, Phone phone)
    {
        using var http = new HttpClient(new SocketsHttpHandler { AllowAutoRedirect = false, UseCookies = false });
        using var form = new FormUrlEncodedContent([new("user", phone.Subscriber.Value), new("password", phone.Password)]);
        using var response = await http.PostAsync(new Uri(host.Address, "/sign-in"), form);
        return new SlowClient(host, $"Cookie: {response.Headers.GetValues("Set-Cookie").Single().Split(';')[0]}");
    }

    /// <summary>Opens a connection and sends nothing.</summary>
    public async Task<SlowRequest> ConnectAsync()
    {
        var request = new SlowRequest(new TcpClient(new IPEndPoint(Address, 0)));
        _requests.Add(request);
        await request.Connection.ConnectAsync(IPAddress.Loopback, host.Address.Port);
        return request;
    }

    /// <summary>Sends the head of a request. Its status is then 100 if the gateway has begun to read the body.</summary>
    /// <param name="line">The method and the path.</param>
    /// <param name="type">The media type of the body.</param>
    /// <param name="length">The length of the body; <see langword="null"/> if it is chunked.</param>
    public async Task<SlowRequest> BeginAsync(string line, string type, long? length)
    {
        var request = await ConnectAsync();
        var framing = length is null ? "Transfer-Encoding: chunked" : FormattableString.Invariant($"Content-Length: {length}");
        string[] head = [$"{line} HTTP/1.1", "Host: localhost", "Expect: 100-continue", $"Content-Type: {type}", framing, .. headers];
        await request.SendAsync(string.Join("\r\n", head) + "\r\n\r\n");
        return request;
    }

    /// <summary>Begins the same request until the gateway refuses it.</summary>
    /// <returns>The number of requests that the gateway began to read, and the next one; its status is 100 if none of 600 was refused.</returns>
    public async Task<(int Admitted, SlowRequest Refused)> FloodAsync(string line, string type, long? length)
    {
        for (var admitted = 0; ; admitted++)
        {
            var request = await BeginAsync(line, type, length);
            if (request.Status != 100 || admitted == 600)
                return (admitted, request);
        }
    }

    public void Dispose() => _requests.ForEach(request => request.Connection.Dispose());
}

/// <summary>One connection of a <see cref="SlowClient"/>, with the head of the last response on it.</summary>
internal sealed class SlowRequest(TcpClient connection)
{
    private string[] _head = [];

    public TcpClient Connection => connection;

    /// <summary>The status code; 0 if the gateway closed the connection instead.</summary>
    public int Status => _head is [{ Length: > 12 } line, ..] ? int.Parse(line.AsSpan(9, 3), CultureInfo.InvariantCulture) : 0;

    /// <summary>The status, the name of the limit and <c>Retry-After</c>.</summary>
    public (int, string?, string?) Refusal => (Status, Header("Pim-Limit"), Header("Retry-After"));

    /// <summary>Sends text, and waits for the head of a response.</summary>
    public async Task SendAsync(string text)
    {
        var (head, one) = (string.Empty, new byte[1]);
        try
        {
            await connection.Client.SendAsync(Encoding.ASCII.GetBytes(text));
            while (!head.EndsWith("\r\n\r\n", StringComparison.Ordinal) && await connection.Client.ReceiveAsync(one) == 1)
                head += (char)one[0];
        }
        catch (SocketException)
        {
            head = string.Empty;
        }

        _head = head.Split("\r\n");
    }

    private string? Header(string name) => _head.FirstOrDefault(line => line.StartsWith($"{name}: ", StringComparison.Ordinal))?[(name.Length + 2)..];
}
