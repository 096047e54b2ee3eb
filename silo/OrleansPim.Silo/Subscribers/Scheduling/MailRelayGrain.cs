using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;
using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Mail;
using OrleansPim.Outbound.Mail;
using OrleansPim.Silo.Runtime;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Applies the <see cref="RelayPace"/> and the <see cref="RelayBudget"/>. A new activation keeps the budget, and forgets the rest.</summary>
[KeepAlive]
internal sealed class MailRelayGrain(IOptions<MailOptions> options, DocumentPool documents, IMeterFactory meters, TimeProvider time) : Grain, IMailRelayGrain
{
    private readonly RelayPace _pace = new(options.Value.Limits.PerMinute, time);
    private readonly RelayBudget _budget = new(options.Value.Limits.PerDay, documents, time);
    private readonly Counter<long> _held = meters.Create(SiloMeter.Name).CreateCounter<long>(
        "pim.mail.held", description: "Attempts to send an invitation or a notice that were held back, by reason.");

    /// <inheritdoc/>
    public async Task<MailPermit> AdmitAsync(MailClass kind, CancellationToken cancellationToken)
    {
        if ((_pace.FindHold() ?? await _budget.TakeAsync(kind, cancellationToken)) is not { } hold)
            return new MailPermit(Hold: null, _pace.Take());
        _held.Add(1, new KeyValuePair<string, object?>("reason", hold.ToString().ToLowerInvariant()));
        return new MailPermit(hold, TimeSpan.Zero);
    }

    /// <inheritdoc/>
    public async Task<bool> ReportAsync(MailClass kind, Guid mail, RelayResponse response, CancellationToken cancellationToken)
    {
        // An outage must not use up the day.
        var isCounted = response is not (RelayResponse.Throttled or RelayResponse.Unusable);
        if (kind == MailClass.Account && isCounted)
        {
            _pace.Take();
            await _budget.TakeAsync(kind, cancellationToken);
        }
        else if (kind != MailClass.Account && !isCounted)
        {
            _budget.GiveBack();
        }

        return _pace.Record(kind, mail, response);
    }
}
