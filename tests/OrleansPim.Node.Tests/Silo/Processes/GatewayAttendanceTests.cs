using OrleansPim.Client.Administration;
using OrleansPim.Silo.Processes;

namespace OrleansPim.Tests.Silo.Processes;

/// <summary>Goal: a gateway that should serve is missed, and no other. Method: what the list of processes says over time.</summary>
public sealed class GatewayAttendanceTests
{
    private static readonly DateTimeOffset Start = new(2026, 5, 4, 0, 0, 0, TimeSpan.Zero);
    private static readonly ProcessNote One = Gateway("one", startedAt: 0);
    private static readonly ProcessNote Two = Gateway("two", startedAt: 0);

    private readonly GatewayAttendance _attendance = new();

    public GatewayAttendanceTests() => Hear(10, Heard(One), Heard(Two));

    [Fact]
    public void Silent_gateway_is_missing_also_after_the_list_has_forgotten_it()
    {
        Assert.True(Hear(24, Heard(One), Heard(Two, silence: 14)).IsComplete);
        Assert.False(Hear(26, Heard(One), Heard(Two, silence: 16)).IsComplete);

        Assert.Equal("1 of 2 gateways are serving. two (http://two) has been missing since 2026-05-04 00:00:10 UTC.", Hear(3_600, Heard(One)).Describe());
        Assert.True(Hear(3_602, Heard(One), Heard(Two)).IsComplete);
    }

    [Fact]
    public void One_that_starts_at_once_takes_the_place_of_one_only()
    {
        var heir = Gateway("three", startedAt: 12);
        Hear(14, Heard(One, silence: 4), Heard(Two, silence: 4), Heard(heir));

        Assert.Equal((1, 1), Count(Hear(30, Heard(One, silence: 20), Heard(Two, silence: 20), Heard(heir))));
        Assert.Equal((1, 1), Count(Hear(32, Heard(One, silence: 22), Heard(Two, silence: 22), Heard(heir))));
    }

    [Fact]
    public void Gateway_that_ends_again_and_again_is_missing_once()
    {
        var again = Gateway("two", startedAt: 12);
        Hear(14, Heard(One), Heard(Two, silence: 4), Heard(again));

        Assert.Equal((1, 1), Count(Hear(60, Heard(One), Heard(Two, silence: 50), Heard(again, silence: 46))));
    }

    [Fact]
    public void Goodbye_is_no_loss_and_ends_the_wait_for_one_that_died()
    {
        Hear(30, Heard(One), Heard(Two, silence: 20));

        Assert.Equal((0, 0), Count(Hear(32, Heard(One) with { HasEnded = true }, Heard(Two, silence: 22))));
    }

    [Fact]
    public void List_that_began_anew_gets_its_time_however_long_nobody_could_look()
    {
        Assert.Equal((2, 0), Count(Hear(100)));
        Assert.Equal((2, 0), Count(Hear(110, Heard(One))));
        Assert.Equal((1, 1), Count(Hear(116, Heard(One))));
    }

    [Fact]
    public void Gateway_of_a_release_that_says_no_goodbye_is_not_missed_when_it_is_replaced()
    {
        var former = Gateway("former", startedAt: 0) with { SaysGoodbye = false };
        Hear(12, Heard(One), Heard(Two), Heard(former));

        Assert.True(Hear(40, Heard(One), Heard(Two), Heard(former, silence: 28)).IsComplete);
    }

    private static ProcessNote Gateway(string host, int startedAt) => new("gateway", host, null, $"http://{host}", "0.2.0", Start.AddSeconds(startedAt)) { SaysGoodbye = true };

    private static ProcessSighting Heard(ProcessNote note, int silence = 0) => new(note, TimeSpan.FromSeconds(silence));

    private static (int Serving, int Missing) Count(GatewaysReport report) => (report.Serving, report.Missing.Count);

    private GatewaysReport Hear(int second, params ProcessSighting[] sightings) => _attendance.Hear(sightings, Start.AddSeconds(second));
}
