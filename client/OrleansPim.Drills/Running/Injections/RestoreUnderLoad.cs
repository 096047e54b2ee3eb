using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Catalog;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload.Phones;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>The full restore of a drill: by one process or by shards, and with realistic subscribers if the drill has any.</summary>
internal sealed class RestoreUnderLoad(DrillInjection injection, IReadOnlyList<string> regions, ILoneNode node, DrillTarget target, TimeProvider time)
    : IDisposable
{
    private readonly RealisticSubscribers _realistic = new(target, time);
    private RestoreProgress? _interrupted;
    private (int Synced, int PendingPhotos) _sample;
    private bool _hasRecovered;
    private bool _hasEnded;

    /// <summary>Whether several processes share the restore.</summary>
    public bool IsSharded => injection.Shards is not null;

    /// <summary>The verdicts.</summary>
    public IReadOnlyList<DrillCheck> Checks => [.. injection.Subscribers is null ? [] : _realistic.Checks, .. IsSharded ? CheckShards() : []];

    private string KilledShard => Text($"{injection.Shards - 1}/{injection.Shards}");

    /// <summary>Creates the realistic subscribers.</summary>
    /// <exception cref="DrillRefusedException">The node did not store their data.</exception>
    public Task PrepareAsync(CancellationToken cancellationToken) => _realistic.FillAsync(injection.Subscribers ?? 0, injection.Shards ?? 1, cancellationToken);

    /// <summary>Restores all subscribers while their phones poll, and returns when the node is ready.</summary>
    /// <param name="say">Reports progress.</param>
    /// <param name="onInterrupted">Called while phones are served although a shard is killed.</param>
    /// <returns>The error message; <see langword="null"/> on success.</returns>
    public async Task<string?> RunAsync(Action<string> say, Func<Task> onInterrupted)
    {
        using var stop = new CancellationTokenSource();
        var polling = _realistic.PollAsync(stop.Token);
        try
        {
            return await (injection.Shards is { } shards
                ? node.BringBackAsync(regions, shards, InspectAsync, CancellationToken.None)
                : node.BringBackAsync(CancellationToken.None)).ConfigureAwait(false);
        }
        finally
        {
            await stop.CancelAsync().ConfigureAwait(false);
            await polling.ConfigureAwait(false);
        }

        async Task InspectAsync()
        {
            say($"shard {KilledShard} was killed; syncing phones before it runs again");
            _sample = await _realistic.SampleAsync().ConfigureAwait(false);
            await onInterrupted().ConfigureAwait(false);
            try
            {
                var regions = await ReadRegionsAsync().ConfigureAwait(false);
                (_interrupted, _hasRecovered) = (regions.Restoring, regions.RecoveringSince is null);
            }
            catch (AdministrationException exception)
            {
                say($"could not read the progress of the restore: {exception.Message}");
            }
        }
    }

    /// <summary>Checks the result.</summary>
    /// <exception cref="AdministrationException">The node did not respond.</exception>
    public async Task VerifyAsync()
    {
        _hasEnded = (await ReadRegionsAsync().ConfigureAwait(false)) is { RecoveringSince: null, Restoring: null };
        await _realistic.CompareAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public void Dispose() => _realistic.Dispose();

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);

    private Task<RegionsReport> ReadRegionsAsync() => target.Silos.AskAsync(silo => silo.GetRegionsAsync(CancellationToken.None));

    private DrillCheck[] CheckShards() =>
    [
        new(
            "pim status names the killed shard as unfinished",
            _interrupted?.UnfinishedShards == KilledShard,
            _interrupted?.Describe() ?? "no restore was in progress after the kill"),
        new(
            "phones sync before the killed shard runs again",
            _sample.Synced == injection.Subscribers,
            Text($"{_sample.Synced} of {injection.Subscribers} realistic subscribers; {_sample.PendingPhotos} of their photos were not available yet")),
        new("the recovery ends with phase 1", _hasRecovered, _hasRecovered ? "ended before the killed shard ran again" : "not ended"),
        new("the last shard ends the restore", _hasEnded, _hasEnded ? "ended" : "not ended"),
    ];
}
