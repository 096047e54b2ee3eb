using System.Globalization;
using System.Security.Cryptography;
using OrleansPim.Benchmarks.Vaults;
using OrleansPim.Contracts.Content;
using OrleansPim.Replication;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Storage;
using Spectre.Console;

namespace OrleansPim.Benchmarks.Disaster;

/// <summary>The loss of all regions: ages a vault for a year, restores it into new regions, syncs phones, forces a recovery, and prunes a month.</summary>
/// <param name="subscribers">The number of subscribers.</param>
/// <param name="kept">The folder of the aged vault and its sample history.</param>
/// <param name="work">The folder for everything else.</param>
/// <param name="server">The buckets of the vault and the new regions.</param>
/// <param name="stop">Stops it.</param>
internal sealed class DisasterBenchmark(int subscribers, string kept, string work, BucketServer server, CancellationToken stop)
{
    public const int DefaultSubscribers = 200;
    public const string Usage = "disaster [--subscribers N] [--keep FOLDER] [--port PORT] [--until Ageing|Current|History]: N is 2 or more, "
        + "FOLDER keeps the aged vault for later runs, and the S3 server listens on PORT.";
    private const int PhotoSubscribers = 4;
    private const int PhotosEach = 16;
    private const int ChunksPerPhoto = 3;

    /// <summary>The last step to run; <see langword="null"/> for all.</summary>
    private string? Until { get; init; }

    private string VaultPath => Path.Combine(kept, "vault");

    /// <returns>The exit code: 2 if the arguments are wrong.</returns>
    public static async Task<int> RunAsync(string[] arguments, CancellationToken cancellationToken)
    {
        var (subscribers, keep, until, port) = (DefaultSubscribers, default(string), default(string), (ushort)0);
        foreach (var option in arguments.Chunk(2))
        {
            if (option is ["--keep", var folder])
            {
                keep = Path.GetFullPath(folder);
            }
            else if (option is ["--until", "Ageing" or nameof(StepKind.Current) or nameof(StepKind.History)])
            {
                until = option[1];
            }
            else if (option is ["--port", var text] && ushort.TryParse(text, CultureInfo.InvariantCulture, out var parsed))
            {
                port = parsed;
            }
            else if (option is not ["--subscribers", var number] || !int.TryParse(number, CultureInfo.InvariantCulture, out subscribers) || subscribers < 2)
            {
                AnsiConsole.WriteLine(Usage);
                return 2;
            }
        }

        var work = Directory.CreateTempSubdirectory("orleanspim-benchmark-");
        try
        {
            await using var server = new BucketServer(Path.Combine(work.FullName, "buckets"), port);
            await server.StartAsync(cancellationToken);
            var kept = Path.Combine(keep ?? work.FullName, $"aged-{subscribers}");
            await new DisasterBenchmark(subscribers, kept, work.FullName, server, cancellationToken) { Until = until }.RunAsync();
            return 0;
        }
        finally
        {
            work.Delete(recursive: true);
        }
    }

    private async Task RunAsync()
    {
        AnsiConsole.MarkupLineInterpolated($"[bold]disaster[/]: {subscribers:N0} subscribers, {DisasterStep.Distance.TotalMilliseconds} ms for each request");
        var (history, tests) = await AgeAsync();
        await DescribeAsync(history, tests);
        if (Until == "Ageing")
            return;

        var report = new DisasterReport(subscribers, tests);
        server.VaultPath = VaultPath;
        var current = await MeasureAsync(StepKind.Current, server.Endpoint, subscribers);
        await CheckPhonesAsync(history);
        report.PrintFirstPhase(current);
        if (Until == nameof(StepKind.Current))
            return;

        var older = await MeasureAsync(StepKind.History, server.Endpoint, subscribers);
        await CheckPhonesAsync(history);
        if (Until is null)
        {
            var comparison = await MeasureAsync(StepKind.Comparison, server.Endpoint, subscribers);
            var catchUp = await MeasureAsync(StepKind.CatchUp, server.Endpoint, subscribers);
            report.PrintRecovery("the regions lack nothing", comparison);
            report.PrintRecovery("only the vault has the subscribers", catchUp);
        }

        report.PrintSecondPhase(older, await MeasurePhotosAsync());
        if (Until is null)
            report.PrintUpkeep(await MeasureAsync(StepKind.Prune, VaultPath, subscribers));
    }

    private async Task<(SampleHistory History, TestFigures Tests)> AgeAsync()
    {
        // The sample is written last, so it marks a vault whose ageing has ended.
        var (sample, vault) = (Path.Combine(kept, "sample"), new MeasuredVault(VaultPath));
        var (isAged, today) = (File.Exists(sample), new DateTimeOffset(TimeProvider.System.GetUtcNow().UtcDateTime.Date, TimeSpan.Zero));
        if (!isAged && Directory.Exists(VaultPath))
            Directory.Delete(VaultPath, recursive: true);
        var history = isAged
            ? SampleHistory.Parse(await File.ReadAllBytesAsync(sample, stop))
            : SampleHistory.Import(today.AddDays(-SampleHistory.Days).AddHours(1)).WithYear();
        var deployment = (await VaultIdentity.ReadAsync(vault, stop))?.Deployment ?? new RandomIdSource().NextId();

        using var scratch = ScratchSpace.In(work);
        await using var regions = new VaultedRegions(Path.Combine(work, "regions"));
        await regions.FormAsync(deployment, stop);
        regions.Settings.Regions.Learn(latest: null);
        var ageing = new VaultAgeing(vault, regions, history, subscribers);
        await using var writer = await ageing.OpenAsync(deployment, scratch, stop);
        if (!isAged)
        {
            await ageing.RunAsync(writer, scratch, stop);
            await File.WriteAllBytesAsync(sample, history.ToBytes(), stop);
        }

        (vault.Distance, vault.Overlay) = (DisasterStep.Distance, new VaultFolder(Path.Combine(work, "test-overlay")));
        return (history, await ageing.MeasureTestsAsync(writer, scratch, stop));
    }

    private async Task DescribeAsync(SampleHistory history, TestFigures tests)
    {
        AnsiConsole.WriteLine($"Each has {history.State.ItemCount:N0} items and {history.Entries.Count:N0} entries. Bases are {tests.BaseAge:0.0} days old.");
        foreach (var folder in new[] { "packs", "runs", "run-files", "bases" })
        {
            var files = await new VaultFolder(VaultPath).ListAsync(folder, stop);
            AnsiConsole.WriteLine($"  {folder}: {files.Count:N0} files, {files.Sum(file => file.Length) / subscribers:N0} bytes per subscriber");
        }
    }

    private async Task<StepFigures> MeasureAsync(StepKind kind, string place, int count)
    {
        var step = await DisasterStep.MeasureAsync(kind, place, work, count, stop);
        AnsiConsole.WriteLine(
            $"{kind}: {step.Elapsed.TotalSeconds:0.0} s, {step.Cpu.TotalSeconds:0.0} s of CPU, {step.Requests.Regions:N0} region requests; "
            + $"vault: {step.Requests.Vault}, {step.Requests.Vault.ReadBytes / 1e6:N0} MB read");
        return step;
    }

    private async Task CheckPhonesAsync(SampleHistory history)
    {
        using var regions = new BucketRegions(server.Endpoint);
        await regions.FormAsync((await VaultIdentity.RequireAsync(new VaultFolder(VaultPath), stop)).Deployment, stop);
        var loaded = await new PhoneCheck(regions.Settings, history).RunAsync(subscribers, stop);
        AnsiConsole.WriteLine($"  All {subscribers:N0} heads accept the newest old token. {loaded} ledgers were loaded: older tokens and all items are right.");
    }

    private async Task<PhotoFigures> MeasurePhotosAsync()
    {
        var (vault, now) = (new MeasuredVault(Path.Combine(work, "photos")), TimeProvider.System.GetUtcNow().AddHours(-1));
        var identity = await VaultIdentity.CreateAsync(vault, new RandomIdSource().NextId(), now, stop);
        var (history, packs) = (SampleHistory.Import(now), new GeneratedPacks(vault, identity.Deployment, PhotoSubscribers));
        await packs.WriteAsync(history.Entries, [], stop);
        for (var photo = 0; photo < PhotosEach; photo++)
        {
            List<byte[]> chunks = [.. Enumerable.Range(0, ChunksPerPhoto).Select(_ => RandomNumberGenerator.GetBytes(ContentReference.ChunkLength))];
            history.AddPhoto(now, chunks);
            await packs.WriteAsync([history.Entries[^1]], chunks, stop);
        }

        server.Clear();
        server.VaultPath = vault.Place;
        await DisasterStep.MeasureAsync(StepKind.Current, server.Endpoint, work, PhotoSubscribers, stop);
        var bytes = (long)PhotoSubscribers * PhotosEach * ChunksPerPhoto * ContentReference.ChunkLength;
        return new PhotoFigures(bytes, await MeasureAsync(StepKind.History, server.Endpoint, PhotoSubscribers));
    }
}

/// <summary>The second phase of a few subscribers that have photos, and the bytes of all those photos.</summary>
internal sealed record PhotoFigures(long Bytes, StepFigures Step);
