using System.Globalization;
using OrleansPim.ClusterTests.Clusters;
using OrleansPim.ClusterTests.Nodes;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Phones;

namespace OrleansPim.ClusterTests.Faults;

/// <summary>
/// Goal: a restart of all silos gives no phone a wrong answer, and costs the regions no more than without terms. Method: the same polls and changes on two
/// deployments, whose silos are all killed in the middle of a round.
/// </summary>
[Trait("Category", "Fault")]
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class PollStormTests
{
    private const int Subscribers = 120;
    private const int Rounds = 12;

    /// <summary>One subscriber in so many changes something in each round.</summary>
    private const int ChangeInterval = 3;

    /// <summary>Longer than memory counts as fresh, so that every poll needs a confirmation.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(5.5);

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Restart_of_all_silos_under_polls_answers_rightly_and_costs_no_more_than_without_terms()
    {
        // The deployments mostly wait between rounds, so they run side by side.
        var results = await Task.WhenAll(RunAsync([]), RunAsync([("Pim__Silo__KeptHeadsBytes", "0")]));
        var (with, without) = (results[0], results[1]);

        TestContext.Current.TestOutputHelper?.WriteLine($"Region requests and kept answers after the restart: {with} with terms, {without} without.");
        Assert.Equal(0, without.Answers);
        Assert.True(with.Answers > 0, "No poll was answered from a kept head.");
        Assert.True(with.Requests <= without.Requests, $"{with.Requests} region requests with terms, and {without.Requests} without.");
    }

    private static async Task<(double Requests, double Answers)> RunAsync(IReadOnlyList<(string Name, string Value)> settings)
    {
        await using var cluster = new ClusterProcesses { Settings = settings };
        await cluster.InitializeRegionsAsync();
        NodeProcess[] silos = [cluster.NewSilo(), cluster.NewSilo()];
        var gateway = cluster.NewGateway();
        await Task.WhenAll(silos.Append(gateway).Select(process => process.StartAsync()));
        var devices = new List<PollingDevice>();
        for (var number = 0; number < Subscribers; number++)
        {
            var account = await silos[0].Administration.AddSubscriberAsync($"storm-{number}", "phone", Stop);
            devices.Add(new PollingDevice(PhoneSteps.NewPhone(gateway.Gateway, account)));
        }

        for (var round = 0; round < ChangeInterval; round++)
            await PlayAsync(round);
        await Task.WhenAll(PlayAsync(ChangeInterval), RestartAsync());
        for (var round = 1; round <= Rounds; round++)
        {
            await Task.Delay(Pause, TimeProvider.System, Stop);
            await PlayAsync(ChangeInterval + round);
        }

        var metrics = (await Task.WhenAll(silos.Select(silo => silo.ReadAsync("metrics")))).SelectMany(text => text.Split('\n')).ToList();
        Assert.Equal(0, Sum(metrics, "pim_kept_heads_check_failed"));
        return (Sum(metrics, "pim_replica_ops_total"), Sum(metrics, "pim_kept_heads_answers_total"));

        Task PlayAsync(int round) => Parallel.ForEachAsync(
            devices.Index(), new ParallelOptions { MaxDegreeOfParallelism = 16, CancellationToken = Stop },
            async (device, _) => await device.Item.PollAsync(changes: (device.Index + round) % ChangeInterval == 0, cluster));

        async Task RestartAsync()
        {
            await Task.WhenAll(silos.Select(silo => silo.KillAsync()));
            await Task.WhenAll(silos.Select(silo => silo.StartAsync()));
        }
    }

    private static double Sum(IEnumerable<string> metrics, string name) => metrics.Where(line => line.StartsWith(name, StringComparison.Ordinal))
        .Sum(line => double.Parse(line.Split(' ')[1], CultureInfo.InvariantCulture));

    /// <summary>A phone whose copy must equal its own acknowledged contacts after each poll. Only 503 is retried.</summary>
    private sealed class PollingDevice(Phone phone)
    {
        private readonly SortedSet<string> _acknowledged = [];
        private readonly SortedSet<string> _copy = [];
        private string _token = string.Empty;

        public async Task PollAsync(bool changes, ClusterProcesses cluster)
        {
            if (changes)
            {
                var name = $"{_acknowledged.Count}.vcf";
                await SendAsync(() => phone.PutCardAsync(name, $"BEGIN:VCARD\r\nVERSION:3.0\r\nUID:{name}\r\nFN:Bob\r\nN:Bob;;;;\r\nEND:VCARD\r\n"), cluster);
                _acknowledged.Add(phone.Contacts + name);
            }

            var answer = await SendAsync(() => phone.SyncAsync(phone.Contacts, _token), cluster);
            Assert.All(answer.Hrefs, href => Assert.NotNull(answer.Property(href, "{DAV:}getetag")));
            _copy.UnionWith(answer.Hrefs);
            _token = answer.SyncToken;
            Assert.Equal(_acknowledged, _copy);
        }

        private static async Task<Answer> SendAsync(Func<Task<Answer>> send, ClusterProcesses cluster)
        {
            Answer? answer = null;
            await Eventually.HoldsAsync("a phone is served", async () => (answer = await send()).Code != 503, cluster.ToString);
            return answer!.EnsureSuccess();
        }
    }
}
