using System.Globalization;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Logs when a revoked device was last used. No other record of that remains, and the device may have been added to copy the account.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LastUseNote(AuditWriter notes, IIdSource ids, TimeProvider time)
{
    /// <summary>Writes the audit entry, which the subscriber also sees. Aborting the request does not cancel the write.</summary>
    public Task AddAsync(HttpContext http, SubscriberId subscriber, DeviceId device, DateTimeOffset at)
    {
        var caller = Caller.Of(http);
        var what = string.Create(CultureInfo.InvariantCulture, $"the device {device} was used last at {at.UtcDateTime:u}");
        var order = new AuditRecord(
            ids.NextId(), time.GetUtcNow(), caller.Name, caller.Role, what, AuditRecord.LineOf(http.Request), Why: null, [subscriber.Value])
        {
            IsTold = true,
            Kind = AccountOrderKinds.LastUse,
            Device = device.Value,
            LastUsedAt = at,
        };
        return notes.AddAsync(order, CancellationToken.None);
    }
}
