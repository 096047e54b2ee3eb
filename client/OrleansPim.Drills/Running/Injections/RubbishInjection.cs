using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>
/// Simulates a bad version that repeatedly corrupts a subscriber's contacts while backups run, and then restores the earlier state from the vault.
/// </summary>
/// <param name="silos">The silos, which damage and restore the data.</param>
/// <param name="pile">The subscriber that is damaged.</param>
/// <param name="time">The clock.</param>
internal sealed class RubbishInjection(SiloGroup silos, BlobPile pile, TimeProvider time) : IInjection
{
    private const string Release = "drill+rubbish";

    /// <summary>The interval between two rounds of damage.</summary>
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(3);

    /// <summary>The margin without writes before and after the restore point.</summary>
    private static readonly TimeSpan Distance = TimeSpan.FromMilliseconds(100);

    private IReadOnlyDictionary<string, string> _before = new Dictionary<string, string>();
    private IReadOnlyDictionary<string, string> _after = new Dictionary<string, string>();
    private DateTimeOffset _since;
    private long _lastAt;
    private int _damaged;
    private int _runs;
    private bool _isDamaged;

    public IReadOnlyList<string> Targets => [BlobPile.Subscriber];

    public InjectionFindings Findings => new(0, 0, false,
    [
        new DrillCheck(
            "the corrupt data is backed up like any other change", _runs > 1, Text($"{_damaged} contact overwrites or deletions during {_runs} backup runs")),
        new DrillCheck(
            "every contact is restored from the vault to its earlier state",
            _damaged > 0 && _before.Count == _after.Count && _before.All(contact => _after.GetValueOrDefault(contact.Key) == contact.Value),
            Text($"{_before.Count(contact => _after.GetValueOrDefault(contact.Key) == contact.Value)} of {_before.Count} as before"),
            _damaged > 0 ? FailureKind.LostData : FailureKind.Other),
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _before = await pile.ListAsync(cancellationToken).ConfigureAwait(false);
        await Task.Delay(Distance, time, cancellationToken).ConfigureAwait(false);
        _since = time.GetUtcNow();
        await Task.Delay(Distance, time, cancellationToken).ConfigureAwait(false);
        await DamageAsync(cancellationToken).ConfigureAwait(false);
    }

    // Repeats the damage for as long as the fault lasts.
    public async Task<bool> IsOverAsync(CancellationToken cancellationToken)
    {
        if (time.GetElapsedTime(_lastAt) >= Interval)
            await DamageAsync(cancellationToken).ConfigureAwait(false);
        return false;
    }

    public Task InspectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task HealAsync(Action<string> say)
    {
        if (!_isDamaged)
            return;
        var moment = _since.ToString("O", CultureInfo.InvariantCulture);
        try
        {
            await silos.AskAsync(silo => silo.RestoreFromVaultAsync(BlobPile.Subscriber, new VaultRestoreOrder(moment), CancellationToken.None)).ConfigureAwait(false);
            _after = await pile.ListAsync(CancellationToken.None).ConfigureAwait(false);
            _isDamaged = false;
        }
        catch (Exception exception) when (exception is AdministrationException or DrillRefusedException)
        {
            say($"{BlobPile.Subscriber} could not be restored; run pim vault restore {BlobPile.Subscriber} --to {moment}: {exception.Message}");
        }
    }

    private async Task DamageAsync(CancellationToken cancellationToken)
    {
        _isDamaged = true;
        _lastAt = time.GetTimestamp();
        _damaged += (await silos.AskAsync(silo => silo.DamageAsync(BlobPile.Subscriber, Release, cancellationToken)).ConfigureAwait(false)).Items;
        var vault = await silos.AskAsync(silo => silo.RunVaultAsync(cancellationToken)).ConfigureAwait(false);
        if (vault.Error is null)
            _runs++;
    }

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
