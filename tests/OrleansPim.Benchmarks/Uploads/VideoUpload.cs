using System.Buffers.Binary;
using System.Diagnostics;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.Benchmarks.Uploads;

/// <summary>A phone that sends one generated video, whose chunks all differ, and counts what it sends.</summary>
internal sealed class VideoUpload(Phone phone, int number, long length)
{
    private const int BlockLength = 64 * 1024;

    // What a phone needs at least to connect again.
    private static readonly TimeSpan Reconnection = TimeSpan.FromMilliseconds(300);

    private readonly byte[] _block = RandomNumberGenerator.GetBytes(BlockLength);

    public long Sent { get; private set; }

    public int Requests { get; private set; }

    /// <summary>The time from the first request to the acknowledgement.</summary>
    public TimeSpan Elapsed { get; private set; }

    public TimeSpan LastStep { get; private set; }

    private string Address => $"/api/v1/subscribers/{phone.Segment}/uploads/{number}";

    private string Item => $"{phone.Photos}{number}.mov";

    public async Task PutAsync(CancellationToken cancellationToken)
    {
        var watch = Stopwatch.StartNew();
        await SendAsync($"PUT {Item}", 0, length, long.MaxValue, cancellationToken);
        Elapsed = watch.Elapsed;
    }

    /// <param name="part">The most bytes that a request announces.</param>
    /// <param name="breakAfter">The connection is closed after so many bytes of a request.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task ResumeAsync(long part, long breakAfter, CancellationToken cancellationToken)
    {
        var (hash, watch) = (Hash(), Stopwatch.StartNew());
        Read(await phone.SendAsync("PUT", Address, $$"""{"name":"{{number}}.mov","length":{{length}}}""", ("Content-Type", "application/json")));
        for (long offset = 0; offset < length;)
        {
            var count = Math.Min(part, length - offset);
            await SendAsync($"PATCH {Address}?offset={offset}", offset, count, breakAfter, cancellationToken);
            if (count > breakAfter)
                await Task.Delay(Reconnection, TimeProvider.System, cancellationToken);
            offset = count > breakAfter ? (long)Read(await phone.GetAsync(Address))["offset"]! : offset + count;
        }

        var before = watch.Elapsed;
        Read(await phone.SendAsync("POST", $"{Address}/finish?sha256={hash}", (HttpContent?)null));
        (Elapsed, LastStep) = (watch.Elapsed, watch.Elapsed - before);
    }

    /// <summary>Downloads the video, and compares it with what was sent.</summary>
    public async Task<bool> IsIntactAsync(CancellationToken cancellationToken)
    {
        using var http = Phone.NewClient(phone.Gateway, phone.Subscriber.Value, phone.Password);
        await using var body = await http.GetStreamAsync(new Uri(Item, UriKind.Relative), cancellationToken);
        return Convert.ToHexStringLower(await SHA256.HashDataAsync(body, cancellationToken)) == Hash();
    }

    private static JsonNode Read(Answer answer) => answer.Code == 200 ? JsonNode.Parse(answer.Text)! : throw new InvalidOperationException(answer.Text);

    private string Hash()
    {
        using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        foreach (var bytes in Generate(0, length))
            hash.AppendData(bytes.Span);
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    private IEnumerable<ReadOnlyMemory<byte>> Generate(long offset, long end)
    {
        while (offset < end)
        {
            BinaryPrimitives.WriteInt64LittleEndian(_block, offset / BlockLength);
            var within = (int)(offset % BlockLength);
            var count = (int)Math.Min(BlockLength - within, end - offset);
            yield return _block.AsMemory(within, count);
            offset += count;
        }
    }

    private async Task SendAsync(string line, long offset, long count, long breakAfter, CancellationToken cancellationToken)
    {
        using var client = new TcpClient { NoDelay = true };
        await client.ConnectAsync(phone.Gateway.Host, phone.Gateway.Port, cancellationToken);
        var stream = client.GetStream();
        var head = $"{line} HTTP/1.1\r\nHost: {phone.Gateway.Authority}\r\nAuthorization: {Phone.Credential(phone.Subscriber.Value, phone.Password)}\r\n"
            + $"Content-Length: {count}\r\nConnection: close\r\n\r\n";
        await stream.WriteAsync(Encoding.ASCII.GetBytes(head), cancellationToken);
        foreach (var bytes in Generate(offset, offset + Math.Min(count, breakAfter)))
            await stream.WriteAsync(bytes, cancellationToken);
        (Sent, Requests) = (Sent + Math.Min(count, breakAfter), Requests + 1);
        if (count > breakAfter)
            return;
        using var reader = new StreamReader(stream);
        if (await reader.ReadToEndAsync(cancellationToken) is var response && !response.StartsWith("HTTP/1.1 2", StringComparison.Ordinal))
            throw new InvalidOperationException(response);
    }
}
