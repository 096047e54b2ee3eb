using System.Diagnostics.Metrics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Processes;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;

namespace OrleansPim.Tests.Silo.Processes;

/// <summary>Goal: each part of a process's report arrives, whatever happens to the others. Method: scripted parts and the list, on a fake clock.</summary>
public sealed class ProcessReportTests
{
    private static readonly TimeSpan Period = ProcessListGrain.HeartbeatInterval;

    private readonly TestClock _clock = new();

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Hanging_and_failing_parts_do_not_silence_another_part()
    {
        using var meters = new TestMeters();
        var (sent, hasLeft) = (0, false);
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        var services = builder.Services.AddSingleton<TimeProvider>(_clock).AddSingleton<IMeterFactory>(meters);
        services.AddPart<object>(_ => new("hanging", Period, new TaskCompletionSource().Task.WaitAsync));
        services.AddPart<object>(_ => new("failing", Period, _ => throw new InvalidOperationException()));
        services.AddPart<object>(
            _ => new("working", Period, _ => Task.FromResult(Interlocked.Increment(ref sent)), SendAtStop: () => Task.FromResult(hasLeft = true)));
        using var host = builder.Build();
        await host.StartAsync(Stop);

        foreach (var round in Enumerable.Range(1, 3))
        {
            await Eventually.HoldsAsync(
                $"report {round} is sent",
                () => Volatile.Read(ref sent) == round && meters.Read("pim.background.failures", "task=failing", "kind=expected") == round);
            _clock.Advance(Period);
        }

        await host.StopAsync(Stop);
        Assert.True(hasLeft);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Failed_check_marks_the_listed_process_while_its_heartbeats_repeat_it(bool fallsSilent)
    {
        // A gateway is not looked up in the membership.
        var list = new ProcessListGrain(_clock, silos: null!);
        var note = new ProcessNote("gateway", "host", null, null, "1.0.0", default);
        await list.NoteAsync(note, Stop);

        await list.NoteAsync(note with { HasFailedCheck = true }, Stop);
        _clock.Advance(3 * Period);
        Assert.Equal(new ProcessSighting(note, 3 * Period) { HasFailedCheck = true }, Assert.Single(await list.GetAsync(Stop)));

        if (fallsSilent)
            _clock.Advance(Period);
        else
            await list.NoteAsync(note, Stop);
        Assert.False(Assert.Single(await list.GetAsync(Stop)).HasFailedCheck);
    }
}
