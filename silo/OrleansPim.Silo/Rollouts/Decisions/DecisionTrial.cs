using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Capacity;
using OrleansPim.Grains.Holds;
using OrleansPim.Grains.Hosting;
using OrleansPim.Grains.Ledger;
using OrleansPim.Grains.Metering;
using OrleansPim.Grains.State.Format;
using OrleansPim.Grains.Subscribers;
using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Replication.Regions;
using OrleansPim.Silo.Rollouts.Trials;

namespace OrleansPim.Silo.Rollouts.Decisions;

/// <summary>Runs one call in a grain of its own, on regions in memory, and lists the result, the entries and the messages that it would send.</summary>
/// <remarks>
/// It knows no feature. The grain can reach the real service in two ways, which both only read: <see cref="TrialBlobs"/> and <see cref="TrialProxy"/>.
/// It gets no push, webhook, hold register, outbox shard or witness. Not thread-safe: all continuations on one scheduler.
/// </remarks>
internal sealed class DecisionTrial(TrialCall call, LedgerSettings real, TrialBlobs blobs, SiloServices silo, IOptions<PimGrainsOptions> options)
{
    /// <summary>A trial with more values is not compared.</summary>
    private const int MaximumValues = 20_000;

    private static readonly TimeSpan BackgroundTimeout = TimeSpan.FromSeconds(10);

    private static readonly MethodInfo[] Methods =
        [.. typeof(ISubscriberGrain).GetInterfaces().Append(typeof(ISubscriberGrain)).SelectMany(type => type.GetMethods())];

    private readonly LedgerId _ledger = new(call.Subscriber);

    /// <returns>The values by their paths; <see langword="null"/> if this version lacks the method, or the trial is incomplete.</returns>
    /// <exception cref="ReplicationException">The ledger cannot be read.</exception>
    /// <exception cref="PimException">The call has failed for a reason that is no decision.</exception>
    public async Task<Dictionary<string, string>?> RunAsync(LedgerHead head, object?[] arguments, CancellationToken cancellationToken)
    {
        var method = Array.Find(Methods, one => one.Name == call.Method && one.GetParameters().Length == arguments.Length);
        if (method is null)
            return null;
        var settings = await CopyAsync(cancellationToken);
        var sent = new SentCalls();
        var values = new Dictionary<string, string>();
        using var meters = new TrialMeters();
        await using (var grain = NewGrain(settings, meters, sent))
        {
            var outcome = await CallAsync(grain, method, arguments, cancellationToken);
            CallValues.Add(values, "result", outcome);
            var isFinished = await grain.Background.WhenIdleAsync(BackgroundTimeout, real.Time);
            if (!isFinished)
                return null;
        }

        CallValues.Add(values, "entries", await ReadEntriesAsync(settings, head.Sequence, cancellationToken));
        sent.AddTo(values);
        var isComplete = !blobs.HasFailed && !sent.HasFailedRead;
        return isComplete && values.Count <= MaximumValues ? values : null;
    }

    private async Task<object?> CallAsync(SubscriberGrain grain, MethodInfo method, object?[] arguments, CancellationToken cancellationToken)
    {
        CallContext.Import(call.Context);
        var complete = method.GetParameters().Zip(arguments, Complete).ToArray();
        try
        {
            var task = (Task)method.Invoke(grain, BindingFlags.DoNotWrapExceptions, binder: null, complete, culture: null)!;
            await task;
            return method.ReturnType.GetProperty(nameof(Task<>.Result))?.GetValue(task);
        }
        catch (InvalidException refusal)
        {
            return refusal.Reason;
        }
        catch (ConflictException)
        {
            return nameof(ConflictException);
        }

        object? Complete(ParameterInfo parameter, object? argument) => parameter.ParameterType == typeof(CancellationToken) ? cancellationToken : argument;
    }

    private async Task<LedgerSettings> CopyAsync(CancellationToken cancellationToken)
    {
        var regions = MemoryRegionStore.NewRegions(real.Regions.Format, real.Ids, blobs.Under);
        regions.Learn(real.Regions.Recoveries.Latest);
        var time = new StoppedClock(real.Time, call.Now);
        var settings = new LedgerSettings(regions, new TrialIds(call.Round), time, real.RegisterOptions, real.Options, "trial", NullLogger.Instance);
        await using var register = settings.NewRegister(new LedgerKeys(_ledger).Head);
        await register.AcquireAsync(cancellationToken);
        await register.WriteAsync(call.Head, real.Ids.NextId(), cancellationToken);
        return settings;
    }

    private SubscriberGrain NewGrain(LedgerSettings settings, TrialMeters meters, SentCalls sent)
    {
        var services = new SiloServices
        {
            FindSubscriber = other => TrialProxy.Of(silo.FindSubscriber!(other), other.Value, sent),
            Scheduling = silo.Scheduling is { } outlet ? TrialProxy.Of(outlet, "outlet", sent) : null,
        };
        var capacity = new SiloCapacity(options, meters, settings.Ids, settings.Time);
        var id = SubscriberId.Parse(call.Subscriber);
        return new SubscriberGrain(id, settings, new GrainInstruments(meters), new NoWitness(), new MembershipWatch(settings.Time), capacity, null, services);
    }

    private async Task<List<EntryContent>> ReadEntriesAsync(LedgerSettings settings, long after, CancellationToken cancellationToken)
    {
        var head = await settings.ReadHeadAsync(_ledger, cancellationToken);
        return await LedgerHistory.AggregateAsync(
            settings.NewBlobs(_ledger), head!, after, DateTimeOffset.MinValue, new List<EntryContent>(), Append, cancellationToken);

        static List<EntryContent> Append(List<EntryContent> all, Entry entry)
        {
            all.Add(EntryContent.Parser.ParseFrom(entry.Content));
            return all;
        }
    }
}
