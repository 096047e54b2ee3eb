using System.Net;
using System.Net.Http.Json;
using OrleansPim.Cli;
using OrleansPim.Cli.Bulk;
using OrleansPim.Cli.Commands;
using OrleansPim.Client.Administration;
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
        var following = NewProgress().FollowIndexAsync(call.Task, Stop);

        await Eventually.HoldsAsync("the progress is printed", () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            return Lines.Length > 0;
        });
        call.SetResult(7);

        Assert.Equal(7, await following);
        Assert.Equal("The node is updating its list of subscribers: 40,000 of about 1,000,000.", Lines[0]);
    }

    [Fact]
    public async Task Backup_shows_the_time_left_for_photos()
    {
        var call = new TaskCompletionSource<int>();
        var following = NewProgress().FollowBackupAsync(call.Task, Stop);

        await Eventually.HoldsAsync("the progress is printed twice", () =>
        {
            _clock.Advance(TimeSpan.FromSeconds(1));
            return Lines.Length > 1;
        });
        call.SetResult(7);
        await following;

        Assert.Equal("The backup is running. Subscribers whose photos are done: 0 of about 900.", Lines[0]);
        Assert.Matches("are done: 100 of about 900; about .+ left.$", Lines[1]);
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

    [Theory, InlineData(10, 40L, 5, 15.0), InlineData(0, 40L, 5, null), InlineData(10, null, 5, null), InlineData(40, 40L, 5, null)]
    public void Time_left_needs_a_pace_and_a_total(long done, long? total, double elapsed, double? expected) =>
        Assert.Equal(expected, TimeLeft.Estimate(done, total, TimeSpan.FromSeconds(elapsed))?.TotalSeconds);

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
        private int _waitingForPhotos = 1_000;

        public bool Fails { get; set; }

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            var room = new RoomReport([]) { Census = new CensusReport(default, 1, Subscribers: 1_000_000, 1, 0, 0) };
            var status = new RegionsReport(3, 2, 3, true, true, []) { Room = room };
            var content = request.RequestUri!.AbsolutePath switch
            {
                "/admin/regions" => JsonContent.Create(status),
                "/admin/vault" => JsonContent.Create(BackUpPhotos()),
                _ => JsonContent.Create(new IndexProgress(40_000)),
            };
            return Task.FromResult(new HttpResponseMessage(Fails ? HttpStatusCode.ServiceUnavailable : HttpStatusCode.OK) { Content = content });
        }

        private VaultReport BackUpPhotos()
        {
            _waitingForPhotos -= 100;
            return new VaultReport("vault", null, 0, 1, 1, 9, Error: null, [], [], new Dictionary<string, string>()) { WaitingForPhotos = _waitingForPhotos };
        }
    }
}
