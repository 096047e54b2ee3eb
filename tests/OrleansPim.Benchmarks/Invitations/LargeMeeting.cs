using OrleansPim.Benchmarks.Phones;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload.Phones;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Invitations;

/// <summary>Measures the invitations, replies and quiet updates of one meeting whose guests are subscribers, while a bystander's phone polls.</summary>
internal sealed class LargeMeeting(PhoneNode node, Colleague bystander, Colleague[] everybody, CancellationToken cancellationToken)
{
    private const double MiB = 1024 * 1024;
    private const string Messages = "pim_scheduling_messages_total";
    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(500), Patience = TimeSpan.FromMinutes(5);

    private readonly Table _table = new Table().AddColumns(
        "step", "answered ms", "sent by then", "delivered", "deferred", "all after s", "region reads", "writes", "bytes read", "memory kept", "CPU ms",
        "heap MiB", "polls served", "slowest poll ms");

    private static TimeProvider Time => TimeProvider.System;

    public static async Task RunAsync(PhoneNode node, InvitationsOptions options, CancellationToken cancellationToken)
    {
        string[] ids = ["bystander", Colleague.Friend, "stranger", .. Enumerable.Range(0, options.Guests).Select(number => $"guest-{number}")];
        var all = await Colleague.AddAsync(node, ids, options, cancellationToken);
        if (options.IsDistant)
            await node.DelayRegionsAsync([TimeSpan.FromMilliseconds(20), TimeSpan.FromMilliseconds(45), TimeSpan.FromMilliseconds(180)], cancellationToken);
        await new LargeMeeting(node, all[0], all[1..], cancellationToken).RunAsync(friend: all[1], stranger: all[2], guests: all[3..]);
    }

    private static double Delivered(MetricSamples metrics) => metrics.Sum(Messages, "result=\"delivered\"");

    private async Task RunAsync(Colleague friend, Colleague stranger, Colleague[] guests)
    {
        var addresses = Array.ConvertAll(guests, guest => guest.Address);
        await bystander.PollAsync(cancellationToken);
        await MeasureAsync("PUT without guests", 0, friend.PutOrdinaryAsync);
        await MeasureAsync("a stranger invites", guests.Length, () => stranger.InviteAsync(addresses));
        await MeasureAsync("a contact invites", guests.Length, () => friend.InviteAsync(addresses));
        var acceptances = await Task.WhenAll(guests.Select(guest => guest.PrepareAcceptanceAsync()));
        await MeasureAsync("all accept at once", guests.Length, () => Task.WhenAll(acceptances.Select(accept => accept())));

        // The guest who replied last already has all answers.
        await MeasureAsync("quiet updates", guests.Length - 1, () => Task.CompletedTask);
        AnsiConsole.Write(_table);
        AnsiConsole.WriteLine("Reads, writes, bytes, memory and CPU are per message, and include the bystander and the node's background work.");
        AnsiConsole.WriteLine("The heap is the largest that a collection left during the step.");
    }

    private async Task MeasureAsync(string step, int messages, Func<Task> request)
    {
        await ColdCost.EvictAsync(node, Array.ConvertAll(everybody, one => one.Polling), cancellationToken);
        await Task.Delay(2 * PollInterval, Time, cancellationToken);
        var heap = await node.MeasureHeapAsync(cancellationToken);
        var (before, processor, start) = (await node.ReadMetricsAsync(cancellationToken), node.Process.ProcessorTime, Time.GetTimestamp());
        var answering = AnswerAsync();
        var (after, polls, peak) = (before, new List<PhoneTurn>(), 0.0);
        do
        {
            polls.Add(await PhoneTurn.RunAsync(() => bystander.PollAsync(cancellationToken), Time));
            await Task.Delay(PollInterval, Time, cancellationToken);
            after = await node.ReadMetricsAsync(cancellationToken);
            peak = Math.Max(peak, after.Sum("dotnet_gc_last_collection_heap_size_bytes"));
        }
        while (!answering.IsFaulted && (!answering.IsCompleted || Delivered(after) - Delivered(before) < messages) && Time.GetElapsedTime(start) < Patience);

        var (elapsed, used, count) = (Time.GetElapsedTime(start), node.Process.ProcessorTime - processor, Math.Max(1, messages));
        var (latency, early) = await answering;
        _table.AddRow(
            step, $"{latency.TotalMilliseconds:0}", $"{early:0}", $"{Delivered(after) - Delivered(before):0}", $"{Rise(Messages, "result=\"deferred\""):0}",
            $"{elapsed.TotalSeconds:0.0}", $"{Rise("pim_replica_ops_total", "op=\"read\"") / count:0.0}",
            $"{Rise("pim_replica_ops_total", "op=\"write\"") / count:0.0}", $"{Rise("pim_replica_bytes_total", "op=\"read\"", "cause=\"phone\"") / count:N0}",
            $"{(await node.MeasureHeapAsync(cancellationToken) - heap) / count:N0}", $"{used.TotalMilliseconds / count:0}", $"{peak / MiB:0}",
            $"{polls.Count(poll => poll.IsServed)} of {polls.Count}", $"{polls.Max(poll => poll.Duration.TotalMilliseconds):0}");

        double Rise(string name, params string[] labels) => after.Sum(name, labels) - before.Sum(name, labels);

        async Task<(TimeSpan Latency, double Delivered)> AnswerAsync()
        {
            await request();
            return (Time.GetElapsedTime(start), Delivered(await node.ReadMetricsAsync(cancellationToken)) - Delivered(before));
        }
    }
}
