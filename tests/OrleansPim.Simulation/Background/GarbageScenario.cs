using System.Text.Json;
using Orleans.Concurrency;
using OrleansPim.Contracts.Errors;
using OrleansPim.Contracts.Identity;
using OrleansPim.Grains.Verification;
using OrleansPim.Replication.Ledger;
using OrleansPim.Simulation.Checks;
using OrleansPim.Simulation.Registers;
using OrleansPim.Simulation.Subscribers;
using OrleansPim.TestKit.Simulation;

namespace OrleansPim.Simulation.Background;

/// <summary>
/// Goal: garbage is deleted within the schedule's period, and nothing else ever is. Method: one collection a day with the real schedule and cursor. Collectors
/// are killed at any request, a region or all heads are out for a day, and the cursor is lost or forged.
/// </summary>
internal sealed class GarbageScenario(ulong seed, bool isTraced) : BackgroundScenario(seed, isTraced)
{
    private const int PageLength = 2;
    private const long HistoryLimit = 1L << 40;

    /// <summary>The days after a turn: the next run condemns, and the one after it deletes.</summary>
    private const int Delay = 2;

    private static readonly TimeSpan Day = TimeSpan.FromDays(1);

    /// <inheritdoc/>
    protected override void Play()
    {
        Fill(contacts: 0);
        Collect(isKilled: false);
        for (var subscriber = 0; subscriber < Subscribers; subscriber++)
            Abandon(subscriber);
        var (lastTurn, tampering) = (GarbageSchedule.Period.Days, Random.Chance(0.4) ? 1 + Random.Next(10) : 0);
        for (var day = 1; day <= lastTurn + Delay; day++)
        {
            Pass(Day - TimeSpan.FromTicks(World.Scheduler.Now.Ticks % Day.Ticks));
            if (day == tampering && Tamper())
                lastTurn += day;
            var isOut = day < lastTurn && Random.Chance(0.2);
            World.Network.SetOutage(Random.Next(World.Stores.Length), isOut);

            // During an outage a collection still condemns, so the head shows the remaining work. Without the head, only the cursor remembers the turn.
            if (day < lastTurn && !isOut && Random.Chance(0.2))
                World.Network.Add(new NetworkRule(IsReadOfHead));
            if (Random.Chance(0.4))
                Collect(isKilled: true);

            // The cursor may have been created by a collector that was killed, or during another region's outage, and no scrub runs here. If the outage then
            // hides its quorum, that is a second fault, and only all regions can decide it (rule V2b).
            Pass(TimeSpan.FromSeconds(1));
            var holders = Enumerable.Range(0, World.Stores.Length).Where(store => World.Vote(store, GarbageCursorStore.Name) is not null).ToList();
            if (holders.Count > 0 && holders.Count(store => !World.Network.IsCut(string.Empty, store)) < World.Quorum)
                World.Network.Heal();
            Collect(isKilled: false);
            World.Network.Heal();
            if (Photos.Exists(photo => Array.Exists(World.Stores, store => store.Peek(photo) is null)))
                throw new Violation("garbage", $"A photo that is in use was deleted on day {day}.");
        }

        if (Find(LedgerKeys.ContentPrefix).Except(Photos).ToList() is [var left, ..])
            throw new Violation("garbage", $"The abandoned upload {left.Value} is left after {lastTurn + Delay} days.");
    }

    private static bool IsReadOfHead(NetworkRequest request) =>
        request.Verb == "read" && request.Key.Value.StartsWith(LedgerKeys.HeadPrefix, StringComparison.Ordinal);

    private void Abandon(int subscriber) => Run("an upload", async process =>
    {
        await using var grain = SubscriberBook.NewGrain(process, subscriber);
        await grain.WriteChunkAsync(new Immutable<byte[]>(new byte[100]), CancellationToken.None);
        await Task.Delay(TimeSpan.FromSeconds(1), process.Clock);
    });

    // Returns whether the forgery is plausible. It then skips the turns of one day, and those subscribers wait for their next turn.
    private bool Tamper()
    {
        var kind = Random.Pick(["lost", "dated in the future", "dated today"]);
        World.Reach($"gc: cursor {kind}");
        if (kind == "lost")
        {
            LoseEverywhere(GarbageCursorStore.Name.Key);
            return false;
        }

        Run("the forgery", async process =>
        {
            var time = process.Clock.GetUtcNow() + (kind == "dated today" ? TimeSpan.Zero : 365 * Day);
            var forged = new GarbageCursor { Since = time, Started = time, HistoryLimit = HistoryLimit };
            await using var register = process.NewRegister(GarbageCursorStore.Name);
            await register.AcquireAsync(CancellationToken.None);
            await register.WriteAsync(JsonSerializer.SerializeToUtf8Bytes(forged), World.Ids.NextId(), CancellationToken.None);
        });
        return kind == "dated today";
    }

    private void Collect(bool isKilled) => Run("a collection", async process =>
    {
        if (isKilled)
        {
            process.Gate.StopAfter(1 + Random.Next(60), () =>
            {
                World.Reach("gc: killed during a run");
                process.Gate.Kill();
            });
        }

        var settings = process.NewLedgerSettings(SubscriberBook.Options);
        string? after = null;
        do
            await InsistAsync(process, async () => after = await RunPageAsync(settings, after));
        while (after is not null);
    });

    // Runs work in a process of its own, until the work ends or the process is killed.
    private void Run(string what, Func<SimulatedProcess, Task> work)
    {
        var process = World.StartProcess();
        process.Start(async () =>
        {
            await process.Supervisor.InspectAsync(CancellationToken.None);
            await work(process);
            process.Gate.Kill();
        });
        Pass(Day / 8, () => process.Gate.IsDead);
        if (!process.Gate.IsDead)
            throw new Violation("liveness", $"Not finished: {what}.");
    }

    // The steps of the silo's GarbageSweep, which itself needs Orleans.
    private async Task<string?> RunPageAsync(LedgerSettings settings, string? after)
    {
        var cursors = new GarbageCursorStore(settings);
        var (cursor, version) = await cursors.ReadAsync(CancellationToken.None);
        var (run, isStored) = cursor.Continue(after, examinesAll: false, HistoryLimit, settings.Time.GetUtcNow());
        var rest = Enumerable.Range(0, Subscribers).Select(SubscriberBook.IdOf).Where(id => string.CompareOrdinal(id.Value, run.After) > 0).ToList();
        var failed = new List<string>();
        foreach (var id in rest.Take(PageLength))
        {
            if (!await TryHandleAsync(settings, id, run.Ask(id.Value)))
                failed.Add(id.Value);
        }

        var end = rest.Count > PageLength ? rest[PageLength - 1].Value : null;
        if (isStored)
            await cursors.WriteAsync(run.Advance(end, failed, []), version, CancellationToken.None);
        return end;
    }

    private async Task<bool> TryHandleAsync(LedgerSettings settings, SubscriberId id, GarbageQuestion question)
    {
        var garbage = new SubscriberGarbage(settings) { HistoryLimit = HistoryLimit, ReadsOneCopy = true };
        try
        {
            var work = (await new GarbageSchedule(settings).FindAsync(id, question, CancellationToken.None)).Work;
            if (work == GarbageWork.None)
                return true;
            var collected = work == GarbageWork.Collect
                ? await garbage.CollectFoundAsync(id, seen: 0, SubscriberGarbage.DefaultGrace, CancellationToken.None)
                : await garbage.CollectAsync(id, SubscriberGarbage.DefaultGrace, CancellationToken.None);
            return collected.Failures.Count == 0;
        }
        catch (PimException)
        {
            World.Reach("gc: a subscriber failed");
            return false;
        }
    }
}
