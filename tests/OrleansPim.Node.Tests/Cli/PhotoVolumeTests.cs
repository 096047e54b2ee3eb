using OrleansPim.Cli;
using OrleansPim.Cli.Commands;
using OrleansPim.Cli.Output;
using OrleansPim.Client.Administration;

namespace OrleansPim.Tests.Cli;

/// <summary>Goal: operators see what photos cost and delay, and scripts are never asked. Method: the commands' output for given reports.</summary>
public sealed class PhotoVolumeTests
{
    [Theory]
    [InlineData(true, true, "no", false), InlineData(true, true, "yes", true), InlineData(true, false, "", true), InlineData(false, true, "", true)]
    public async Task A_costly_scrub_prints_its_volume_and_asks_only_at_a_terminal(bool isInteractive, bool mayAsk, string answer, bool starts)
    {
        await using var error = new StringWriter();
        var environment = new CliEnvironment(TextWriter.Null, error, _ => null, ".") { Input = new StringReader(answer), IsInteractive = isInteractive };
        var room = new RoomReport([new("region alpha", 1L << 40, null), new("region beta", 1L << 40, null), new("vault", 1L << 40, null)]);

        var refusal = await Record.ExceptionAsync(() => ScrubCommand.AnnounceAsync(room, environment, mayAsk, TestContext.Current.CancellationToken));

        Assert.Equal(starts, refusal is null);
        Assert.Contains("This reads all 2 TiB", error.ToString(), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("waiting", 0, 0, 0), InlineData("comparing", 40, 0, 40), InlineData("verifying", 0, 30, 30), InlineData("done", 0, 100, 100)]
    public void The_bar_of_a_scrub_begins_again_with_the_verification(string stage, long compared, long verified, long expected)
    {
        var (done, total, _) = ScrubCommand.Describe(new ScrubReport(stage, verified, Total: 100, 0, 0, 0, Seconds: 1) { Compared = compared });

        Assert.Equal((expected, 100), (done, total));
    }

    [Fact]
    public void The_status_gives_the_lag_of_photos_and_that_of_all_other_subscribers()
    {
        var report = new VaultReport("vault", DateTimeOffset.UnixEpoch, SecondsBehind: 7_260, 1, 1, 9, Error: null, [], [], new Dictionary<string, string>())
        {
            SecondsOfPhotoDelay = 7_200,
            WaitingForPhotos = 2,
        };

        var summary = VaultText.Summarize(report);

        Assert.Matches("photos are up to 2 h behind.+their own photos: 2;.+All others are 60 s behind", summary);
        Assert.DoesNotContain("behind", VaultText.Summarize(report with { CompleteAt = null, SecondsOfPhotoDelay = 0 }), StringComparison.Ordinal);
    }
}
