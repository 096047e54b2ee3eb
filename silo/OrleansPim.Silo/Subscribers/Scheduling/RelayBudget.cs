using OrleansPim.Clustering.Documents;
using OrleansPim.Contracts.Mail;
using OrleansPim.Replication.Errors;
using OrleansPim.Silo.Security;

namespace OrleansPim.Silo.Subscribers.Scheduling;

/// <summary>Enforces the mail server's daily limit with hourly counts, in a register that all clusters share. Not thread-safe.</summary>
/// <remarks>Counts are reserved in blocks before the mails are sent, so a restart or a second activation can only count too many.</remarks>
/// <param name="limit">The mail server's limit for any 24 hours; 0 if it has none, and then nothing is stored.</param>
/// <param name="documents">The registers.</param>
/// <param name="time">The clock.</param>
internal sealed class RelayBudget(int limit, DocumentPool documents, TimeProvider time)
{
    /// <summary>The pause after a failed write. It keeps calls from queuing behind writes that time out.</summary>
    public static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(10);

    /// <summary>Providers count a sliding day. The current hour and this many earlier ones cover it.</summary>
    private const int Hours = 24;

    private readonly SharedDocument<Dictionary<long, long>> _document = new(documents, "trust/mail", []);
    private readonly int _block = Math.Clamp(limit / 1_000, 1, 1_000);
    private Dictionary<long, long> _counts = [];

    // The mails that are reserved but not sent yet. It is negative if account mail was sent while no block could be reserved.
    private long _credit;
    private long _hour;
    private long? _failedAt;

    /// <summary>Counts a mail if it may be sent. Invitations stop at 3/4 of the limit, other mail at half, and account mail never.</summary>
    /// <returns><see langword="null"/> if the mail may be sent.</returns>
    public async Task<RelayHold?> TakeAsync(MailClass kind, CancellationToken cancellationToken)
    {
        if (limit == 0)
            return null;
        var hour = time.GetUtcNow().ToUnixTimeSeconds() / 3_600;
        if (hour != _hour)
            (_hour, _credit) = (hour, Math.Min(_credit, 0));
        var ceiling = kind switch { MailClass.Account => long.MaxValue, MailClass.Invitation => limit * 3L / 4, _ => limit / 2 };
        if (Used(_counts) < ceiling && _credit <= 0 && !await TryStoreBlockAsync(ceiling, cancellationToken) && kind != MailClass.Account)
            return RelayHold.Unknown;
        if (Used(_counts) >= ceiling)
            return RelayHold.Budget;
        _credit--;
        return null;
    }

    /// <summary>Takes back a mail that has not reached the server.</summary>
    public void GiveBack() => _credit++;

    private long Used(Dictionary<long, long> counts) => Recent(counts).Sum(count => count.Value) - _credit;

    // Later hours count too, because another silo's clock may be ahead.
    private IEnumerable<KeyValuePair<long, long>> Recent(Dictionary<long, long> counts) => counts.Where(count => Math.Abs(count.Key - _hour) <= Hours);

    private async Task<bool> TryStoreBlockAsync(long ceiling, CancellationToken cancellationToken)
    {
        if (_failedAt is { } failedAt && time.GetElapsedTime(failedAt) < RetryInterval)
            return false;
        try
        {
            var added = 0L;
            _counts = (await _document.ChangeAsync(
                counts =>
                {
                    added = Used(counts) < ceiling ? _block - _credit : 0;
                    return added == 0 ? counts : new Dictionary<long, long>(Recent(counts)) { [_hour] = counts.GetValueOrDefault(_hour) + added };
                },
                cancellationToken))!;
            _credit += added;
            return true;
        }
        catch (ReplicationException)
        {
            _failedAt = time.GetTimestamp();
            return false;
        }
    }
}
