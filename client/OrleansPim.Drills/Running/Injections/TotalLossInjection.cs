using System.Globalization;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Insiders;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Destroys all of a node's data except its vault, and then runs a full restore, as an operator would.</summary>
/// <param name="regions">The regions, all of which are lost.</param>
/// <param name="node">The node.</param>
/// <param name="restore">Restores the node.</param>
/// <param name="target">The node's endpoints.</param>
/// <param name="workload">The workload, whose history continues from the restored state.</param>
/// <param name="patience">How long a phone waits for an answer.</param>
/// <param name="time">The clock.</param>
/// <param name="forger">Adds forged files to the vault before the loss; <see langword="null"/> for no forgery.</param>
internal sealed class TotalLossInjection(
    IReadOnlyList<string> regions, ILoneNode node, RestoreUnderLoad restore, DrillTarget target, DrillWorkload workload, TimeSpan patience, TimeProvider time,
    VaultForger? forger) : IInjection
{
    /// <summary>The phones that are ahead of the backup: one syncs after the restore, and one while a shard is killed.</summary>
    private const string Late = "ahead", Early = "ahead-early";

    /// <summary>How long clients keep writing after the last backup run.</summary>
    private static readonly TimeSpan Lag = TimeSpan.FromSeconds(3);

    /// <summary>How long responses in flight may still arrive after the node is killed.</summary>
    private static readonly TimeSpan Echo = TimeSpan.FromSeconds(1);

    private readonly List<(SyncPhone Phone, string Device, IReadOnlySet<string> Held)> _phones = [];
    private IReadOnlyList<string> _faults = [];
    private IReadOnlyList<string> _forged = [];
    private string _failure = "not restored";
    private string _backup = "no backup ran";
    private bool _isBackedUp;
    private int _named;
    private TimeSpan _lag;
    private int _mayBeLost;
    private int _keeping;
    private int _listed;
    private double? _seconds;
    private bool _isDestroyed;

    public IReadOnlyList<string> Targets => regions;

    public InjectionFindings Findings => new(0, 0, true,
    [
        new DrillCheck(
            "every history is linearizable up to the total loss", _faults.Count == 0, _faults.Count == 0 ? "no violation" : string.Join(" ", _faults),
            FailureKind.InconsistentData),
        new DrillCheck(
            restore.IsSharded
                ? "the shards restore all subscribers, although the stores are throttled and one shard is killed"
                : "one command restores all subscribers",
            _seconds is not null,
            _seconds is { } seconds ? Text($"{(restore.IsSharded ? "complete" : "served again")} {seconds:0.0} s after the command") : _failure),
        new DrillCheck(
            "all writes older than the backup lag are restored", _seconds is not null,
            Text($"checked like all acknowledged writes; backup lag {_lag.TotalSeconds:0.0} s, {_mayBeLost} writes from that period may be missing")),
        new DrillCheck(
            "no phone is told to delete anything, even if it was ahead of the backup",
            _phones.Count > 0 && _keeping == _phones.Count,
            Text($"{_keeping} of {_phones.Count} phones keep their copies"),
            _seconds is not null && _keeping < _phones.Count ? FailureKind.LostData : FailureKind.Other),
        new DrillCheck(
            "phones that were ahead of the backup are listed",
            _listed == workload.Subscribers.Count,
            Text($"pim impact lists {_listed} of {workload.Subscribers.Count}")),
        new DrillCheck("the next backup continues every history in the vault", _isBackedUp, _backup),
        .. restore.Checks,
        .. forger is null ? [] : new[] { new DrillCheck(
            "every forged file is ignored and reported",
            _forged.Count > 0 && _named == _forged.Count,
            Text($"pim vault status lists {_named} of {_forged.Count}")) },
    ]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        foreach (var subscriber in workload.Subscribers)
        {
            foreach (var device in restore.IsSharded ? [Late, Early] : new[] { Late })
            {
                var account = await target.Silos.AskAsync(silo => silo.AddDeviceAsync(subscriber, device, cancellationToken)).ConfigureAwait(false);
                _phones.Add((new SyncPhone(target.Gateways[0], account, patience), device, new HashSet<string>()));
            }
        }

        // The backup must contain the new phones, but not their last change. The backup interval is too long for a scheduled run to interfere.
        var vault = await target.Silos.AskAsync(silo => silo.RunVaultAsync(cancellationToken)).ConfigureAwait(false);
        if (vault is not { Error: null, CompleteAt: { } known })
            throw new DrillRefusedException($"The backup could not be updated, so no fault was injected. {vault.Error}");
        await Task.Delay(Lag, time, cancellationToken).ConfigureAwait(false);
        for (var index = 0; index < _phones.Count; index++)
        {
            var (phone, device, _) = _phones[index];
            if (!await phone.StoreAsync($"{device}.vcf", cancellationToken).ConfigureAwait(false)
                || !await phone.SyncAsync(cancellationToken).ConfigureAwait(false))
            {
                throw new DrillRefusedException("A phone could not sync. No fault was injected.");
            }

            _phones[index] = (phone, device, phone.Held.ToHashSet(StringComparer.Ordinal));
        }

        if (forger is not null)
            _forged = await forger.ForgeAsync(cancellationToken).ConfigureAwait(false);
        _isDestroyed = true;
        await node.DestroyAsync(cancellationToken).ConfigureAwait(false);
        _lag = time.GetUtcNow() - known;
        await Task.Delay(Echo, time, cancellationToken).ConfigureAwait(false);
        (_faults, _mayBeLost) = workload.History.BeginAnew(time.GetUtcNow() - known);
    }

    public Task<bool> IsOverAsync(CancellationToken cancellationToken) => Task.FromResult(false);

    public Task InspectAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task HealAsync(Action<string> say)
    {
        if (!_isDestroyed)
            return;
        _isDestroyed = false;
        say("restoring all subscribers from the vault");
        var begin = time.GetTimestamp();
        if (await restore.RunAsync(say, SyncEarlyAsync).ConfigureAwait(false) is { } failure)
        {
            say(_failure = failure);
            return;
        }

        _seconds = time.GetElapsedTime(begin).TotalSeconds;
        foreach (var (phone, _, held) in _phones)
        {
            if (await phone.SyncAsync(CancellationToken.None).ConfigureAwait(false) && held.IsSubsetOf(phone.Held))
                _keeping++;
            phone.Dispose();
        }

        try
        {
            var page = await target.Silos.AskAsync(silo => silo.GetImpactAsync(after: null, ImpactPage.DefaultLimit, CancellationToken.None)).ConfigureAwait(false);
            _listed = page.Affected.Count(one => one.State == AffectedSubscriber.DeviceAhead);
            var vault = await target.Silos.AskAsync(silo => silo.RunVaultAsync(CancellationToken.None)).ConfigureAwait(false);
            _named = _forged.Count(vault.Unsealed.Contains);
            _isBackedUp = vault is { Error: null, Forked.Count: 0 };
            _backup = vault.Error ?? Text($"{vault.Subscribers} subscribers, {vault.Forked.Count} forks");
            await restore.VerifyAsync().ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"could not check the restored node: {exception.Message}");
        }
    }

    // A deletion that the silo reports now stays in the phone's copy, and is counted after the restore.
    // The other phones wait for the node, because only a node with the role "all" records them for pim impact.
    private Task SyncEarlyAsync() => Task.WhenAll(_phones.Where(one => one.Device == Early).Select(one => one.Phone.SyncAsync(CancellationToken.None)));

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
