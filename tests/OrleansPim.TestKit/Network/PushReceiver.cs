using System.Buffers.Text;
using System.Collections.Concurrent;
using System.Collections.Specialized;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Threading.Channels;
using System.Xml.Linq;

namespace OrleansPim.TestKit.Network;

/// <summary>A push service on the loopback address, and the phones behind it: it decrypts what comes, as RFC 8291 says.</summary>
internal sealed class PushReceiver : IAsyncDisposable
{
    public static readonly XNamespace Namespace = "https://bitfire.at/webdav-push";

    private readonly HttpListener _listener = new();
    private readonly ECDiffieHellman _key = ECDiffieHellman.Create(ECCurve.NamedCurves.nistP256);
    private readonly byte[] _auth = RandomNumberGenerator.GetBytes(16);
    private readonly byte[] _point;
    private readonly Channel<PushMessage> _messages = Channel.CreateUnbounded<PushMessage>();
    private readonly TimeProvider _time;
    private readonly Task _serving;

    /// <param name="port">A free one.</param>
    /// <param name="time">Says when a message has come.</param>
    public PushReceiver(int port, TimeProvider time)
    {
        var point = _key.ExportParameters(includePrivateParameters: false).Q;
        _point = [4, .. point.X!, .. point.Y!];
        (_time, Origin) = (time, $"http://127.0.0.1:{port}");
        _listener.Prefixes.Add(Origin + "/");
        _listener.Start();
        _serving = ServeAsync();
    }

    public string Origin { get; }

    /// <summary>The expiry that registrations request: in three days, like DAVx5.</summary>
    public DateTimeOffset Expires { get; } = TimeProvider.System.GetUtcNow().AddDays(3);

    /// <summary>What has come, oldest first, whatever it was answered.</summary>
    public ChannelReader<PushMessage> Messages => _messages.Reader;

    /// <summary>The next answers; 201 when there is none.</summary>
    public ConcurrentQueue<(int Status, string? Header)> Answers { get; } = new();

    /// <summary>What DAVx5 posts: it names no trigger and no coding.</summary>
    /// <param name="address">A path here, or a whole URL.</param>
    public string Registration(string address) => $"""
        <?xml version='1.0' encoding='UTF-8' ?><n0:push-register xmlns:n0="{Namespace}"><n0:subscription><n0:web-push-subscription>
        <n0:push-resource>{(address.StartsWith('/') ? Origin + address : address)}</n0:push-resource>
        <n0:subscription-public-key type="p256dh">{Base64Url.EncodeToString(_point)}</n0:subscription-public-key>
        <n0:auth-secret>{Base64Url.EncodeToString(_auth)}</n0:auth-secret>
        </n0:web-push-subscription></n0:subscription><n0:expires>{Expires:R}</n0:expires></n0:push-register>
        """;

    public async ValueTask DisposeAsync()
    {
        _listener.Close();
        await _serving;
        _key.Dispose();
    }

    private async Task ServeAsync()
    {
        try
        {
            while (true)
                await AnswerAsync(await _listener.AcceptAsync());
        }
        catch (Exception exception) when (exception is HttpListenerException or InvalidOperationException)
        {
            // It was closed.
        }
        catch (CryptographicException exception)
        {
            _messages.Writer.Complete(exception);
            _listener.Close();
            throw;
        }
    }

    private async Task AnswerAsync(HttpListenerContext context)
    {
        using var response = context.Response;
        using var body = new MemoryStream();
        await context.Request.InputStream.CopyToAsync(body);
        _messages.Writer.TryWrite(new PushMessage(context.Request.RawUrl!, context.Request.Headers, Decrypt(body.ToArray()), _time.GetTimestamp()));
        (response.StatusCode, var header) = Answers.TryDequeue(out var answer) ? answer : (201, null);

        // The listener breaks off some requests on connections that it keeps.
        (response.ContentLength64, response.KeepAlive) = (0, false);
        if (header is not null)
            response.Headers.Add(header);
    }

    private XElement Decrypt(byte[] body)
    {
        var (salt, point, record) = (body[..16], body[21..86], body[86..^16]);
        using var sender = ECDiffieHellman.Create(new ECParameters { Curve = ECCurve.NamedCurves.nistP256, Q = new ECPoint { X = point[1..33], Y = point[33..] } });
        var material = Derive(_auth, _key.DeriveRawSecretAgreement(sender.PublicKey), [.. "WebPush: info\0"u8, .. _point, .. point]);
        using var cipher = new AesGcm(Derive(salt, material, [.. "Content-Encoding: aes128gcm\0"u8])[..16], 16);
        var text = new byte[record.Length];
        cipher.Decrypt(Derive(salt, material, [.. "Content-Encoding: nonce\0"u8])[..12], record, body[^16..], text);
        return XElement.Parse(Encoding.UTF8.GetString(text, 0, Array.LastIndexOf(text, (byte)2)));
    }

    private static byte[] Derive(byte[] salt, byte[] secret, byte[] info) => HMACSHA256.HashData(HMACSHA256.HashData(salt, secret), (byte[])[.. info, 1]);
}

/// <summary>One message, decrypted.</summary>
internal sealed record PushMessage(string Path, NameValueCollection Headers, XElement Body, long Timestamp)
{
    public string Topic => Body.Element(PushReceiver.Namespace + "topic")!.Value;
}
