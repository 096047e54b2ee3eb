using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Tests.Silo.Security;

/// <summary>Goal: the vault's process writes nothing, and acts only after approval at a silo. Method: both pipelines on the stores of one node.</summary>
[Trait("Category", "Slow")]
public sealed class AdminActionOfVaultProcessTests(RunningNode node) : IClassFixture<RunningNode>
{
    private static CancellationToken Stop => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Action_runs_once_it_is_approved_at_a_silo_and_only_for_the_approved_subscriber()
    {
        var services = node.Node.Services;
        var (operators, approvals) = (services.GetRequiredService<OperatorStore>(), services.GetRequiredService<ApprovalStore>());
        await operators.AddAsync("olga", OperatorRole.Owner, "test", TimeSpan.FromDays(1), Stop);
        await operators.AddAsync("otto", OperatorRole.Owner, "test", TimeSpan.FromDays(1), Stop);
        var vault = ActivatorUtilities.CreateInstance<AdminActions>(services, Options.Create(new NodeOptions { Role = NodeRole.Vault }));
        var kind = new ActionKind("accept a fork", Approval: ApprovalRule.Always);
        var action = new AdminAction(new Caller("olga", OperatorRole.Owner), kind, ["ann"], Reason: "", "POST /admin/vault/forks");

        Assert.False(await RunsAsync(vault, action));
        Assert.Empty(await approvals.ListAsync(Stop));
        Assert.False(await RunsAsync(services.GetRequiredService<AdminActions>(), action));
        await approvals.ApproveAsync(Assert.Single(await approvals.ListAsync(Stop)).Id, "otto", Stop);

        Assert.True(await RunsAsync(vault, action));
        Assert.False(await RunsAsync(vault, action with { Subscribers = ["bob"] }));
        Assert.Single((await services.GetRequiredService<AuditLog>().ReadAsync(page: null, Stop)).Entries);
    }

    private static async Task<bool> RunsAsync(AdminActions actions, AdminAction action)
    {
        var hasRun = false;
        await actions.RunAsync(action, WorkAsync, Stop);
        return hasRun;

        Task<IResult> WorkAsync()
        {
            hasRun = true;
            return Task.FromResult(Results.NoContent());
        }
    }
}
