using System.IO.Pipelines;
using Microsoft.AspNetCore.Connections;
using Orleans.Configuration;
using OrleansPim.Contracts.Errors;

namespace OrleansPim.Silo.Faults;

/// <summary>Cuts this silo off from the other silos, for a drill. Its gateways and regions still reach it. The fault ends on request or on expiry.</summary>
/// <remarks>No byte passes in either direction, and no connection is closed, as when a network drops all packets. Thread-safe.</remarks>
internal sealed partial class PartitionFault : IDisposable
{
    private readonly Lock _gate = new();
    private readonly ILogger<PartitionFault> _logger;
    private readonly ITimer _timer;
    private volatile TaskCompletionSource? _end;

    public PartitionFault(TimeProvider time, ILogger<PartitionFault> logger)
    {
        _logger = logger;
        _timer = time.CreateTimer(_ => Heal(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
    }

    public bool IsActive => _end is not null;

    private Task Healed => _end?.Task ?? Task.CompletedTask;

    /// <summary>Lets the fault reach a silo's connections with other silos.</summary>
    public static void AddTo(ISiloBuilder silo) => silo.Services.AddOptions<SiloConnectionOptions>().Configure<PartitionFault>((connections, fault) =>
    {
        connections.ConfigureSiloInboundConnection(fault.Attach);
        connections.ConfigureSiloOutboundConnection(fault.Attach);
    });

    /// <exception cref="InvalidException">The duration is out of range.</exception>
    public void Inject(TimeSpan duration)
    {
        if (duration < TimeSpan.FromSeconds(1) || duration > FaultInjector.MaximumDuration)
            throw new InvalidException(InvalidReason.Limit, $"A fault must last 1 to {FaultInjector.MaximumDuration.TotalSeconds:0} seconds.");
        lock (_gate)
        {
            _end ??= new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            _timer.Change(duration, Timeout.InfiniteTimeSpan);
        }

        LogInjected(duration);
    }

    public void Heal()
    {
        lock (_gate)
        {
            if (_end is null)
                return;
            _end.SetResult();
            _end = null;
        }

        LogHealed();
    }

    public void Dispose() => _timer.Dispose();

    private void Attach(IConnectionBuilder connection) => connection.Use(next => context =>
    {
        context.Transport = new Transport(new HeldReader(context.Transport.Input, this), new HeldWriter(context.Transport.Output, this));
        return next(context);
    });

    [LoggerMessage(5580, LogLevel.Warning, "Fault injected: this silo is cut off from the other silos for at most {Duration}.")]
    private partial void LogInjected(TimeSpan duration);

    [LoggerMessage(5581, LogLevel.Warning, "Injected fault healed: this silo reaches the other silos again.")]
    private partial void LogHealed();

    private sealed record Transport(PipeReader Input, PipeWriter Output) : IDuplexPipe;

    private sealed class HeldReader(PipeReader inner, PartitionFault fault) : PipeReader
    {
        public override async ValueTask<ReadResult> ReadAsync(CancellationToken cancellationToken)
        {
            var read = await inner.ReadAsync(cancellationToken);
            if (!read.IsCanceled)
                await fault.Healed.WaitAsync(cancellationToken);
            return read;
        }

        public override bool TryRead(out ReadResult result)
        {
            result = default;
            return fault.Healed.IsCompleted && inner.TryRead(out result);
        }

        public override void AdvanceTo(SequencePosition consumed) => inner.AdvanceTo(consumed);

        public override void AdvanceTo(SequencePosition consumed, SequencePosition examined) => inner.AdvanceTo(consumed, examined);

        public override void CancelPendingRead() => inner.CancelPendingRead();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }

    private sealed class HeldWriter(PipeWriter inner, PartitionFault fault) : PipeWriter
    {
        public override async ValueTask<FlushResult> FlushAsync(CancellationToken cancellationToken)
        {
            await fault.Healed.WaitAsync(cancellationToken);
            return await inner.FlushAsync(cancellationToken);
        }

        public override void Advance(int bytes) => inner.Advance(bytes);

        public override Memory<byte> GetMemory(int sizeHint = 0) => inner.GetMemory(sizeHint);

        public override Span<byte> GetSpan(int sizeHint = 0) => inner.GetSpan(sizeHint);

        public override void CancelPendingFlush() => inner.CancelPendingFlush();

        public override void Complete(Exception? exception = null) => inner.Complete(exception);
    }
}
