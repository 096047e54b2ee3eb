using OrleansPim.Replication.Errors;
using OrleansPim.Replication.Ledger;
using OrleansPim.Vault.Packs;
using OrleansPim.Vault.Reading;
using OrleansPim.Vault.Sorted;
using OrleansPim.Vault.Storage;

namespace OrleansPim.Vault.Restoring;

/// <summary>One process's share of a full restore or a repair.</summary>
/// <remarks>
/// No shard begins the second phase before the first is done for all: a shard that has finished its own range takes over those on which no shard works.
/// If a recovery begins meanwhile, the work since the last completed phase is checked again.
/// </remarks>
/// <param name="vault">The vault, opened for the shard's range.</param>
/// <param name="writeBack">Restores the subscribers.</param>
/// <param name="board">The shared progress, from which an interrupted restore resumes.</param>
/// <param name="shard">The subscribers of this process.</param>
/// <param name="settings">The regions and the clock.</param>
internal sealed class ShardRestore(VaultReader vault, DeploymentWriteBack writeBack, IRestoreBoard board, IdRange shard, LedgerSettings settings)
{
    private static readonly TimeSpan WaitInterval = TimeSpan.FromSeconds(2);

    private readonly SharedProgress _progress = new(board, shard, settings);

    /// <summary>The number of equal shards, of which this is one.</summary>
    public int Shards { get; init; } = 1;

    /// <summary>The shared progress as this process last saw it, plus this process's own progress since.</summary>
    public RestoreState State => _progress.State;

    /// <summary>The pass that is running.</summary>
    public RestorePhase Phase { get; private set; }

    /// <summary>Runs both phases, as far as they are not done.</summary>
    /// <param name="onServed">Called when all subscribers are served, before the second phase.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <exception cref="ReplicationException">The regions failed; run it again.</exception>
    /// <exception cref="VaultUnavailableException">The vault or the scratch space failed; run it again.</exception>
    /// <exception cref="VaultRefusedException">The first phase is unfinished, and this vault cannot have the remaining subscribers.</exception>
    public async Task RunAsync(Func<CancellationToken, Task> onServed, CancellationToken cancellationToken)
    {
        do
        {
            await ServeAllAsync(cancellationToken);
            await onServed(cancellationToken);
        }
        while (!await TryRepairAsync([RestorePhase.Photos, RestorePhase.History], cancellationToken));
    }

    /// <summary>Runs only the repair.</summary>
    /// <inheritdoc cref="RunAsync"/>
    public async Task RepairAsync(CancellationToken cancellationToken)
    {
        do
            await _progress.ChangeAsync(static state => state, cancellationToken);
        while (!await TryRepairAsync(writeBack.IsOnlyRepair ? [RestorePhase.History] : [RestorePhase.Photos, RestorePhase.History], cancellationToken));
    }

    private async Task ServeAllAsync(CancellationToken cancellationToken)
    {
        Phase = RestorePhase.Current;
        var (keyed, created) = (await vault.Keys.ListAsync(cancellationToken), vault.View.Identity.CreatedAt);
        var newest = await FindNewestPackAsync(cancellationToken);
        await _progress.ChangeAsync(
            state => state.UseVaultThrough(newest) with
            {
                Expected = Math.Max(state.Expected, keyed.Count),
                VaultCreatedAt = state.Expected == 0 ? created : state.VaultCreatedAt,
            },
            cancellationToken);
        while (!State.Current.Covers(Shards == 1 ? shard : IdRange.All))
        {
            RefuseNewerVault(created);
            if (await ClaimAsync(cancellationToken) is not { } range)
            {
                await Task.Delay(State.Current.Covers(IdRange.All) ? TimeSpan.Zero : WaitInterval, settings.Time, cancellationToken);
            }
            else if (range == shard)
            {
                await new RangePass(RestorePhase.Current, vault, writeBack, _progress, settings.Time).TryRunAsync(range, keyed, cancellationToken);
            }
            else
            {
                await using var reader = vault.For(range);
                var pass = new RangePass(RestorePhase.Current, reader, writeBack.With(reader), _progress, settings.Time);
                await pass.TryRunAsync(range, keyed, cancellationToken);
            }
        }
    }

    // The time of the newest pack from before the restore began; later ones back up the restored regions. All users of one vault find the same pack.
    private async Task<DateTimeOffset?> FindNewestPackAsync(CancellationToken cancellationToken)
    {
        var (listing, until) = (vault.View.Listing, settings.Regions.Restore?.Since ?? DateTimeOffset.MaxValue);
        foreach (var day in listing.Days.Reverse().Where(day => day.Date <= PackFiles.DayOf(until)))
        {
            if ((await listing.ReadAsync(day, cancellationToken)).LastOrDefault(pack => pack.Name.Time <= until) is { } newest)
                return newest.Name.Time;
        }

        return null;
    }

    // A vault created after the restore began has only the subscribers restored so far. Ending the phase with it would make all others unknown ids.
    private void RefuseNewerVault(DateTimeOffset created)
    {
        if (settings.Regions.Restore is { } restore && created > restore.Since && State.VaultCreatedAt != created)
        {
            throw new VaultRefusedException(
                FormattableString.Invariant($"The vault {vault.View.Store.Place} was created at {created:u}, after the restore began, so it lacks the ")
                + "subscribers that are not restored yet. Resume with the earlier vault, or a copy of it. If none exists, see pim vault give-up.");
        }
    }

    private async Task<IdRange?> ClaimAsync(CancellationToken cancellationToken)
    {
        if (Shards == 1)
            return shard;
        await _progress.ChangeAsync(state => state.ClaimNext(shard, Shards, settings.Time.GetUtcNow()), cancellationToken);
        return State.Claims.FirstOrDefault(claim => claim.Shard == shard)?.Range;
    }

    // Returns false if a recovery has begun meanwhile.
    private async Task<bool> TryRepairAsync(RestorePhase[] phases, CancellationToken cancellationToken)
    {
        var (recovery, pending) = (State.Recovery, 0L);
        await _progress.ChangeAsync(state => state.Leave(shard, pending: 0), cancellationToken);
        var ids = State.History.Covers(shard) ? [] : await RegionSubscribers.ListAsync(settings, shard, cancellationToken);
        foreach (var phase in phases)
        {
            Phase = phase;
            var pass = new RangePass(phase, vault, writeBack, _progress, settings.Time);
            if (State.Recovery != recovery || !await pass.TryRunAsync(shard, ids, cancellationToken))
                return false;
            pending = pass.Pending;
        }

        writeBack.ThrowIfAnyFailed();
        await _progress.ChangeAsync(state => state.Recovery == recovery ? state.Leave(shard, pending) : state, cancellationToken);
        return State.Recovery == recovery;
    }
}
