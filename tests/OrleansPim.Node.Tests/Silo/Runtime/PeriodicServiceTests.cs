using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Runtime;
using OrleansPim.TestKit;
using OrleansPim.TestKit.Metering;
using OrleansPim.Tests.Silo.Diagnoses;

namespace OrleansPim.Tests.Silo.Runtime;

/// <summary>Goal: no failure of a background job stops the node. Method: a host on a fake clock, and a job whose runs end as the test says.</summary>
public sealed class PeriodicServiceTests : IDisposable
{
    private readonly TestClock _time = new();
    private readonly TestMeters _meters = new();
    private readonly RecordedLog _errors = new("OrleansPim");
    private readonly ScriptedJob _job = new();
    private readonly IHost _host;

    public PeriodicServiceTests()
    {
        var builder = Host.CreateEmptyApplicationBuilder(settings: null);
        builder.Logging.AddProvider(_errors).SetMinimumLevel(LogLevel.Error);
        builder.Services.AddSingleton<TimeProvider>(_time).AddSingleton<System.Diagnostics.Metrics.IMeterFactory>(_meters)
            .AddSingleton(_job).AddPeriodicJob<ScriptedJob>();
        _host = builder.Build();
    }

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    public void Dispose()
    {
        _host.Dispose();
        _meters.Dispose();
    }

    [Fact]
    public async Task Throwing_job_is_counted_runs_again_and_does_not_stop_the_host()
    {
        await RunAsync(new InvalidOperationException("bug"), new OperationCanceledException("timeout"), new QuorumUnavailableException("outage"));

        Assert.False(_host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping.IsCancellationRequested);
        Assert.Equal((2, 1), (Failures("unexpected"), Failures("expected")));
        Assert.Equal(2, _errors.Lines.Count);
    }

    [Fact]
    public async Task Repeated_failure_is_logged_once_until_a_run_succeeds()
    {
        await RunAsync(new IOException("first"), new IOException("second"), null, new IOException("third"));

        Assert.Equal(["first", "third"], _errors.Lines.Select(line => line.Split(' ')[^1]));
        Assert.Equal(3, Failures("unexpected"));
    }

    [Fact]
    public async Task Stop_during_a_run_is_no_failure()
    {
        await RunAsync();

        await _host.StopAsync(Stop);

        Assert.Equal((0, true), (Failures("unexpected"), _job.IsStopped));
    }

    private double? Failures(string kind) => _meters.Read("pim.background.failures", $"task={nameof(ScriptedJob)}", $"kind={kind}");

    // Returns when the run after the last outcome has started.
    private async Task RunAsync(params Exception?[] outcomes)
    {
        await _host.StartAsync(Stop);
        var run = await _job.Runs.Reader.ReadAsync(Stop);
        foreach (var outcome in outcomes)
        {
            run.SetResult(outcome);
            _time.Advance(_job.Period);
            run = await _job.Runs.Reader.ReadAsync(Stop).AsTask().WaitAsync(TimeSpan.FromMinutes(2), Stop);
        }
    }

    private sealed class ScriptedJob : IPeriodicJob
    {
        public Channel<TaskCompletionSource<Exception?>> Runs { get; } = Channel.CreateUnbounded<TaskCompletionSource<Exception?>>();

        public bool IsStopped { get; private set; }

        public TimeSpan Period => TimeSpan.FromHours(1);

        public bool RunsAtStart => true;

        public async Task RunAsync(CancellationToken cancellationToken)
        {
            var run = new TaskCompletionSource<Exception?>();
            Runs.Writer.TryWrite(run);
            if (await run.Task.WaitAsync(cancellationToken) is { } failure)
                throw failure;
        }

        public Task StopAsync() => Task.FromResult(IsStopped = true);
    }
}
