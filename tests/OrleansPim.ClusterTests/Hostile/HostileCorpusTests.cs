using System.Collections.Concurrent;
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
public sealed class HostileCorpusTests : IAsyncDisposable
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

    /// <summary>The tries that are not compared with the previous release, because both nodes spend most of them compiling.</summary>
    private const int WarmUps = 1;

    /// <summary>Nearly all that one subscriber may have.</summary>
    private const int Folders = 950;

    /// <summary>
    /// Everything is compiled and optimised when it is first called, and nothing in the background: what is measured is a node that has run for a while.
    /// With the usual tiers a request of 25 ms was seen to cost 110 at its twentieth time.
    /// </summary>
    private static readonly IReadOnlyList<(string Name, string Value)> Optimised = [("DOTNET_TieredCompilation", "0"), ("DOTNET_ReadyToRun", "0"), ProcessCost.WithoutVault];

    private static readonly IReadOnlyList<HostileRequest> Corpus = [.. HostileXml.All(), .. HostileBodies.All(), .. HostileFiles.All(), .. HostileHttp.All()];

    private readonly List<NodeProcess> _nodes = [];
    private readonly ConcurrentQueue<string> _findings = [];

    [Fact]
    [Trait("Category", "Timed")]
    public async Task Hostile_requests_are_answered_rightly_and_cheaply_and_nobody_else_notices()
    {
        Assert.True(Corpus.Count >= 60);
        var nodes = await StartNodesAsync(assertsTimes: FaultTestSettings.IsFull);

        // A stalled request takes minutes to measure, and leaves the processors idle. So these requests have their own nodes, and run beside the others.
        var idleNodes = await StartNodesAsync(assertsTimes: FaultTestSettings.IsFull);
        var stalled = TryAllAsync(idleNodes, Corpus.Where(request => request.Waits));
        await Task.WhenAll(stalled, TryOthersAsync());

        Assert.True(_findings.IsEmpty, string.Join('\n', _findings));
        Assert.All([nodes[0], idleNodes[0]], node => Assert.False(node.Log.Contains("unhandled exception"), node.Log.ToString()));

        async Task TryOthersAsync()
        {
            await TryAllAsync(nodes, Corpus.Where(request => !request.Waits));
            await TryForestAsync(nodes);
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in _nodes)
            await node.DisposeAsync();
    }

    /// <summary>Starts this build and, if the run asserts times, the previous release.</summary>
    private async Task<IReadOnlyList<NodeProcess>> StartNodesAsync(bool assertsTimes)
    {
        List<NodeProcess> nodes = [new(Optimised)];
        if (assertsTimes)
            nodes.Add(new NodeProcess(Optimised) { Command = ["dotnet", Checkout.RequireRelease(PreviousReleaseTests.Version)] });
        _nodes.AddRange(nodes);
        await Task.WhenAll(nodes.Select(node => node.StartAsync()));
        return nodes;
    }

    /// <summary>Sends requests in turn, and asserts that another subscriber of the first node is still served and unchanged.</summary>
    private async Task TryAllAsync(IReadOnlyList<NodeProcess> nodes, IEnumerable<HostileRequest> requests)
    {
        var mallory = await Task.WhenAll(nodes.Select(node => HostileAccount.AddAsync(node, "mallory")));
        var victim = await nodes[0].Administration.AddSubscriberAsync("victim", "phone", TestContext.Current.CancellationToken);
        var bystander = PhoneSteps.NewPhone(nodes[0].Gateway, victim);
        var stored = await bystander.TryPutContactAsync("a.vcf", "BEGIN:VCARD\r\nVERSION:3.0\r\nUID:a\r\nFN:Victim\r\nEND:VCARD\r\n");
        Assert.True(stored is { IsSuccess: true });
        var sequence = await nodes[0].SequenceAsync("victim");

        foreach (var request in requests)
        {
            await TryAsync(mallory, request);
            Assert.True(await bystander.ReadAsync("contacts", "a.vcf") is { Length: > 0 }, $"After '{request}' others are not served any more.");
        }

        Assert.Equal(sequence, await nodes[0].SequenceAsync("victim"));
    }

    /// <remarks>A machine's speed can change by more than the allowed ratio within a minute. So the nodes take turns, and most pairs decide.</remarks>
    private async Task TryAsync(HostileAccount[] accounts, HostileRequest request)
    {
        var trial = new RequestTrial(accounts[0], request);
        var reference = accounts is [_, var ofPreviousRelease] ? new RequestTrial(ofPreviousRelease, request) : null;
        var slowerPairs = 0;
        while (NeedsAnotherAttempt(trial))
        {
            var processor = await trial.SendAsync();
            var isWarmUp = trial.Attempts <= WarmUps;

            // Both nodes must store the same. A request that waits for a timeout stores nothing, and takes a minute.
            var needsNoReference = request.Waits && (isWarmUp || processor <= Cheap);
            if (reference is null || needsNoReference)
                continue;

            // What the previous release answers wrongly has no cost there, and so must be cheap here.
            var previous = await reference.SendAsync();
            var isSlower = reference.Problem is not null || processor > MaximumRatio * previous;
            if (isSlower && !isWarmUp)
                slowerPairs++;
        }

        var figures = $"{trial.Processor.TotalMilliseconds:0} ms, {trial.Memory / 1_000_000} MB, "
            + $"{trial.Attempts} tries, {slowerPairs} of them too slow beside the previous release";
        TestContext.Current.TestOutputHelper!.WriteLine($"{figures}: {request}");
        var hasRegressed = trial.Processor > Cheap && slowerPairs > (trial.Attempts - WarmUps) / 2;
        var isTooSlow = reference is not null && (hasRegressed || trial.Processor > MaximumProcessor);
        if (trial.Problem is not null)
            _findings.Enqueue($"{request}: {trial.Problem}");
        else if (isTooSlow || trial.Memory > MaximumMemory)
            _findings.Enqueue($"{request}: {figures}. Previous release: {reference?.Processor.TotalMilliseconds:0} ms. {reference?.Problem}");
    }

    private static bool NeedsAnotherAttempt(RequestTrial trial)
    {
        var isCostly = trial.Processor > Cheap || trial.Memory > MaximumMemory;
        return isCostly && trial is { Problem: null, Attempts: < Tries };
    }

    /// <summary>A tree as large as a subscriber may have one, asked for in one go: refused, level by level served, copied within its limits.</summary>
    private async Task TryForestAsync(IReadOnlyList<NodeProcess> nodes)
    {
        const string Root = "/dav/photos/forester/";
        var foresters = await Task.WhenAll(nodes.Select(node => HostileAccount.AddAsync(node, "forester")));
        for (var folder = 0; folder < Folders; folder++)
        {
            var creation = HostileRequest.Of("a folder", 201, "MKCOL", $"{Root}{folder}/", "");
            foreach (var (status, text) in await Task.WhenAll(foresters.Select(forester => forester.Connection.SendAsync(creation))))
                Assert.True(status == 201, $"Folder {folder}: {status} {text}");
        }
        HostileRequest[] requests =
        [
            HostileRequest.Of("forest: everything below it", 403, "PROPFIND", Root, "", "Depth: infinity") with { Contains = "propfind-finite-depth" },
            HostileRequest.Of("forest: everything there is", 403, "PROPFIND", "/dav/", "", "Depth: infinity") with { Contains = "propfind-finite-depth" },
            HostileRequest.Of("forest: one level", 207, "PROPFIND", Root, "", "Depth: 1"),
            HostileRequest.Of("forest: into itself", 403, "COPY", Root, "", "Depth: infinity", $"Destination: {Root}0/a/"),
        ];
        foreach (var request in requests)
            await TryAsync(foresters, request);
    }
}
