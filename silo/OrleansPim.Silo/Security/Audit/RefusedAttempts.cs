using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Limits;
using OrleansPim.Gateway.Limits;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Notes down among the orders who wanted more than they may, or came with a token that is over.</summary>
/// <remarks>Thread-safe. The same attempt is noted down once an hour, so that nobody fills the list.</remarks>
internal sealed class RefusedAttempts(AuditWriter notes, IIdSource ids, TimeProvider time, IOptions<NodeOptions> node)
{
    private readonly KeyedCounter<string> _noted = new(TimeSpan.FromHours(1), capacity: 1_000, time);
    private readonly KeyedCounter<(ClientAddress, string)> _strangers = new(TimeSpan.FromHours(1), capacity: 1_000, time);

    /// <summary>Whether this is a client's first invalid token of this kind within an hour.</summary>
    public bool IsNews(IPAddress? address, string trouble) => _strangers.TryTake((new ClientAddress(address), trouble), 1);

    /// <summary>Notes one down.</summary>
    /// <param name="name">Who it was.</param>
    /// <param name="role">The person's role; without any, only the log tells of it.</param>
    /// <param name="why">Why it was refused.</param>
    /// <param name="context">What was asked for.</param>
    /// <exception cref="OperationCanceledException">Whoever asked is gone.</exception>
    public async Task AddAsync(string name, OperatorRole? role, string why, HttpContext context)
    {
        // A vault's process only reads the regions, in which orders are noted down.
        var what = $"was refused {context.Request.Method} {(context.GetEndpoint() as RouteEndpoint)?.RoutePattern.RawText}: {why}";
        if (role is not { } known || node.Value.Role == NodeRole.Vault || !_noted.TryTake($"{name} {what}", 1))
            return;
        var record = new AuditRecord(ids.NextId(), time.GetUtcNow(), name, known, what, AuditRecord.LineOf(context.Request), Why: null, For: []);
        await notes.AddAsync(record, context.RequestAborted);
    }
}
