using System.Net;
using OrleansPim.Cli;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.TestKit;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: long reports show their progress and the time left. Method: a node that claims a million subscribers, on a simulated clock.</summary>
public sealed class SubscriberProgressTests : IDisposable
{
    private static readonly CancellationToken Stop = CancellationToken.None;

    private readonly TestClock _clock = new();
    private readonly StringWriter _error = new();
    private readonly LargeNode _node = new();
    private readonly HttpClient _http;

    public SubscriberProgressTests() => _http = new HttpClient(_node) { BaseAddress = new Uri("http://node.invalid/") };

    private string[] Lines => _error.ToString().Split(Environment.NewLine, StringSplitOptions.RemoveEmptyEntries);

    [Fact]
    public async Task Long_walk_shows_the_time_left_in_few_lines()
    {
        var pages = await WalkAsync(NewProgress(), pages: 2_000);

        Assert.Equal(2_000, pages);
        Assert.Equal("Subscribers checked: 2,000 of about 1,000,000; about 9 min left.", Lines[0]);
        Assert.InRange(Lines.Length, 15, 25);
    }

    [Theory, InlineData(3, true), InlineData(2_000, false)]
    public async Task Short_walk_and_a_script_get_no_progress(int pages, bool hasTerminal)
    {
        await WalkAsync(NewProgress(hasTerminal), pages);

        Assert.Empty(Lines);
    }

    [Fact]
    public async Task Walk_continues_without_a_total_if_the_status_fails()
    {
        _node.Fails = true;

        Assert.Equal(8, await WalkAsync(NewProgress(), pages: 8));
        Assert.Equal(["Subscribers checked: 2,000."], Lines);
    }

    [Fact]
    public async Task Call_that_waits_for_the_index_shows_the_progress_of_the_index()
    {
        var call = new TaskCompletionSource<int>();

        await FinishAfterFirstLineAsync(call, NewProgress().FollowIndexAsync(call.Task, Stop));

        Assert.Equal("The node is updating its list of subscribers: 40,000 of about 1,000,000.", Lines[0]);
    }

    [Theory, InlineData(false, "The backup's progress."), InlineData(true, "The restore's progress.")]
    public async Task Call_that_waits_for_the_vault_shows_the_progress_that_concerns_it(bool isRestore, string expected)
    {
        var call = new TaskCompletionSource<int>();
        var progress = NewProgress();

        await FinishAfterFirstLineAsync(call, isRestore ? progress.FollowRestoreAsync(call.Task, Stop) : progress.FollowBackupAsync(call.Task, Stop));

        Assert.Equal(expected, Lines[0]);
    }

    [Fact]
    public async Task Slow_first_page_shows_the_subscribers_that_are_done()
    {
        var work = new TaskCompletionSource<int>();

        await FinishAfterFirstLineAsync(work, NewProgress().FollowPageAsync(work.Task, () => 16, Stop));

        Assert.Equal("Subscribers checked: 16 of about 1,000,000.", Lines[0]);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Incomplete_search_shows_each_match_once_at_a_terminal(bool hasTerminal)
    {
        var progress = NewProgress(hasTerminal);

        foreach (var ids in (string[][])[[], ["ann"], ["ann"], ["ann", "anna", "hanna"]])
        {
            var found = ids.Select(id => new FoundSubscriber(id, SubscriberProfile.Empty, IsDeleted: false, IsHeld: false));
            await progress.ShowMatchesAsync(new SearchResult([.. found], HasMore: false, IsComplete: false, Searched: 1));
        }

        Assert.Equal(hasTerminal ? ["Found so far: ann", "Found so far: anna, hanna"] : [], Lines);
    }

    [Fact]
    public void Bar_that_joins_running_work_estimates_only_from_what_it_has_seen()
    {
        var label = new ProgressLabel(_clock);
        label.Describe(0, 1_000_000, "waiting");
        _clock.Advance(TimeSpan.FromSeconds(13));
        Assert.Equal("comparing", label.Describe(180_000, 1_000_000, "comparing"));

        _clock.Advance(TimeSpan.FromSeconds(10));

        Assert.Equal("comparing; about 14 min left", label.Describe(190_000, 1_000_000, "comparing"));
        Assert.Equal("begun again", label.Describe(185_000, 1_000_000, "begun again"));
    }

    [Fact]
    public void Pace_follows_work_that_has_slowed_down()
    {
        var pace = new ObservedPace(_clock);
        var done = 0L;
        var seen = new List<double> { pace.Observe(done) };

        foreach (var perSecond in (int[])[1_000, 1_000, 100, 100, 100, 100])
        {
            _clock.Advance(TimeSpan.FromSeconds(30));
            done += 30 * perSecond;
            seen.Add(pace.Observe(done));
        }

        Assert.Equal([0, 1_000, 1_000, 700, 100, 100, 100], seen);
    }

    [Fact]
    public async Task Work_on_a_known_list_shows_its_own_total()
    {
        var progress = NewProgress();
        await progress.ShowCheckedAsync(0, 120);
        _clock.Advance(TimeSpan.FromSeconds(1));

        await progress.ShowCheckedAsync(20, 120);

        Assert.Equal(["Subscribers checked: 20 of about 120; about 5 s left."], Lines);
    }

    [Fact]
    public async Task Interrupted_wait_for_a_scrub_says_that_the_scrub_continues()
    {
        var running = new ScrubReport("comparing", Done: 0, Total: 100, 0, 0, 0, Seconds: 1);

        var interruption = await Assert.ThrowsAsync<CliException>(
            () => ScrubCommand.FollowAsync(new AdministrationClient(_http, "token"), printer: null, running, new CancellationToken(canceled: true)));

        Assert.Equal(ExitCode.Failed, interruption.ExitCode);
        Assert.StartsWith("The scrub continues", interruption.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(10, 40L, 2, 15.0), InlineData(10, 40L, 0, null), InlineData(10, null, 5, null), InlineData(40, 40L, 5, null)]
    public void Time_left_needs_a_pace_and_a_total(long done, long? total, double perSecond, double? expected) =>
        Assert.Equal(expected, TimeLeft.Estimate(done, total, perSecond)?.TotalSeconds);

    [Theory]
    [InlineData(10, null, 5, "10")]
    [InlineData(10, 10L, 5, "10")]
    [InlineData(10, 20L, 0, "10 of about 20")]
    [InlineData(10, 20L, 5, "10 of about 20; about 2 s left")]
    [InlineData(1, long.MaxValue, 1e-9, "1 of about 9,223,372,036,854,775,807; about 1000 d left")]
    public void Estimate_has_only_its_known_parts(long done, long? total, double perSecond, string expected) =>
        Assert.Equal(expected, TimeLeft.Describe(done, total, perSecond));

    public void Dispose()
    {
        _http.Dispose();
        _node.Dispose();
        _error.Dispose();
    }

    private SubscriberProgress NewProgress(bool hasTerminal = true) => new(
        new AdministrationClient(_http, "token"), new CliEnvironment(TextWriter.Null, _error, _ => null, ".") { ShowsProgress = hasTerminal, Time = _clock });

    private async Task FinishAfterFirstLineAsync(TaskCompletionSource<int> call, Task<int> following)
    {
        await Eventually.HoldsAsync("the progress is printed", () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            return Lines.Length > 0;
        });
        call.SetResult(7);
        Assert.Equal(7, await following);
    }

    // Each page has 500 subscribers, and takes a quarter of a second.
    private async Task<int> WalkAsync(SubscriberProgress progress, int pages)
    {
        var read = 0;
        return await progress.WalkAsync(_ => Task.FromResult(ReadPage()), page => (500, page < pages ? $"{page:D6}" : null), Stop).CountAsync(Stop);

        int ReadPage()
        {
            _clock.Advance(TimeSpan.FromSeconds(0.25));
            return ++read;
        }
    }

    private sealed class LargeNode : HttpMessageHandler
    {
        private static readonly VaultReport Vault = new("vault", null, 0, 1, 1, 9, Error: null, [], [], new Dictionary<string, string>())
        {
            Progress = "The backup's progress.",
            ReadProgress = "The restore's progress.",
        };

        public bool Fails { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var room = new RoomReport([]) { Census = new CensusReport(default, 1, Subscribers: 1_000_000, 1, 0, 0) };
            var status = new RegionsReport(3, 2, 3, true, true, []) { Room = room };
            var content = request.RequestUri!.AbsolutePath switch
            {
                "/admin/regions" => JsonContent.Create(status),
                "/admin/vault" => JsonContent.Create(Vault),
                _ => JsonContent.Create(new IndexProgress(40_000)),
            };
            return Task.FromResult(new HttpResponseMessage(Fails ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK) { Content = content });
        }
    }
}
