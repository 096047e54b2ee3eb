using System.Globalization;
using OrleansPim.Benchmarks.Vaults;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Intake;
using OrleansPim.Vault.Notes;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Rehearsing;
using OrleansPim.Vault.Runs;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>The vault process before the disaster: its merger writes the runs and its restore tests write the bases, on a clock that is set.</summary>
internal sealed class VaultAgeing
{
    /// <summary>A base is renewed in every second round of 14 days. Earlier bases would be replaced anyway, so tests run only in the last days.</summary>
    private const int BaseDays = 28;

    /// <summary>The most subscribers that one step of the restore tests takes together.</summary>
    private const int Batch = 32;
    private static readonly TimeSpan BackupInterval = TimeSpan.FromMinutes(5);

    private readonly MeasuredVault _vault;
    private readonly VaultedRegions _regions;
    private readonly SampleHistory _history;
    private readonly SetClock _clock;
    private readonly SourceRegions _source;
    private readonly List<LedgerId> _order;

    public VaultAgeing(MeasuredVault vault, VaultedRegions regions, SampleHistory history, int subscribers)
    {
        (_vault, _regions, _history, _clock) = (vault, regions, history, new SetClock { Now = history.Entries[^1].Time.AddHours(1) });
        (_source, _order) = (new SourceRegions(regions.Settings, history), [.. DisasterStep.InOrder(subscribers)]);
    }

    private LedgerSettings Settings => _regions.Settings with { Time = _clock };

    /// <summary>Starts the vault process on an empty or an aged vault.</summary>
    public Task<VaultWriter> OpenAsync(Guid deployment, ScratchSpace scratch, CancellationToken cancellationToken) =>
        VaultWriter.OpenAsync(Settings, _vault, deployment, scratch, cancellationToken);

    /// <summary>Plays the year. It ends an hour before midnight, so the last day has no run.</summary>
    public async Task RunAsync(VaultWriter writer, ScratchSpace scratch, CancellationToken cancellationToken)
    {
        var packs = new GeneratedPacks(_vault, writer.Index.Identity.Deployment, _order.Count) { OnWritten = writer.Index.Add };
        var (merger, merging) = (new RunMerger(_vault, scratch, _clock), Task.FromResult(0));
        var (imported, note) = (_history.Entries.Count - (SampleHistory.Days * SampleHistory.ChangesPerDay), default(RehearsalNote));

        // The first bases would all be written at once. A budget of one read for each step spreads their ages, as in a vault that has had bases for long.
        writer.RestoreTestReadsPerDay = 1 / BackupInterval.TotalDays;
        await packs.WriteAsync([.. _history.Entries.Take(imported)], [], cancellationToken);
        foreach (var (day, changes) in _history.Entries.Skip(imported).Chunk(SampleHistory.ChangesPerDay).Index())
        {
            foreach (var change in changes)
                await packs.WriteAsync([change], [], cancellationToken);
            await merging;
            _clock.Now = changes[^1].Time.AddHours(1);
            merging = merger.RunAsync(cancellationToken);

            // Batches end where they will, so half a day's share keeps the average age at half of the period.
            var due = day == SampleHistory.Days - 1 ? _order.Count : _order.Count * (day + 1 - SampleHistory.Days + BaseDays - 0.5) / BaseDays;
            while (CountTested(note) < due)
            {
                await merging;
                note = await TestAsync(writer, CountTested(note), cancellationToken);
            }

            if (day % (due > 0 ? 7 : 60) == 0)
                AnsiConsole.WriteLine($"  day {day + 1}: {CountTested(note)} bases, {Environment.CpuUsage.TotalTime.TotalSeconds:0} s of CPU");
        }

        await merging;
        writer.RestoreTestReadsPerDay = double.PositiveInfinity;
        await (note! with { WrittenAt = _clock.Now.AddSeconds(1) }).WriteAsync(_vault, packs.Keys.Seals, cancellationToken);
    }

    /// <summary>Measures the first steps of the next round, which have the oldest bases and so the most runs to read.</summary>
    public async Task<TestFigures> MeasureTestsAsync(VaultWriter writer, ScratchSpace scratch, CancellationToken cancellationToken)
    {
        await using var reader = await VaultReader.OpenAsync(_vault, scratch, IdRange.All, cancellationToken);
        var bases = reader.View.Bases;
        var age = _order.Average(id => (_clock.Now - bases.OldestIn(IdRange.Of(id.Value))!.Value).TotalDays);

        // The reader is kept for four hours, so the first test opens the runs for the later ones.
        await FillAsync(writer, 0, cancellationToken);
        await TestAloneAsync(_order[0]);
        var alone = await CountAsync(() => TestAloneAsync(_order[1]));

        var first = CountTested(await TestAsync(writer, 0, cancellationToken)) % _order.Count;
        await FillAsync(writer, first, cancellationToken);
        var end = 0;
        var batch = await CountAsync(async () => end = CountTested(await TestAsync(writer, first, cancellationToken)));
        return new TestFigures(age, alone, batch, end - first, writer.EstimateRestore()!);

        Task TestAloneAsync(LedgerId id) => new RangeRehearsal(ReadOnlyRegions.Of(Settings), reader, writer.Index)
            .RunAsync(IdRange.Of(id.Value), [id.Value], writesBase: false, cancellationToken);
    }

    private async Task<TestRequests> CountAsync(Func<Task> test)
    {
        var before = _vault.Requests;
        _regions.Reset();
        await test();
        return new TestRequests(_vault.Requests.Add(before, factor: -1), _regions.Counts.Reads);
    }

    private int CountTested(RehearsalNote? note)
    {
        var reached = note?.Reached is { } mark ? long.Parse(mark[1..], NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture) : 0;
        return reached == 0 ? 0 : _order.Count(id => IdRange.PositionOf(id.Value) < reached);
    }

    private async Task FillAsync(VaultWriter writer, int first, CancellationToken cancellationToken)
    {
        foreach (var id in _order.Skip(first).Take(Batch))
            await _source.FillAsync(id, writer.Index.Tips.Of(id).Tip, cancellationToken);
    }

    private async Task<RehearsalNote> TestAsync(VaultWriter writer, int first, CancellationToken cancellationToken)
    {
        await FillAsync(writer, first, cancellationToken);
        var note = await writer.RehearseAsync(BackupInterval, cancellationToken);
        return note.Differing.Count == 0 ? note : throw new InvalidOperationException($"A restore test failed: {note.Differing.First()}");
    }
}

/// <summary>What restore tests cost, and what the vault process concludes from them.</summary>
/// <param name="BaseAge">The average age of a subscriber's base, in days.</param>
/// <param name="Alone">One subscriber's test, as in a small deployment.</param>
/// <param name="Batch">The test of a batch, with its new base, as in a large deployment.</param>
/// <param name="BatchSize">The subscribers in that batch.</param>
/// <param name="Work">The vault process's estimate of a full restore.</param>
internal sealed record TestFigures(double BaseAge, TestRequests Alone, TestRequests Batch, int BatchSize, RestoreWork Work);

internal sealed record TestRequests(VaultRequests Vault, int RegionReads);

/// <summary>A clock whose date is set. Its timers and timestamps are real.</summary>
internal sealed class SetClock : TimeProvider
{
    public DateTimeOffset Now { get; set; }

    public override DateTimeOffset GetUtcNow() => Now;
}
