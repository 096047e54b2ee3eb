using System.Net;
using Microsoft.Extensions.Options;
using OrleansPim.Contracts.Limits;
using OrleansPim.Outbound.Limits;
using OrleansPim.Replication;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security.Audit;

/// <summary>Records refused requests in the audit log: the role was too low, or the access had ended.</summary>
/// <remarks>Thread-safe. Each kind of attempt is recorded once an hour, so that a caller cannot fill the log.</remarks>
internal sealed class RefusedAttempts(AuditWriter notes, IIdSource ids, TimeProvider time, IOptions<NodeOptions> node)
{
    private readonly KeyedCounter<string> _noted = new(TimeSpan.FromHours(1), capacity: 1_000, time);
    private readonly KeyedCounter<(ClientAddress, string)> _strangers = new(TimeSpan.FromHours(1), capacity: 1_000, time);

    /// <summary>Whether this is a client's first invalid token of this kind within an hour.</summary>
    public bool IsNews(IPAddress? address, string trouble) => _strangers.TryTake((new ClientAddress(address), trouble), 1);

    /// <summary>Records an attempt.</summary>
    /// <param name="name">The caller's name.</param>
    /// <param name="role">The caller's role. A caller without one is not recorded.</param>
    /// <param name="why">Why it was refused.</param>
    /// <param name="context">The request.</param>
    /// <exception cref="OperationCanceledException">The request was aborted.</exception>
    public async Task AddAsync(string name, OperatorRole? role, string why, HttpContext context)
    {
        // A caller can invent any number of HTTP methods, so all requests without a route count as one kind.
        var request = context.GetEndpoint() is RouteEndpoint route && route.Metadata.GetMetadata<IHttpMethodMetadata>() is not null
            ? $"{context.Request.Method.ToUpperInvariant()} {route.RoutePattern.RawText}"
            : "an unknown request";
        var what = $"was refused {request}: {why}";

        // The audit log is in the regions, which the vault process only reads.
        if (role is not { } known || node.Value.Role == NodeRole.Vault || !_noted.TryTake($"{name} {what}", 1))
            return;
        var record = new AuditRecord(ids.NextId(), time.GetUtcNow(), name, known, what, AuditRecord.LineOf(context.Request), Why: null, For: []);
        await notes.AddAsync(record, context.RequestAborted);
    }
}
