using OrleansPim.Clustering.Hosting;
using OrleansPim.Silo.Runtime;
using OrleansPim.Silo.Security.Actions;
using OrleansPim.Silo.Security.Approvals;
using OrleansPim.Silo.Security.Audit;
using OrleansPim.Silo.Security.Roles;
using OrleansPim.Silo.Security.SignIn;
using OrleansPim.Silo.Settings;

namespace OrleansPim.Silo.Security;

/// <summary>Adds roles, the audit log and two-person approval.</summary>
internal static class SecurityServiceCollectionExtensions
{
    public static void AddSecurity(this IServiceCollection services, NodeOptions node)
    {
        services.AddDocuments();
        services.AddSingleton<OperatorStore>();
        services.AddSingleton<OperatorGate>();
        services.AddSingleton<SingleSignOn>();
        services.AddSingleton<ApprovalStore>();
        services.AddSingleton<SuspensionStore>();

        // A process whose secrets all come from the settings may have no data folder.
        var folder = Directory.Exists(node.DataPath) ? node.DataPath : null;
        services.AddSingleton(provider => new AuditLogMemory(NodeFiles.SeenOrders(folder), provider.GetRequiredService<ILogger<AuditLogMemory>>()));
        services.AddSingleton(new WaitingOrders(NodeFiles.WaitingOrders(folder)));
        services.AddSingleton<AuditLog>();
        services.AddSingleton<ListedSubscribers>();
        services.AddSingleton<AccountAuditLog>();
        services.AddSingleton<AccountLimit>();
        services.AddSingleton<AuditMeter>();
        services.AddSingleton<AdminActions>();
        services.AddSingleton<RefusedAttempts>();
        services.AddSingleton<LastUseNote>();
        services.AddPeriodicJob<AuditWriter>();
        if (!node.Role.HoldsLedgers())
            return;
        services.AddPeriodicJob<ApprovalWatch>();
    }

    /// <summary>Passes on the services that the admin API needs.</summary>
    public static void ShareSecurity(this SharedServices shared) => shared
        .Share<BearerToken>().Share<OperatorStore>().Share<ApprovalStore>().Share<ListedSubscribers>()
        .Share<AuditLog>().Share<AuditLogMemory>().Share<AdminActions>().Share<LastUseNote>().Share<AccountLimit>();
}
