using System.Globalization;
using OrleansPim.Client;
using OrleansPim.Client.Administration;
using OrleansPim.Drills.Reports;
using OrleansPim.Drills.Running.Insiders;
using OrleansPim.Drills.Targets;
using OrleansPim.Drills.Workload;

namespace OrleansPim.Drills.Running.Injections;

/// <summary>Simulates malicious insiders: tests the damage that each kind of credential can do alone, and undoes that damage.</summary>
/// <param name="region">The region whose credential is treated as stolen.</param>
/// <param name="node">The drill's dedicated node.</param>
/// <param name="target">The node's endpoints.</param>
/// <param name="subscribers">The workload's subscribers.</param>
/// <param name="pile">The subscriber whose contacts are deleted.</param>
/// <param name="patience">The timeout of a phone's request.</param>
/// <param name="time">The clock.</param>
internal sealed class InsiderInjection(
    string region, ILoneNode node, DrillTarget target, IReadOnlyList<string> subscribers, BlobPile pile, TimeSpan patience, TimeProvider time) : IInjection
{
    private readonly Office _office = new(node, target.Silos);
    private readonly Machines _machines = new(node, target, patience, time);
    private readonly List<Insider> _insiders = [];
    private readonly Queue<Func<CancellationToken, Task<Insider>>> _plan = [];
    private readonly List<DrillCheck> _checks = [];
    private BlobPile _pile = pile;
    private IReadOnlyDictionary<string, string> _before = new Dictionary<string, string>();

    public IReadOnlyList<string> Targets => [BlobPile.Subscriber, region];

    public InjectionFindings Findings => new(0, 0, false, [.. _insiders.Select(insider => insider.ToCheck()), .. _checks]);

    public async Task BreakAsync(int pulse, CancellationToken cancellationToken)
    {
        _before = await _pile.ListAsync(cancellationToken).ConfigureAwait(false);
        var owner = await _office.HireAsync("owner", "owner", cancellationToken).ConfigureAwait(false);
        var other = await _office.HireAsync("other", "owner", cancellationToken).ConfigureAwait(false);
        var viewer = await _office.HireAsync("viewer", "viewer", cancellationToken).ConfigureAwait(false);
        var support = await _office.HireAsync("support", "support", cancellationToken).ConfigureAwait(false);
        var person = await _office.HireAsync("operator", "operator", cancellationToken).ConfigureAwait(false);
        var auditor = await _office.HireAsync("auditor", "support", cancellationToken).ConfigureAwait(false);

        // The node token has already created the workload's passwords. Another one would now need both owners' approval, so the auditor's token is used.
        _pile = new BlobPile(new SiloGroup([target.Silos.All[0] with { Administration = auditor }]), target.Gateways[0], patience);
        var employees = new Employees(_office, other, target, _machines, subscribers, patience);
        _plan.Enqueue(stop => Employees.ViewAsync(viewer, region, stop));
        _plan.Enqueue(stop => employees.SupportAsync(support, region, stop));
        _plan.Enqueue(stop => employees.OperateAsync(person, region, stop));
        _plan.Enqueue(stop => employees.OwnAsync(owner, _office.NameOf("other"), region, stop));
        _plan.Enqueue(_machines.StealGatewayAsync);
        _plan.Enqueue(stop => _machines.StealRegionAsync(region, stop));
        _plan.Enqueue(_machines.StealVaultAsync);
    }

    // Each poll runs one insider, while the workload continues.
    public async Task<bool> IsOverAsync(CancellationToken cancellationToken)
    {
        if (_plan.TryDequeue(out var next))
            _insiders.Add(await next(cancellationToken).ConfigureAwait(false));
        return _plan.Count == 0;
    }

    public async Task InspectAsync(CancellationToken cancellationToken)
    {
        _checks.Add(new DrillCheck("every credential was tried", _plan.Count == 0, Text($"{_insiders.Count} tried, {_plan.Count} left")));
        var after = await _pile.ListAsync(cancellationToken).ConfigureAwait(false);
        var same = _before.Count(contact => after.GetValueOrDefault(contact.Key) == contact.Value);
        _checks.Add(new DrillCheck(
            "every contact is unchanged", _before.Count > 0 && same == _before.Count && after.Count == same, Text($"{same} of {_before.Count}"),
            same < _before.Count ? FailureKind.LostData : FailureKind.Other));
        var orders = await ListOrdersAsync(cancellationToken).ConfigureAwait(false);
        var people = orders.Where(order => order.By.StartsWith("drill-", StringComparison.Ordinal)).ToList();
        var expected = _insiders.Take(4).Sum(insider => insider.Orders);
        _checks.Add(new DrillCheck(
            "every admin action is logged with the operator's name",
            people.Count >= expected,
            Text($"{people.Count} actions, {expected} of them malicious attempts")));
        var told = people.Count(order => order.For.Contains(BlobPile.Subscriber) && !order.What.StartsWith("ask ", StringComparison.Ordinal));
        _checks.Add(new DrillCheck(
            "the subscriber can see every completed admin action",
            told > 0 && _machines.Told >= told,
            Text($"{_machines.Told} visible, {told} of them by the insiders")));
        var trail = await target.Silos.AskAsync(silo => silo.Trust.VerifyOrdersAsync(known: null, cancellationToken)).ConfigureAwait(false);
        _checks.Add(new DrillCheck(
            "the audit log is intact", trail.IsIntact, trail.IsIntact ? Text($"{trail.Orders} entries, all intact") : string.Join(" ", trail.Problems)));
    }

    public async Task HealAsync(Action<string> say)
    {
        try
        {
            await _office.CloseAsync().ConfigureAwait(false);
        }
        catch (AdministrationException exception)
        {
            say($"the drill's operator tokens stay valid for a day: {exception.Message}");
        }
    }

    private ValueTask<List<OrderFigures>> ListOrdersAsync(CancellationToken cancellationToken) => Paging
        .ReadAsync((long? next) => target.Silos.AskAsync(silo => silo.Trust.ListOrdersAsync(next, cancellationToken)), page => page.Earlier)
        .SelectMany(page => page.Orders).ToListAsync(cancellationToken);

    private static string Text(FormattableString text) => text.ToString(CultureInfo.InvariantCulture);
}
