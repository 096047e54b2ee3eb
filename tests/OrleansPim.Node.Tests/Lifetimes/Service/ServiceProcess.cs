using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Tests.Lifetimes.Service;

/// <summary>One process of the service, run in this one. Like a real process, it may wait for its regions, refuse to start, or end by itself.</summary>
internal sealed class ServiceProcess : IAsyncDisposable
{
    private readonly Task _run;
    private volatile bool _hasStarted;

    /// <summary>Begins the start, and does not wait for it.</summary>
    public ServiceProcess(PimNode node)
    {
        Node = node;
        _run = RunAsync();
    }

    public PimNode Node { get; }

    public bool HasEnded => _run.IsCompleted;

    public bool IsServing => _hasStarted && !HasEnded;

    /// <summary>The admin API, which a member of a cluster opens before it has a quorum; <see langword="null"/> while it is closed.</summary>
    public Uri? Administration => HasEnded ? null : Node.Services.GetRequiredService<AdministrationServer>().Address;

    /// <summary>What it printed when it ended by itself.</summary>
    public string? Refusal { get; private set; }

    public async ValueTask DisposeAsync()
    {
        Node.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        try
        {
            await _run;
        }
        finally
        {
            await Node.DisposeAsync();
        }
    }

    private async Task RunAsync()
    {
        try
        {
            await Node.StartAsync(Node.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping);
            _hasStarted = true;
            await Node.WaitAsync();
        }
        catch (StartRefusedException refusal)
        {
            Refusal = refusal.Message;
        }
    }
}
