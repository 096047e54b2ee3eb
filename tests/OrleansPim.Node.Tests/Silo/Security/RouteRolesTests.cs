using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using OrleansPim.Silo.Hosting;
using OrleansPim.Silo.Security.Roles;

namespace OrleansPim.Tests.Silo.Security;

/// <summary>Goal: each role opens just the routes that it is meant for. Method: all routes of a running node, with a token of each role, up to the door.</summary>
[Collection(NodeCollection.Name)]
public sealed class RouteRolesTests(RunningNode node)
{
    /// <summary>What was agreed. A new route has to be added here, with the least role that may use it.</summary>
    private static readonly string[] Agreed =
    [
        "GET /admin/approvals: viewer",
        "GET /admin/check: viewer",
        "GET /admin/debug/log-level: viewer",
        "GET /admin/drills: viewer",
        "GET /admin/faults: viewer",
        "GET /admin/impact: viewer",
        "GET /admin/keys: viewer",
        "GET /admin/operators: viewer",
        "GET /admin/processes: viewer",
        "GET /admin/recovery: viewer",
        "GET /admin/regions: viewer",
        "GET /admin/releases: viewer",
        "GET /admin/rollout: viewer",
        "GET /admin/scrub: viewer",
        "GET /admin/vault/forks/{id}: viewer",
        "GET /admin/vault: viewer",
        "DELETE /admin/subscribers/{id}/devices/{device}: support",
        "DELETE /admin/subscribers/{id}: support",
        "GET /admin/mass-deletions: support",
        "GET /admin/search: support",
        "GET /admin/search/progress: support",
        "GET /admin/subscribers/{id}/restore: support",
        "GET /admin/subscribers/{id}/verification: support",
        "GET /admin/subscribers/{id}: support",
        "GET /admin/subscribers: support",
        "GET /admin/suspensions: support",
        "GET /admin/top: support",
        "POST /admin/subscribers/{id}/devices/{device}/return: support",
        "POST /admin/subscribers/{id}/devices/{device}: support",
        "POST /admin/subscribers/{id}/restore: support",
        "POST /admin/subscribers/{id}/return: support",
        "POST /admin/subscribers/{id}/undelete: support",
        "PUT /admin/subscribers/{id}/profile: support",
        "POST /admin/vault/restores/{id}: support",
        "DELETE /admin/clock: operator",
        "DELETE /admin/debug/log-level: operator",
        "POST /admin/debug/bundle: operator",
        "PUT /admin/debug/log-level: operator",
        "DELETE /admin/drill/{name}: operator",
        "DELETE /admin/faults/{region}: operator",
        "DELETE /admin/recovery/total-loss: operator",
        "DELETE /admin/recovery/{recovery:guid}: operator",
        "DELETE /admin/regions/{name}/replacement: operator",
        "DELETE /admin/subscribers/{id}/devices/{device}/suspension: operator",
        "DELETE /admin/subscribers/{id}/identity: operator",
        "POST /admin/subscribers/{id}/secure: support",
        "DELETE /admin/subscribers/{id}/suspension: operator",
        "PUT /admin/subscribers/{id}/devices/{device}/suspension: operator",
        "PUT /admin/subscribers/{id}/suspension: operator",
        "GET /admin/approvals/{approval}/subscribers: operator",
        "GET /admin/missing: operator",
        "GET /admin/orders/verification: operator",
        "GET /admin/orders: operator",
        "GET /admin/replicas: operator",
        "GET /admin/subscribers/{id}/garbage: operator",
        "POST /admin/accept-loss: operator",
        "POST /admin/compaction: operator",
        "POST /admin/drills: operator",
        "POST /admin/faults/deactivation/{id}: operator",
        "POST /admin/faults/release/{id}: operator",
        "POST /admin/faults/{region}: operator",
        "POST /admin/garbage: operator",
        "POST /admin/mail/test: operator",
        "POST /admin/missing/give-up: operator",
        "POST /admin/recovery/subscribers: operator",
        "POST /admin/recovery: operator",
        "POST /admin/regions/{name}/admit: operator",
        "POST /admin/regions/{name}/quarantine: operator",
        "POST /admin/regions/{name}/rebuild: operator",
        "POST /admin/regions/{name}/replacement: operator",
        "POST /admin/reissue-links: operator",
        "POST /admin/resize: operator",
        "POST /admin/restore: operator",
        "POST /admin/resume-listings: operator",
        "POST /admin/resync: operator",
        "POST /admin/revert: operator",
        "POST /admin/rollout/abort: operator",
        "POST /admin/rollout/advance: operator",
        "POST /admin/rollout: operator",
        "POST /admin/scrub: operator",
        "POST /admin/seals: operator",
        "POST /admin/keys/rotation: operator",
        "POST /admin/subscribers/{id}/accept-loss: operator",
        "POST /admin/subscribers/{id}/garbage: operator",
        "POST /admin/subscribers/{id}/revert: operator",
        "POST /admin/subscribers/{id}: operator",
        "POST /admin/subscribers: operator",
        "POST /admin/upgrade/finalization: operator",
        "POST /admin/vault/fork-restores: operator",
        "POST /admin/vault/forks: operator",
        "POST /admin/vault/restores: operator",
        "POST /admin/vault/runs: operator",
        "PUT /admin/clock: operator",
        "PUT /admin/drill: operator",
        "GET /admin/v1/accounts/{id}: operator",
        "GET /admin/v1/numbers/{number}: operator",
        "GET /admin/v1/share: operator",
        "PUT /admin/v1/accounts/{id}: operator",
        "DELETE /admin/v1/accounts/{id}: operator",
        "POST /admin/v1/accounts/{id}/link: operator",
        "GET /admin/v1/accounts: operator",
        "PATCH /admin/v1/accounts/{id}/profile: operator",
        "POST /admin/v1/accounts/{id}/secure: operator",
        "POST /admin/v1/accounts/{id}/unlink: operator",
        "PUT /admin/v1/accounts/{id}/plan: operator",
        "POST /admin/v1/accounts/{id}/return: operator",
        "PUT /admin/v1/accounts/{id}/suspension: operator",
        "DELETE /admin/v1/accounts/{id}/suspension: operator",
        "PUT /admin/v1/accounts/{id}/number: operator",
        "DELETE /admin/v1/accounts/{id}/number: operator",
        "PUT /admin/v1/accounts/{id}/successor: operator",
        "DELETE /admin/v1/accounts/{id}/successor: operator",
        "DELETE /admin/subscribers/{id}/outbox: operator",
        "DELETE /admin/operators/{name}: owner",
        "DELETE /admin/partition: operator",
        "GET /admin/vault/recovery-key: owner",
        "POST /admin/approvals/{approval}: owner",
        "POST /admin/operators/{name}/spare: owner",
        "POST /admin/operators/{name}: owner",
        "POST /admin/token: owner",
        "POST /admin/operators/{name}/undo: owner",
        "PUT /admin/operators/{name}/share: owner",
        "PUT /admin/partition: operator",
        "PUT /admin/vault/recovery-key: owner",
    ];

    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    private IReadOnlyList<RouteEndpoint> Routes =>
    [
        .. node.Node.Services.GetRequiredService<AdministrationServer>().Endpoints.OfType<RouteEndpoint>()
            .Where(route => route.RoutePattern.RawText!.StartsWith("/admin", StringComparison.Ordinal)),
    ];

    [Fact]
    public void Each_route_declares_the_role_that_was_agreed() => Assert.Equal(
        Agreed.Order(StringComparer.Ordinal),
        Routes.Select(route => $"{NameOf(route)}: {(route.Metadata.GetMetadata<NeededRole>() is { } needed ? NeededRole.NameOf(needed.Role) : "nobody said")}")
            .Order(StringComparer.Ordinal));

    [Fact]
    public void Each_route_that_changes_state_is_closed_to_the_break_glass_token_except_the_approval() => Assert.Equal(
        Routes.Where(route => !NameOf(route).StartsWith("GET ", StringComparison.Ordinal)).Select(NameOf).Except(["POST /admin/approvals/{approval}"]),
        Routes.Where(route => route.Metadata.GetMetadata<ActionRoute>() is not null).Select(NameOf));

    [Fact]
    public async Task Each_role_opens_what_it_may_and_is_told_what_else_needs()
    {
        var operators = node.Node.Services.GetRequiredService<OperatorStore>();
        foreach (var role in Enum.GetValues<OperatorRole>())
        {
            var token = await operators.AddAsync($"all-routes-{NeededRole.NameOf(role)}", role, "test", TimeSpan.FromDays(1), Stop);
            foreach (var route in Routes)
            {
                var needed = Agreed.Single(line => line.StartsWith($"{NameOf(route)}: ", StringComparison.Ordinal)).Split(": ")[1];
                var (status, answer) = await KnockAsync(route, token!);

                // A program may use the carrier API, and nothing else.
                var isOpen = role == OperatorRole.Program ? NameOf(route).Contains(" /admin/v1/", StringComparison.Ordinal) : role >= NeededRole.Find(needed);
                Assert.Equal((NameOf(route), role, isOpen ? 200 : 403), (NameOf(route), role, status));
                Assert.True(status == 200 || answer.Contains($"needs the role {needed}", StringComparison.Ordinal), answer);
            }
        }
    }

    private static string NameOf(RouteEndpoint route) =>
        $"{Assert.Single(route.Metadata.GetRequiredMetadata<IHttpMethodMetadata>().HttpMethods)} {route.RoutePattern.RawText}";

    private async Task<(int Status, string Answer)> KnockAsync(RouteEndpoint route, string token)
    {
        using var body = new MemoryStream();
        var http = new DefaultHttpContext { RequestServices = node.Node.Services };
        http.SetEndpoint(route);
        http.Request.Headers.Authorization = $"Bearer {token}";
        http.Response.Body = body;
        await node.Node.Services.GetRequiredService<OperatorGate>().InvokeAsync(http, static _ => Task.CompletedTask);
        return (http.Response.StatusCode, System.Text.Encoding.UTF8.GetString(body.ToArray()));
    }
}
