using System.Globalization;
using OrleansPim.Contracts.Identity;
using OrleansPim.Contracts.Subscribers;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Notes down when a revoked device was used last: nothing else tells of it any more, and somebody may have made it to copy an account.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LastUseNote(AuditWriter notes, IIdSource ids, TimeProvider time)
{
    /// <summary>Notes it down for the subscriber and for operators, also if whoever revoked the device does not wait for it.</summary>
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
