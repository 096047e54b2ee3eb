using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Overwrites a subscriber's contacts in the name of a made-up software version, and reverts that version as an operator would.</summary>
/// <param name="silos">The silos whose admin API causes, lists and reverts the damage.</param>
/// <param name="pile">The subscriber that is damaged.</param>
/// <param name="time">The clock.</param>
internal sealed class ReleaseInjection(SiloGroup silos, BlobPile pile, TimeProvider time) : IInjection
{
    /// <summary>How far the silos' clocks may differ from this one.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromHours(1);

    private readonly string _release = $"drill+{time.GetUtcNow():yyyyMMddHHmmss}";
    private IReadOnlyDictionary<string, string> _before = new Dictionary<string, string>();
    private IReadOnlyDictionary<string, string> _after = new Dictionary<string, string>();
    private IReadOnlyList<string> _listed = [];
    private int _damaged;
    private bool _isDamaged;

    public IReadOnlyList<string> Targets => [BlobPile.Subscriber];

    public InjectionFindings Findings => new(0, 0, false,
    [
        new DrillCheck("exactly the subscribers that the version damaged are listed", _listed is [BlobPile.Subscriber], string.Join(", ", _listed)),
        new DrillCheck(
            "every damaged contact is restored to its state before the bad version",
            _damaged > 0 && _before.Count == _after.Count && _before.All(contact => _after.GetValueOrDefault(contact.Key) == contact.Value),
            $"{_damaged} damaged, {_before.Count(contact => _after.GetValueOrDefault(contact.Key) == contact.Value)} of {_before.Count} as before",
            FailureKind.LostData),
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _before = await pile.ListAsync(cancellationToken).ConfigureAwait(false);
        _isDamaged = true;
        var report = await silos.AskAsync(silo => silo.DamageAsync(BlobPile.Subscriber, _release, cancellationToken)).ConfigureAwait(false);
        _damaged = report.Items;
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        var since = (time.GetUtcNow() - ClockTolerance).ToString("O", CultureInfo.InvariantCulture);
        _listed = await Paging.ReadAsync(
                (string? after) => silos.AskAsync(silo => silo.GetReleasesAsync(since, after, SubscriberList.DefaultLimit, cancellationToken)),
                page => page.After)
            .SelectMany(page => page.Subscribers).Where(one => one.Releases.Any(release => release.Release == _release)).Select(one => one.Id)
            .ToListAsync(cancellationToken);
    }

    public async Task HealAsync(Action<string> say)
    {
        if (!_isDamaged)
            return;
        try
        {
            await silos.AskAsync(silo => silo.RevertAsync(BlobPile.Subscriber, _release, since: null, until: null, CancellationToken.None)).ConfigureAwait(false);
            _after = await pile.ListAsync(CancellationToken.None).ConfigureAwait(false);
            _isDamaged = false;
        }
        catch (Exception exception) when (exception is AdministrationException or DrillRefusedException)
        {
            say($"{BlobPile.Subscriber} could not be restored; run pim release revert {_release} {BlobPile.Subscriber}: {exception.Message}");
        }
    }
}
