using System.Diagnostics;
using System.Text;
using OrleansPim.Client.Administration;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Faults;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.ClusterTests.Operators;

namespace OrleansPim.ClusterTests.Hostile;

/// <summary>
/// Goal: whatever a client sends is refused or served cheaply, with the right status, and nobody else notices.
/// Method: over a hundred hostile requests as raw bytes at a node of its own; the system counts what each one costs it.
/// </summary>
[Trait("Category", "Slow")]
public sealed class HostileCorpusTests
{
    /// <summary>The processor time up to which a request is cheap on any machine.</summary>
    private static readonly TimeSpan Cheap = TimeSpan.FromMilliseconds(100);

    /// <summary>A request that is not cheap may cost so many times as much as in the previous release, on the same machine.</summary>
    private const double MaximumRatio = 1.5;

    /// <summary>The processor time that no request may exceed, so that the ratio cannot add up over the releases.</summary>
    private static readonly TimeSpan MaximumProcessor = TimeSpan.FromMilliseconds(500);

    /// <summary>What one request may add to the node's memory, in bytes.</summary>
    private const long MaximumMemory = 50_000_000;

    /// <summary>How often a request is sent again if it cost too much: the node also has other things to do, and compiles what it runs first.</summary>
    private const int Tries = 12;

    /// <summary>Nearly all that one subscriber may have.</summary>
    private const int Folders = 950;

    /// <summary>
    /// Everything is compiled and optimised when it is first called, and nothing in the background: what is measured is a node that has run for a while.
    /// With the usual tiers a request of 25 ms was seen to cost 110 at its twentieth time.
    /// </summary>
    private static readonly IReadOnlyList<(string Name, string Value)> Optimised = [("DOTNET_TieredCompilation", "0"), ("DOTNET_ReadyToRun", "0"), ProcessCost.WithoutVault];

    private static readonly IReadOnlyList<HostileRequest> Corpus = [.. HostileXml.All(), .. HostileBodies.All(), .. HostileFiles.All(), .. HostileHttp.All()];

    [Fact]
    [Trait("Category", "Timed")]
    public async Task Hostile_requests_are_answered_rightly_and_cheaply_and_nobody_else_notices()
    {
        Assert.True(Corpus.Count >= 60);
        var costs = new Dictionary<string, TimeSpan>();
        var findings = await SendCorpusAsync(command: null, costs);
        Assert.True(findings.Count == 0, string.Join('\n', findings));

        var costly = costs.Where(cost => cost.Value > Cheap).ToList();
        if (!FaultTestSettings.IsFull || costly.Count == 0)
            return;

        // What the previous release answers wrongly has no cost there, and so must be cheap here.
        var previous = new Dictionary<string, TimeSpan>();
        await SendCorpusAsync(["dotnet", Checkout.RequireRelease(PreviousReleaseTests.Version)], previous);
        Assert.All(costly, cost => Assert.InRange(cost.Value, TimeSpan.Zero, Min(MaximumRatio * previous.GetValueOrDefault(cost.Key), MaximumProcessor)));
    }

    /// <summary>Sends every request to a new node, adds the processor time of each to <paramref name="costs"/>, and returns what was wrong.</summary>
    private static async Task<IReadOnlyList<string>> SendCorpusAsync(string[]? command, Dictionary<string, TimeSpan> costs)
    {
        await using var node = new NodeProcess(Optimised) { Command = command };
        await node.StartAsync();
        var mallory = await AddAsync(node, "mallory");
        var victim = await AddAsync(node, "victim");
        var bystander = PhoneSteps.NewPhone(node.Gateway, victim);
        var stored = await bystander.TryPutContactAsync("a.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:Victim\r\nEND:VCARD\r\n");
        Assert.True(stored is { IsSuccess: true });
        var sequence = await node.SequenceAsync("victim");
        var connection = new RawConnection(node.Gateway, mallory.Id, mallory.Password);
        var findings = new List<string>();

        foreach (var request in Corpus)
        {
            findings.AddRange(await TryAsync(node, connection, request, costs));
            Assert.True(await bystander.ReadAsync("contacts", "a.vcf") is { Length: > 0 }, $"After '{request}' others are not served any more.");
        }
        findings.AddRange(await TryForestAsync(node, costs));

        Assert.Equal(sequence, await node.SequenceAsync("victim"));
        Assert.True(!node.Log.Contains("unhandled exception"), node.Log.ToString());
        return findings;
    }

    private static async Task<IReadOnlyList<string>> TryAsync(
        NodeProcess node, RawConnection connection, HostileRequest request, Dictionary<string, TimeSpan> costs)
    {
        await ForgetAsync(connection, request);
        if (request.Before is var (path, body))
        {
            var type = path.EndsWith(".ics", StringComparison.Ordinal) ? "text/calendar" : path.EndsWith(".vcf", StringComparison.Ordinal) ? "text/vcard" : "image/jpeg";
            var (stored, text) = await connection.SendAsync(HostileRequest.Of("before", 201, "PUT", path, body, $"Content-Type: {type}"));
            if (stored != 201)
                return [$"{request}: what it needs was refused: {stored} {text}"];
        }
        var (processor, memory) = (TimeSpan.MaxValue, long.MaxValue);
        var attempt = 0;
        for (; attempt < Tries && (processor > Cheap || memory > MaximumMemory); attempt++)
        {
            // The previous attempt may have moved the source away.
            if (attempt > 0 && request.Head.AsSpan().StartsWith("MOVE "u8) && request.Before is var (source, content))
                await connection.SendAsync(HostileRequest.Of("before", 201, "PUT", source, content));
            ProcessCost.ResetPeak(node.Id);
            var before = ProcessCost.Read(node.Id);
            var beganAt = Stopwatch.GetTimestamp();
            var (status, text) = await connection.SendAsync(request);
            var after = ProcessCost.Read(node.Id);
            var idle = request.Waits ? await IdleAsync(node, Stopwatch.GetElapsedTime(beganAt)) : TimeSpan.Zero;
            if (!request.Statuses.Contains(status) && !(attempt > 0 && status is 204 or 405))
                return [$"{request}: {status}, not {string.Join(" or ", request.Statuses)}: {text[..Math.Min(text.Length, 400)]}"];
            if (attempt == 0 && !text.Contains(request.Contains, StringComparison.Ordinal))
                return [$"{request}: no {request.Contains} in {text[..Math.Min(text.Length, 800)]}"];
            if (text.Contains("Exception", StringComparison.Ordinal) || text.Contains("Set-Cookie", StringComparison.Ordinal))
                return [$"{request}: {text[..Math.Min(text.Length, 800)]}"];
            processor = Min(processor, after.Processor - before.Processor - idle);
            memory = Math.Min(memory, after.PeakBytes - before.PeakBytes);
        }
        TestContext.Current.TestOutputHelper!.WriteLine($"{processor.TotalMilliseconds:0} ms, {memory / 1_000_000} MB, {attempt} tries: {request}");
        costs.Add(request.Name, processor);
        return memory <= MaximumMemory ? [] : [$"{request}: {memory / 1_000_000} MB"];
    }

    /// <summary>What the node does for itself in a time in which nobody asks it anything.</summary>
    private static async Task<TimeSpan> IdleAsync(NodeProcess node, TimeSpan time)
    {
        var before = ProcessCost.Read(node.Id);
        await Task.Delay(time, TestContext.Current.CancellationToken);
        return ProcessCost.Read(node.Id).Processor - before.Processor;
    }

    /// <summary>A tree as large as a subscriber may have one, asked for in one go: refused, level by level served, copied within its limits.</summary>
    private static async Task<IReadOnlyList<string>> TryForestAsync(NodeProcess node, Dictionary<string, TimeSpan> costs)
    {
        const string Root = "/dav/photos/forester/";
        var forester = await AddAsync(node, "forester");
        var connection = new RawConnection(node.Gateway, forester.Id, forester.Password);
        for (var folder = 0; folder < Folders; folder++)
        {
            var (status, text) = await connection.SendAsync(HostileRequest.Of("a folder", 201, "MKCOL", $"{Root}{folder}/", ""));
            if (status != 201)
                return [$"Folder {folder}: {status} {text}"];
        }
        HostileRequest[] requests =
        [
            HostileRequest.Of("forest: everything below it", 403, "PROPFIND", Root, "", "Depth: infinity") with { Contains = "propfind-finite-depth" },
            HostileRequest.Of("forest: everything there is", 403, "PROPFIND", "/dav/", "", "Depth: infinity") with { Contains = "propfind-finite-depth" },
            HostileRequest.Of("forest: one level", 207, "PROPFIND", Root, "", "Depth: 1"),
            HostileRequest.Of("forest: into itself", 403, "COPY", Root, "", "Depth: infinity", $"Destination: {Root}0/a/"),
        ];
        var findings = new List<string>();
        foreach (var request in requests)
            findings.AddRange(await TryAsync(node, connection, request, costs));
        return findings;
    }

    /// <summary>Deletes what the request, or one before it, may have stored where it goes.</summary>
    private static async Task ForgetAsync(RawConnection connection, HostileRequest request)
    {
        string[] words = Encoding.Latin1.GetString(request.Head).Split(' ');
        var stored = words is ["PUT", var target, ..] ? target : null;
        foreach (var path in new[] { stored, request.Before?.Path }.OfType<string>())
            await connection.SendAsync(HostileRequest.Of("forget", 204, "DELETE", path, ""));
    }

    private static TimeSpan Min(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static Task<SubscriberAdded> AddAsync(NodeProcess node, string id) =>
        node.Administration.AddSubscriberAsync(id, "phone", TestContext.Current.CancellationToken);
}
