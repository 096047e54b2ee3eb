using Microsoft.AspNetCore.Http.HttpResults;
using OrleansPim.Client.Administration;
using OrleansPim.Contracts.Errors;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Vault;

namespace OrleansPim.Silo.AdminApi;

/// <summary>The routes that list the audit log, and verify that it has not been altered.</summary>
internal static class AuditEndpoints
{
    public static void MapAuditLog(this IEndpointRouteBuilder routes)
    {
        routes.MapGet("/orders", ListAsync).Needs(OperatorRole.Operator);
        routes.MapGet("/orders/verification", VerifyAsync).Needs(OperatorRole.Operator);
    }

    private static async Task<Ok<OrderPage>> ListAsync(long? page, AuditLog trail, CancellationToken cancellationToken)
    {
        if (page < 1)
            throw new InvalidException(InvalidReason.Limit, "Page numbers start at 1.");
        var read = await trail.ReadAsync(page, cancellationToken);
        return TypedResults.Ok(new OrderPage([.. read.Entries.Reverse().Select(Describe)], read.Pages > 0 ? read.Pages : null));
    }

    private static async Task<Ok<TrailReport>> VerifyAsync(
        string? known, AuditLog trail, AuditLogMemory memory, HttpContext http, CancellationToken cancellationToken)
    {
        var mark = string.IsNullOrEmpty(known) ? null : AuditCheckpoint.Find(known)
            ?? throw new InvalidException(InvalidReason.Limit, "The checkpoint must have the form NUMBER:HASH, as returned by an earlier verification.");
        var findings = await trail.VerifyAsync(mark, cancellationToken);

        // A single node also keeps a copy of the log in its vault, which write access to the regions cannot alter.
        string?[] others = [http.RequestServices.GetService<VaultKeeper>()?.State.Orders, memory.Problem];
        List<string> problems = [.. findings.Problems, .. others.OfType<string>()];
        return TypedResults.Ok(new TrailReport(problems.Count == 0, findings.Newest.Number, findings.Newest.ToString(), problems));
    }

    private static OrderFigures Describe(AuditEntry entry) => entry.Read() is { } order
        ? new OrderFigures(entry.Number, order.At, order.By, NeededRole.NameOf(order.Role), order.What, order.Request, order.Why, order.For, order.IsLate)
        : new OrderFigures(entry.Number, default, "?", "?", "entry was altered: run pim audit verify", entry.Text, Why: null, [], IsLate: false);
}
