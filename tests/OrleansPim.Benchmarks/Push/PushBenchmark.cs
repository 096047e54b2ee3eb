using System.Text;
using OrleansPim.Benchmarks.Nodes;
using OrleansPim.Benchmarks.Reports;
using OrleansPim.Clustering.Hosting;
using OrleansPim.TestKit.Network;
using OrleansPim.TestKit.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Push;

/// <summary>How soon a push service has a change, and whether commits notice: a whole node, and a push service on the loopback address.</summary>
internal static class PushBenchmark
{
    /// <summary>How long the comparison of commits takes by default.</summary>
    public const int Seconds = 20;

    private const int Subscribers = 25;
    private const int WarmUpSubscribers = 5;
    private const int Registrations = 5;

    private static readonly TimeProvider Time = TimeProvider.System;

    /// <summary>The time over which the changes of all subscribers are spread.</summary>
    private static readonly TimeSpan Round = TimeSpan.FromSeconds(5);

    public static async Task RunAsync(int seconds, CancellationToken cancellationToken)
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]push[/]: {Subscribers} subscribers with {Registrations} registrations each, {seconds} s of commits");
        await using var receiver = new PushReceiver(FreePort.Take(), Time);
        await using var node = await BenchmarkNode.StartAsync(cancellationToken, null, ("Pim__Outbound__AllowedHosts", "127.0.0.1"));
        using var http = new HttpClient { BaseAddress = node.Gateway };
        List<Writer> writers = [];
        for (var number = 0; number <= Subscribers + WarmUpSubscribers; number++)
            writers.Add(await Writer.AddAsync(node, http, receiver, $"ann{number}", number == 0 ? 0 : Registrations, cancellationToken));

        // The first round of each part only lets the node compile.
        await MeasureDelayAsync(writers[^WarmUpSubscribers..], receiver, cancellationToken);
        var delays = await MeasureDelayAsync(writers[1..^WarmUpSubscribers], receiver, cancellationToken);
        AnsiConsole.Write(new Table().AddColumns("", "messages", "median ms", "p99 ms")
            .AddRow(["from the answer of a PUT to the push service", $"{delays.Count}", .. delays.Cells]));

        await MeasureCommitsAsync(writers[0], writers[1], Round, cancellationToken);
        var (without, with) = await MeasureCommitsAsync(writers[0], writers[1], TimeSpan.FromSeconds(seconds), cancellationToken);
        AnsiConsole.Write(new Table().AddColumns("PUT, in turns", "count", "median ms", "p99 ms")
            .AddRow(["without registrations", $"{without.Count}", .. without.Cells])
            .AddRow([$"with {Registrations}", $"{with.Count}", .. with.Cells])
            .AddRow("with / without", "", $"{with.Quantile(0.50) / without.Quantile(0.50):0.00}", $"{with.Quantile(0.99) / without.Quantile(0.99):0.00}"));
    }

    // One change for each subscriber, because later messages to a device are paced.
    private static async Task<Latencies> MeasureDelayAsync(List<Writer> writers, PushReceiver receiver, CancellationToken cancellationToken)
    {
        var (delays, answered) = (new Latencies(), new Dictionary<string, long>());
        foreach (var writer in writers)
        {
            await writer.PutAsync(cancellationToken);
            answered[writer.Name] = Time.GetTimestamp();
            await Task.Delay(Round / writers.Count, Time, cancellationToken);
        }

        for (var count = 0; count < writers.Count * Registrations; count++)
        {
            var message = await receiver.Messages.ReadAsync(cancellationToken).AsTask().WaitAsync(TimeSpan.FromMinutes(2), Time, cancellationToken);
            delays.Add(Time.GetElapsedTime(answered[message.Path.Split('/')[1]], message.Timestamp));
        }

        return delays;
    }

    private static async Task<(Latencies, Latencies)> MeasureCommitsAsync(Writer without, Writer with, TimeSpan duration, CancellationToken cancellationToken)
    {
        var (first, second, start) = (new Latencies(), new Latencies(), Time.GetTimestamp());
        while (Time.GetElapsedTime(start) < duration)
        {
            first.Add(await without.PutAsync(cancellationToken));
            second.Add(await with.PutAsync(cancellationToken));
        }

        return (first, second);
    }

    /// <summary>A subscriber's laptop, of whose changes the phone hears.</summary>
    private sealed class Writer(HttpClient http, string name, string password)
    {
        private int _changes;

        public string Name => name;

        public static async Task<Writer> AddAsync(
            BenchmarkNode node, HttpClient http, PushReceiver receiver, string name, int registrations, CancellationToken cancellationToken)
        {
            var subscriber = node.Client.Operator.Subscriber(SubscriberId.Parse(name));
            var laptop = new Writer(http, name, (await subscriber.ProvisionAsync(new DeviceId("laptop"), cancellationToken)).Credential!.Password);
            for (var number = 0; number < registrations; number++)
            {
                var phone = new Writer(http, name, (await subscriber.AddDeviceAsync(new DeviceId($"phone{number}"), cancellationToken)).Credential!.Password);
                await phone.SendAsync(HttpMethod.Post, "", receiver.Registration($"/{name}/{number}"), "application/xml", cancellationToken);
            }

            return laptop;
        }

        public Task<TimeSpan> PutAsync(CancellationToken cancellationToken) => SendAsync(
            HttpMethod.Put, "a.vcf", $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:Change {++_changes}\r\nEND:VCARD\r\n", "text/vcard", cancellationToken);

        private async Task<TimeSpan> SendAsync(HttpMethod method, string item, string body, string type, CancellationToken cancellationToken)
        {
            using var request = new HttpRequestMessage(method, $"dav/addressbooks/{name}/contacts/{item}") { Content = new StringContent(body, Encoding.UTF8, type) };
            request.Headers.Authorization = Phone.Credential(name, password);
            var start = Time.GetTimestamp();
            using var response = await http.SendAsync(request, cancellationToken);
            response.EnsureSuccessStatusCode();
            return Time.GetElapsedTime(start);
        }
    }
}
