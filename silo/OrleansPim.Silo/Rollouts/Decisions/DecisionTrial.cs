using System.Reflection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Access;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.History;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Grains.Capacity;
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

    private readonly LedgerId _ledger = new(call.Subscriber);

    /// <returns>The values by their paths; <see langword="null"/> if this version lacks the method, or the trial is incomplete.</returns>
    /// <exception cref="ReplicationException">The ledger cannot be read.</exception>
    /// <exception cref="PimException">The call has failed for a reason that is no decision.</exception>
    public async Task<Dictionary<string, string>?> RunAsync(LedgerHead head, object?[] arguments, CancellationToken cancellationToken)
    {
        var method = TrialCall.Methods.FirstOrDefault(one => one.Name == call.Method && one.GetParameters().Length == arguments.Length);
        if (method is null)
            return null;
        var settings = await CopyAsync(head, cancellationToken);
        var sent = new SentCalls();
        var values = new Dictionary<string, string>();
        using var meters = new TrialMeters();
        await using (var grain = NewGrain(settings, meters, sent))
        {
            await using var abandonment = cancellationToken.Register(grain.EndRestores);
            var outcome = await CallAsync(grain, method, arguments, cancellationToken);
            CallValues.Add(values, "result", outcome);
            var isFinished = await grain.Background.WhenIdleAsync(BackgroundTimeout, real.Time);
            if (!isFinished)
                return null;
        }

        var entries = await ReadEntriesAsync(settings, head.Sequence, cancellationToken);
        CallValues.Add(values, "entries", entries.Select(entry => EntryContent.Parser.ParseFrom(entry.Content)));
        CallValues.Add(values, "authors", entries.Select(entry => entry.Device));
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
            return method.ReturnType.GetProperty("Result")?.GetValue(task);
        }
        catch (InvalidException refusal)
        {
            return refusal.Reason;
        }
        catch (ConflictException)
        {
            return nameof(ConflictException);
        }

        // A patience would make the result depend on the speed of the silo.
        object? Complete(ParameterInfo parameter, object? argument) => argument switch
        {
            _ when parameter.ParameterType == typeof(CancellationToken) => cancellationToken,
            RestoreRequest restore => restore with { Patience = null },
            RevertRequest revert => revert with { Patience = null },
            UndoRequest undo => undo with { Patience = null },
            _ => argument,
        };
    }

    private async Task<LedgerSettings> CopyAsync(LedgerHead head, CancellationToken cancellationToken)
    {
        var regions = MemoryRegionStore.NewRegions(real.Regions.Format, real.Ids, blobs.Under);
        regions.Learn(real.Regions.Recoveries.Latest);
        var time = new StoppedClock(real.Time, call.Now);
        var settings = new LedgerSettings(regions, new TrialIds(call.Round), time, real.RegisterOptions, real.Options, "trial", NullLogger.Instance);
        await using var register = settings.NewRegister(new LedgerKeys(_ledger).Head);
        var heads = new HeadRegister(register, settings.NewBlobs(_ledger), settings) { IsNewIfMissing = true };
        await heads.OpenAsync(forWriting: true, cancellationToken);
        await heads.WriteAsync(head);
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

    private async Task<List<Entry>> ReadEntriesAsync(LedgerSettings settings, long after, CancellationToken cancellationToken)
    {
        var head = await settings.ReadHeadAsync(_ledger, cancellationToken);
        return await LedgerHistory.AggregateAsync(
            settings.NewBlobs(_ledger), head!, after, DateTimeOffset.MinValue, new List<Entry>(), Append, cancellationToken);

        static List<Entry> Append(List<Entry> all, Entry entry)
        {
            all.Add(entry);
            return all;
        }
    }
}
